package logs

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/interpret"
)

// cover records the nodes, pods and namespaces that have the trouble of the first hit.
func cover(v *checks.Verdict, all []assessment) {
	head := all[0]
	if head.Entry.Has(interpret.AddOn) {
		v.With(condition.Namespace, "kube-system")
	}
	// The first message may be younger than the trouble, so its age tells only what is chronic.
	if first := head.hit.First; !first.IsZero() && head.log.At.After(first) && head.hit.Object != "" {
		v.Measure(condition.Lasted, head.log.At.Sub(first).Truncate(24*time.Hour).Seconds())
	}
	var pods, nodes []string
	more := map[condition.Quantity]int{} // objects beyond those that have a hit of their own
	for _, a := range all {
		// Two applications that crash have nothing in common. Two that lack the same thing do.
		same := a.Entry == head.Entry && a.Diagnosis == head.Diagnosis && a.current() == head.current()
		kind, namespace, name := objectOf(a.hit)
		if _, home, _ := objectOf(head.hit); !same || kind == "" || namespace != home && a.Entry.Kind == interpret.Symptom {
			continue
		}
		switch {
		case kind == "node":
			nodes, more[condition.Nodes] = append(nodes, name), more[condition.Nodes]+a.hit.MoreObjects
		case kind == "pod":
			pods, more[condition.Blocked] = append(pods, namespace+"/"+name), more[condition.Blocked]+a.hit.MoreObjects
			fallthrough
		default:
			v.With(condition.Namespace, namespace).Measure(condition.Namespaces, 1)
		}
	}
	for q, names := range map[condition.Quantity][]string{condition.Blocked: pods, condition.Nodes: nodes} {
		if slices.Sort(names); len(names) > 0 {
			v.Measure(q, float64(len(slices.Compact(names))+more[q]))
		}
	}
}

// objectOf returns the object of an Event or a status, or the pod that a structured log line names.
func objectOf(h logs.Hit) (kind, namespace, name string) {
	object := h.Object
	if _, rest, ok := strings.Cut(h.Sample, ` pod="`); ok && object == "" {
		pod, _, _ := strings.Cut(rest, `"`)
		object = "pod/" + pod
	}
	kind, name, _ = strings.Cut(object, "/")
	if ns, short, ok := strings.Cut(name, "/"); ok {
		namespace, name = ns, short
	}
	return kind, cmp.Or(namespace, h.Entities["namespace"]), name
}
