// Package podedit turns the model's edits of a pod into changes of fields, and says what each gives up.
//
// A pod is its template plus what admission added, so a path selects list items by a field where one identifies
// them, and no change replaces a list.
package podedit

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// Is reports whether an edit is of the Pending pod's own spec.
func Is(e fit.Edit) bool {
	switch e.Kind {
	case fit.LowerRequest, fit.Tolerate, fit.DropSelector, fit.RelaxSpread, fit.OwnSpread, fit.DropPort:
		return true
	}
	return e.Kind == fit.RelaxAffinity && len(e.Terms) == 0
}

// Changes returns the changes for those edits that are of the pod, with paths below its spec. It returns false if no
// path selects what has to change.
func Changes(pod *corev1.Pod, edits []fit.Edit) (out []edit.Change, ok bool) {
	edits = slices.DeleteFunc(slices.Clone(edits), func(e fit.Edit) bool { return !Is(e) })
	// The last term is removed first, so that the others keep their positions.
	slices.SortStableFunc(edits, func(a, b fit.Edit) int { return cmp.Compare(b.Index, a.Index) })
	for _, e := range edits {
		cs := changes(pod, e)
		if len(cs) == 0 {
			return nil, false
		}
		out = append(out, cs...)
	}
	return out, true
}

// Below returns the changes with their paths below another, such as spec.template.spec.
func Below(path string, changes []edit.Change) []edit.Change {
	changes = slices.Clone(changes)
	for i := range changes {
		changes[i].Name = path + "." + changes[i].Name
	}
	return changes
}

func changes(pod *corev1.Pod, e fit.Edit) (out []edit.Change) {
	switch e.Kind {
	case fit.LowerRequest:
		for _, cut := range Cuts(e) {
			path, r := resources(&pod.Spec, cut.Container)
			to := Quantity(e.Resource, cut.To)
			out = append(out, Set(path+".requests"+Key(e.Resource), to))
			if _, limited := r.Limits[corev1.ResourceName(e.Resource)]; limited && !overcommittable(e.Resource) {
				out = append(out, Set(path+".limits"+Key(e.Resource), to))
			}
		}
	case fit.Tolerate:
		t := corev1.Toleration{Key: e.Taint.Key, Value: e.Taint.Value, Effect: corev1.TaintEffect(e.Taint.Effect)}
		if t.Value == "" {
			t.Operator = corev1.TolerationOpExists
		}
		out = append(out, edit.Change{Op: edit.Append, Name: "tolerations", Value: JSON(t)})
	case fit.DropSelector:
		for _, key := range slices.Sorted(maps.Keys(e.Labels)) {
			out = append(out, remove("nodeSelector"+Key(key)))
		}
	case fit.RelaxAffinity:
		return relax(pod.Spec.Affinity, e)
	case fit.RelaxSpread:
		return spread(pod.Spec.TopologySpreadConstraints, e)
	case fit.OwnSpread:
		labels := maps.Clone(e.Labels)
		for _, key := range generated {
			delete(labels, key)
		}
		out = append(out, edit.Change{Op: edit.Append, Name: "topologySpreadConstraints", Value: JSON(map[string]any{
			"maxSkew": 1, "topologyKey": e.Of, "whenUnsatisfiable": corev1.ScheduleAnyway, "labelSelector": map[string]any{"matchLabels": labels},
		})})
	case fit.DropPort:
		return dropPort(&pod.Spec, e.Port)
	}
	return out
}

// generated are the labels that controllers add to those of a template.
var generated = []string{
	appsv1.DefaultDeploymentUniqueLabelKey, appsv1.ControllerRevisionHashLabelKey,
	"pod-template-generation", appsv1.StatefulSetPodNameLabel, appsv1.PodIndexLabel,
}

// Cuts returns all requests that an edit lowers.
func Cuts(e fit.Edit) []fit.Cut {
	return append([]fit.Cut{{Container: e.Container, From: e.From, To: e.To}}, e.More...)
}

// A Container is one of a pod, with its path.
type Container struct {
	corev1.Container
	Path string
}

// Containers returns the init containers and the others.
func Containers(spec *corev1.PodSpec) (out []Container) {
	for _, c := range spec.InitContainers {
		out = append(out, Container{c, "initContainers[name=" + c.Name + "]"})
	}
	for _, c := range spec.Containers {
		out = append(out, Container{c, "containers[name=" + c.Name + "]"})
	}
	return out
}

// resources returns those of a container, or else those of the pod as a whole.
func resources(spec *corev1.PodSpec, container string) (path string, r *corev1.ResourceRequirements) {
	for _, c := range Containers(spec) {
		if c.Name == container {
			return c.Path + ".resources", &c.Resources
		}
	}
	return "resources", cmp.Or(spec.Resources, &corev1.ResourceRequirements{})
}

// overcommittable reports whether a limit may exceed its request.
func overcommittable(name string) bool {
	return !strings.Contains(name, "/") && !strings.HasPrefix(name, corev1.ResourceHugePagesPrefix)
}

// Quantity writes an amount as Kubernetes reads it, rounded down to a larger unit where that loses less than 1%.
func Quantity(name string, n int64) string {
	switch {
	case name == string(corev1.ResourceCPU):
		return resource.NewMilliQuantity(n, resource.DecimalSI).String()
	case name == string(corev1.ResourceMemory), name == string(corev1.ResourceEphemeralStorage), strings.HasPrefix(name, corev1.ResourceHugePagesPrefix):
		for i, unit := range []string{"Gi", "Mi", "Ki"} {
			if size := int64(1) << (30 - 10*i); n%size == 0 && n > 0 || n/size >= 100 {
				return fmt.Sprint(n/size, unit)
			}
		}
	}
	return fmt.Sprint(n)
}

const required = ".requiredDuringSchedulingIgnoredDuringExecution"

// RequiredNodeAffinity is the path of a pod's required node affinity.
const RequiredNodeAffinity = "affinity.nodeAffinity" + required

// ResourceChanges returns the changes that give the containers of one spec the requests and limits that they have in another.
// With names, it compares only those resources.
func ResourceChanges(from, to *corev1.PodSpec, names ...corev1.ResourceName) (out []edit.Change) {
	for _, target := range Containers(to) {
		path, present := resources(from, target.Name)
		if path != target.Path+".resources" {
			continue
		}
		out = append(out, listChanges(path+".requests", present.Requests, target.Resources.Requests, names)...)
		out = append(out, listChanges(path+".limits", present.Limits, target.Resources.Limits, names)...)
	}
	return out
}

func listChanges(path string, from, to corev1.ResourceList, names []corev1.ResourceName) (out []edit.Change) {
	if len(names) == 0 {
		names = slices.Sorted(maps.Keys(to))
	}
	for _, name := range names {
		before, had := from[name]
		after, has := to[name]
		switch {
		case has && (!had || !before.Equal(after)):
			out = append(out, Set(path+Key(string(name)), after.String()))
		case had && !has:
			out = append(out, remove(path+Key(string(name))))
		}
	}
	return out
}

func relax(a *corev1.Affinity, e fit.Edit) (out []edit.Change) {
	path := "affinity." + e.Of + required
	switch {
	case e.Of != "nodeAffinity":
		return append(out, remove(path+item(terms(a, e.Of), e.Index, "topologyKey", func(t corev1.PodAffinityTerm) string { return t.TopologyKey })))
	case len(e.Expressions) == 0: // its terms are alternatives, so removing one of several would demand more
		return append(out, remove(path))
	}
	all := a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms[e.Index].MatchExpressions
	for _, i := range slices.Backward(e.Expressions) {
		which := item(all, i, "key", func(r corev1.NodeSelectorRequirement) string { return r.Key })
		out = append(out, remove(fmt.Sprintf("%s.nodeSelectorTerms[%d].matchExpressions%s", path, e.Index, which)))
	}
	return out
}

func terms(a *corev1.Affinity, of string) []corev1.PodAffinityTerm {
	if of == "podAffinity" {
		return a.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	}
	return a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution
}

func spread(all []corev1.TopologySpreadConstraint, e fit.Edit) []edit.Change {
	path := "topologySpreadConstraints" + item(all, e.Index, "topologyKey", func(c corev1.TopologySpreadConstraint) string { return c.TopologyKey })
	set := func(field string, v any) []edit.Change { return []edit.Change{Set(path+"."+field, fmt.Sprint(v))} }
	switch {
	case e.MaxSkew > 0:
		return set("maxSkew", e.MaxSkew)
	case e.MinDomains > 0:
		return set("minDomains", e.MinDomains)
	case e.TaintsPolicy != "":
		return set("nodeTaintsPolicy", e.TaintsPolicy)
	case e.AffinityPolicy != "":
		return set("nodeAffinityPolicy", e.AffinityPolicy)
	case all[e.Index].MinDomains != nil: // which ScheduleAnyway does not allow
		return append(set("whenUnsatisfiable", corev1.ScheduleAnyway), remove(path+".minDomains"))
	}
	return set("whenUnsatisfiable", corev1.ScheduleAnyway)
}

// dropPort never selects by position: the model's pod has only the host ports.
func dropPort(spec *corev1.PodSpec, port *fit.Port) (out []edit.Change) {
	for _, c := range Containers(spec) {
		same := slices.DeleteFunc(slices.Clone(c.Ports), func(p corev1.ContainerPort) bool { return p.HostPort != port.Port })
		for _, p := range same {
			switch {
			case string(cmp.Or(p.Protocol, corev1.ProtocolTCP)) != port.Protocol:
			case len(same) == 1:
				out = append(out, remove(fmt.Sprintf("%s.ports[hostPort=%d].hostPort", c.Path, p.HostPort)))
			case p.Name != "":
				out = append(out, remove(c.Path+".ports[name="+p.Name+"].hostPort"))
			default:
				return nil
			}
		}
	}
	return out
}

// item selects a list's item by a field, or by its position if another has the same value.
func item[T any](list []T, i int, field string, value func(T) string) string {
	for j, x := range list {
		if j != i && value(x) == value(list[i]) {
			return fmt.Sprintf("[%d]", i)
		}
	}
	return "[" + field + "=" + value(list[i]) + "]"
}

// Key returns the step of a path that selects a key of a map.
func Key(key string) string {
	if strings.ContainsAny(key, ".[]=") {
		return `["` + key + `"]`
	}
	return "." + key
}

// Set returns the change that gives a field a value, in YAML.
func Set(path, value string) edit.Change { return edit.Change{Op: edit.Set, Name: path, Value: value} }

func remove(path string) edit.Change { return edit.Change{Op: edit.Remove, Name: path} }

// JSON writes a value for a change.
func JSON(v any) string {
	b, _ := json.Marshal(v) // maps, strings and API types cannot fail
	return string(b)
}
