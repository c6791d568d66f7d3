package trace

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// requests traces what admission added to the pod's requests, if the pod would fit without it.
func (p *admitted) requests(short fit.Shortage) (found []origin.Origin) {
	name := corev1.ResourceName(short.Name)
	overhead := p.Spec.Overhead[name]
	total := fit.Amount(name, overhead)
	for _, c := range containers(&p.Spec) {
		total += p.added(c, name)
	}
	if total == 0 || total < short.ShortBy {
		return nil
	}
	if !overhead.IsZero() && p.Spec.RuntimeClassName != nil { // validation allows no other source
		o := origin.Origin{Kind: runtimeClass.name, Name: *p.Spec.RuntimeClassName}
		if class := p.runtimeClass(); class != nil {
			o = runtimeClass.origin(class, "overhead", "")
		}
		found = append(found, p.setBy(o, fmt.Sprintf("%s overhead %s", name, &overhead), true))
	}
	for _, c := range containers(&p.Spec) {
		q := c.Resources.Requests[name]
		what := fmt.Sprintf("%s request %s for container %s", name, &q, c.Name)
		if p.defaulted(c, name) {
			found = append(found, p.limitRanges(name, q, what)...)
		} else if p.added(c, name) > 0 {
			found = append(found, p.mutated(what)...)
		}
	}
	return found
}

// added returns how much of a container's request is known not to be the author's.
func (p *admitted) added(c corev1.Container, name corev1.ResourceName) int64 {
	request := fit.Amount(name, c.Resources.Requests[name])
	if p.defaulted(c, name) {
		return request
	}
	if p.written == nil {
		return 0
	}
	written := container(p.written, c.Name).Resources
	q, ok := written.Requests[name]
	if !ok {
		q = written.Limits[name] // a pod's request defaults to its limit
	}
	return max(0, request-fit.Amount(name, q))
}

// defaulted reads "LimitRanger plugin set: cpu, memory request for container app; cpu limit for init container db".
func (p *admitted) defaulted(c corev1.Container, name corev1.ResourceName) bool {
	_, list, _ := strings.Cut(p.Annotations["kubernetes.io/limit-ranger"], ": ")
	for item := range strings.SplitSeq(list, "; ") {
		resources, of, _ := strings.Cut(item, " request for ")
		if strings.HasSuffix(of, "container "+c.Name) && slices.Contains(strings.Split(resources, ", "), string(name)) {
			return true
		}
	}
	return false
}

// limitRanges finds the LimitRange with a default request. The pod's annotation does not name it.
func (p *admitted) limitRanges(name corev1.ResourceName, q resource.Quantity, what string) (found []origin.Origin) {
	all := p.t.list(limitRange, p.Namespace, "")
	for _, o := range all.items {
		if !p.predates(o) && slices.ContainsFunc(o.(*corev1.LimitRange).Spec.Limits, func(l corev1.LimitRangeItem) bool {
			return l.Type == corev1.LimitTypeContainer && q.Equal(l.DefaultRequest[name])
		}) {
			found = append(found, limitRange.origin(o, "spec.limits", ""))
		}
	}
	for i, o := range found {
		found[i] = p.setBy(o, what, len(found) == 1)
	}
	if len(found) > 0 {
		return found
	}
	why := "no LimitRange from that time has this default now"
	if all.gap != nil {
		why = unread(limitRange, all.gap)
	}
	return []origin.Origin{{Effect: fmt.Sprintf("LimitRanger set %s on %s; %s", what, p.id(), why)}}
}

// priority traces a default PriorityClass that leaves the pod less able to preempt than no class would.
func (p *admitted) priority(short fit.Shortage) []origin.Origin {
	weak := p.Spec.Priority != nil && *p.Spec.Priority < 0 ||
		p.Spec.PreemptionPolicy != nil && *p.Spec.PreemptionPolicy == corev1.PreemptNever
	if !weak || short.Requested == 0 || short.Requested > short.Allocatable ||
		p.written == nil || p.written.PriorityClassName != "" {
		return nil
	}
	class, ok := p.t.get(priorityClass, "", p.Spec.PriorityClassName).(*schedulingv1.PriorityClass)
	if !ok || !class.GlobalDefault {
		return nil
	}
	effect := fmt.Sprintf("(priority %d) is the default, and limits what %s can preempt", class.Value, p.id())
	return []origin.Origin{priorityClass.origin(class, "globalDefault", effect)}
}
