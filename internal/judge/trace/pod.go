package trace

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	nodev1 "k8s.io/api/node/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/operator"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/model/fit"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// An admitted pod is compared with what its author wrote.
type admitted struct {
	*corev1.Pod
	t       *Tracer
	written *corev1.PodSpec // nil if unknown
}

// pod reads the group's example, if something in its spec can be what blocks it.
func (t *Tracer) pod(g pending.Group) *admitted {
	w := g.Pod()
	if !g.Failing() && g.Turn != pending.Unschedulable && g.Turn != pending.NoScheduler && g.Turn != pending.Gate {
		return nil
	}
	p, ok := t.get(podKind, w.Namespace, w.Name).(*corev1.Pod)
	if !ok {
		return nil
	}
	return &admitted{p, t, t.template(p)}
}

// explain traces the blocking values that the pod's author did not write.
func (p *admitted) explain(g pending.Group) (found []origin.Origin) {
	switch {
	case g.Turn == pending.Unschedulable:
		for _, f := range p.failures(g) {
			found = append(found, p.failure(f)...)
		}
	case p.written == nil:
	case g.Turn == pending.NoScheduler && p.written.SchedulerName != p.Spec.SchedulerName:
		return p.mutated("schedulerName " + p.Spec.SchedulerName)
	case g.Turn == pending.Gate:
		for _, gate := range p.Spec.SchedulingGates {
			isOfQueue := strings.HasPrefix(gate.Name, operator.QueueGroup+"/") // its webhook is meant to add it
			if !isOfQueue && !slices.Contains(p.written.SchedulingGates, gate) {
				found = append(found, p.mutated("scheduling gate "+gate.Name)...)
			}
		}
	case g.Turn == pending.Starting && g.Blames() == condition.ImageUnavailable:
		for _, s := range slices.Concat(p.Status.InitContainerStatuses, p.Status.ContainerStatuses) {
			image := container(&p.Spec, s.Name).Image
			if w := s.State.Waiting; w != nil && w.Reason == g.Pod().Key && image != container(p.written, s.Name).Image {
				found = append(found, p.mutated("image "+image)...)
			}
		}
	}
	return found
}

// failures returns what blocks the pod according to the model, or else to the scheduler's message.
func (p *admitted) failures(g pending.Group) (out []fit.Failure) {
	if g.Verdict != nil {
		out = slices.Clone(g.Verdict.Blocked)
		for _, nodes := range nearest(g) {
			out = append(out, nodes.Failures...)
		}
		return out
	}
	for _, names := range interpret.InsufficientResource.FindAll(g.Said) {
		out = append(out, fit.Failure{Resource: &fit.Shortage{Name: names["resource"]}})
	}
	if interpret.NodeAffinityUnmet.In(g.Said) {
		out = append(out, fit.Failure{Term: &fit.Term{Of: nodeAffinity}})
		for _, key := range slices.Sorted(maps.Keys(p.Spec.NodeSelector)) {
			out = append(out, fit.Failure{Term: &fit.Term{Of: nodeSelector, Expression: key + "=" + p.Spec.NodeSelector[key]}})
		}
	}
	return out
}

func (p *admitted) failure(f fit.Failure) []origin.Origin {
	switch {
	case f.Resource != nil:
		return slices.Concat(p.requests(*f.Resource), p.priority(*f.Resource))
	case f.Term != nil && f.Term.Of == nodeSelector:
		key, _, _ := strings.Cut(f.Term.Expression, "=")
		return p.selector(key)
	case f.Term != nil && p.differs(f.Term.Of):
		return p.mutated("the " + f.Term.Of)
	case f.Spread != nil && p.differs(spread):
		return p.mutated("a topology spread constraint")
	}
	return nil
}

func (p *admitted) differs(name string) bool {
	return p.written != nil && !reflect.DeepEqual(constraint(p.written, name), constraint(&p.Spec, name))
}

// selector traces one key of the pod's nodeSelector.
func (p *admitted) selector(key string) []origin.Origin {
	value := p.Spec.NodeSelector[key]
	has := func(selector map[string]string) bool {
		v, ok := selector[key]
		return ok && v == value
	}
	if p.written != nil && has(p.written.NodeSelector) {
		return nil
	}
	what := "nodeSelector " + key + "=" + value
	if class := p.runtimeClass(); class != nil && class.Scheduling != nil && has(class.Scheduling.NodeSelector) {
		return []origin.Origin{p.setBy(runtimeClass.origin(class, "scheduling", ""), what, true)}
	}
	const annotation = "scheduler.alpha.kubernetes.io/node-selector"
	if ns := p.t.get(namespaceKind, "", p.Namespace); ns != nil {
		if set, err := labels.ConvertSelectorToLabelsMap(ns.GetAnnotations()[annotation]); err == nil && has(set) {
			o := namespaceKind.origin(ns, "metadata.annotations."+annotation, "")
			return []origin.Origin{p.setBy(o, what, p.written != nil)} // PodNodeSelector is off by default
		}
	}
	return p.mutated(what)
}

func (p *admitted) runtimeClass() *nodev1.RuntimeClass {
	if p.Spec.RuntimeClassName == nil {
		return nil
	}
	class, _ := p.t.get(runtimeClass, "", *p.Spec.RuntimeClassName).(*nodev1.RuntimeClass)
	return class
}

func (p *admitted) id() string { return "pod " + p.Namespace + "/" + p.Name }

func (p *admitted) setBy(o origin.Origin, what string, certain bool) origin.Origin {
	o.Effect, o.Possible = "set "+what+" on "+p.id(), !certain
	o.Injected = o.Kind != limitRange.name
	if !certain {
		o.Effect = "may have " + o.Effect
	}
	return o
}

// predates reports whether the pod was admitted before o existed.
func (p *admitted) predates(o objects.Object) bool {
	return !p.CreationTimestamp.IsZero() && o.GetCreationTimestamp().After(p.CreationTimestamp.Time)
}

// feasible returns the group's changes, without those that edit a value that is not in the workload's template as
// it is now. Such an edit fails, hits another value, or admission sets the value again.
func (t *Tracer) feasible(g pending.Group) []pending.Change {
	p := t.pod(g)
	if p == nil {
		return g.Changes
	}
	owner := pending.Workload{Kind: g.Pod().Owner.Kind, Namespace: p.Namespace, Name: g.Pod().Owner.Name}
	if all := p.revisions(g); len(all) > 0 {
		p.written = &all[0].Spec.Template.Spec
	} else if now := pending.TemplateIn(t.edited(owner)); now != nil {
		p.written = now
	}
	if p.written == nil || len(p.written.Containers) == 0 {
		return g.Changes
	}
	return slices.DeleteFunc(slices.Clone(g.Changes), func(c pending.Change) bool {
		return slices.ContainsFunc(c.Edits, p.undoes)
	})
}

func (p *admitted) undoes(e fit.Edit) bool {
	switch e.Kind {
	case fit.DropSelector:
		for key := range e.Labels {
			if v, ok := p.written.NodeSelector[key]; !ok || v != p.Spec.NodeSelector[key] {
				return true
			}
		}
	case fit.Tolerate:
		return tolerates(p.written, e.Taint.Key) && !tolerates(&p.Spec, e.Taint.Key)
	case fit.DropPort:
		return !slices.ContainsFunc(container(p.written, e.Container).Ports, func(x corev1.ContainerPort) bool { return x.HostPort == e.Port.Port })
	case fit.RelaxAffinity:
		return p.differs(e.Of)
	case fit.RelaxSpread:
		return p.differs(spread)
	case fit.LowerRequest: // an explicit request does override a LimitRange default
		return slices.ContainsFunc(podedit.Cuts(e), func(cut fit.Cut) bool {
			c, name := container(&p.Spec, cut.Container), corev1.ResourceName(e.Resource)
			return container(p.written, c.Name).Name != c.Name || !p.defaulted(c, name) && p.added(c, name) > 0
		})
	}
	return false
}
