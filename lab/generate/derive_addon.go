package generate

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// A workload is a Deployment or DaemonSet in kube-system.
type workload struct {
	selector string
	pod      corev1.PodSpec
}

func (inv Inventory) workloads() []workload {
	var out []workload
	for _, d := range inv.Deployments {
		out = append(out, workload{metav1.FormatLabelSelector(d.Spec.Selector), d.Spec.Template.Spec})
	}
	for _, d := range inv.DaemonSets {
		out = append(out, workload{metav1.FormatLabelSelector(d.Spec.Selector), d.Spec.Template.Spec})
	}
	return out
}

// An addOn is an object in kube-system.
type addOn struct {
	kind, name string
	object     any
	// readers select the pods that read it when they start.
	readers []string
}

// change replaces the object, or deletes it if after is nil. A key of the object names it as well as its kind does.
func (a addOn) change(how, doc string, after any, keys ...string) Change {
	group, resource := "/api/v1", strings.ToLower(a.kind)+"s"
	if a.kind == "Deployment" || a.kind == "DaemonSet" {
		group = "/apis/apps/v1"
	}
	return Change{
		Label: label(AddOn, resource+"/"+a.name+"/"+how, fmt.Sprintf("%s %s %s", a.kind, a.name, doc),
			[]string{a.name}, append([]string{a.kind, resource}, keys...)),
		Objects:  []ObjectEdit{{Collection: group + "/namespaces/kube-system/" + resource, Name: a.name, Before: a.object, After: after}},
		Recreate: a.readers,
	}
}

func (a addOn) deletion() Change { return a.change("delete", "is deleted", nil) }

func addOnChanges(inv Inventory, seed Seed) []Change {
	var out []Change
	for _, d := range inv.Deployments {
		a, scaled := addOn{kind: "Deployment", name: d.Name, object: d}, d.DeepCopy()
		scaled.Spec.Replicas = new(int32)
		out = append(out, a.deletion(), a.change("scale", "is scaled to 0", scaled))
	}
	for _, d := range inv.DaemonSets {
		a, moved := addOn{kind: "DaemonSet", name: d.Name, object: d}, d.DeepCopy()
		moved.Spec.Template.Spec.NodeSelector = map[string]string{"pool": "system"}
		out = append(out, a.deletion(), a.change("selector", "has a nodeSelector that no node matches", moved))
	}
	for _, s := range inv.Services {
		a := addOn{kind: "Service", name: s.Name, object: s}
		out = append(out, a.deletion())
		for _, key := range slices.Sorted(maps.Keys(s.Spec.Selector)) {
			after := s.DeepCopy()
			after.Spec.Selector[key] = typo(s.Spec.Selector[key])
			out = append(out, a.change("selector/"+key, "has a mistyped selector", after))
		}
		for i, p := range s.Spec.Ports {
			after := s.DeepCopy()
			after.Spec.Ports[i].TargetPort = intstr.FromInt32(p.Port + 1)
			out = append(out, a.change("port/"+p.Name, "has a wrong targetPort for "+p.Name, after))
		}
	}
	readers := func(reads func(corev1.PodSpec) bool) (selectors []string) {
		for _, w := range inv.workloads() {
			if reads(w.pod) {
				selectors = append(selectors, w.selector)
			}
		}
		return selectors
	}
	for _, s := range inv.ServiceAccounts {
		a := addOn{"ServiceAccount", s.Name, s, readers(func(p corev1.PodSpec) bool { return p.ServiceAccountName == s.Name })}
		if a.readers != nil {
			out = append(out, a.deletion())
		}
	}
	for _, m := range inv.ConfigMaps {
		a := addOn{"ConfigMap", m.Name, m, readers(func(p corev1.PodSpec) bool {
			return slices.ContainsFunc(p.Volumes, func(v corev1.Volume) bool { return v.ConfigMap != nil && v.ConfigMap.Name == m.Name })
		})}
		if a.readers == nil {
			continue
		}
		out = append(out, a.deletion())
		for _, key := range slices.Sorted(maps.Keys(m.Data)) {
			for _, e := range configEdits(m.Data[key], seed) {
				after := m.DeepCopy()
				after.Data[key] = e.text
				out = append(out, a.change(key+"/"+e.id, fmt.Sprintf("has a %s %s", key, e.doc), after, key))
			}
		}
	}
	return out
}

type configEdit struct{ id, doc, text string }

// configEdits drops and alters each setting of a YAML file, or each directive of a file with blocks in braces.
func configEdits(text string, seed Seed) []configEdit {
	var out []configEdit
	add := func(name, value, without string, with func(string) string) {
		out = append(out, configEdit{name + "/drop", "without " + name, without})
		if values := wrongValues(name, value, noSiblings); len(values) > 0 {
			wrong := pick(seed, name, values)
			out = append(out, configEdit{name + "/alter", fmt.Sprintf("with %s %s, not %s", name, wrong, value), with(wrong)})
		}
	}
	if all := settings(text); len(all) > 0 {
		for _, s := range all {
			// This also spares conntrack.maxPerCore, with any other value of which kube-proxy would tune the host's kernel.
			if !s.unset() {
				add(s.name(), s.text(), s.without(text), func(wrong string) string { return s.with(text, wrong) })
			}
		}
		return out
	}
	lines := slices.Collect(strings.Lines(text))
	seen := map[string]bool{"}": true}
	for i, line := range lines {
		words := strings.Fields(strings.TrimSuffix(strings.TrimSpace(line), "{"))
		if len(words) == 0 || seen[words[0]] {
			continue
		}
		seen[words[0]] = true
		end := i
		for depth := 0; end == i || depth > 0 && end < len(lines); end++ {
			depth += strings.Count(lines[end], "{") - strings.Count(lines[end], "}")
		}
		before, value := strings.Join(lines[:i], ""), append(words, "")[1]
		add(words[0], value, before+strings.Join(lines[end:], ""), func(wrong string) string {
			return before + strings.Replace(line, words[0]+" "+value, words[0]+" "+wrong, 1) + strings.Join(lines[i+1:], "")
		})
	}
	return out
}
