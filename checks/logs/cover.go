package logs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/model/trait"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// maxHeads is how many hits are compared with all others to find the one that heads a finding.
const maxHeads = 200

// headByImpact reorders the current hits, which come first, if they are all about workloads.
// A chronic error in one namespace must not head the finding of a larger or newer one.
func headByImpact(all []assessment) {
	n := 0
	for ; n < len(all) && all[n].current() && !all[n].lapsed(); n++ {
		if kind, _, _ := objectOf(all[n].hit); kind == "" || kind == "node" {
			return
		}
	}
	peers := slices.Clone(all[:n])
	impact.Sort(all[:min(n, maxHeads)], func(a assessment) impact.Impact { w, _ := sharing(a, peers); return w.Impact() },
		func(a, b assessment) int { return b.Rank() - a.Rank() })
}

// cover records the nodes, pods and namespaces that have the trouble of the first hit.
func cover(v *checks.Verdict, all []assessment) {
	if all[0].Entry.Has(interpret.AddOn) {
		v.With(condition.Namespace, "kube-system")
	}
	w, nodes := sharing(all[0], all)
	if len(w.Namespaces) > 0 {
		w.Cover(v)
	}
	if nodes > 0 {
		v.Measure(condition.Nodes, float64(nodes))
	}
}

// sharedNode returns the clause that names the one node of all pod rows with the trouble of the first hit, or "".
func sharedNode(all []assessment) string {
	nodeOf := func(a assessment) string { _, node, _ := strings.Cut(a.hit.Sample, " NODE="); return node }
	node := nodeOf(all[0])
	if node == "" {
		return ""
	}
	w, _ := sharing(all[0], all)
	if w.Pods < 2 || slices.ContainsFunc(all, func(a assessment) bool {
		return a.Entry == all[0].Entry && (nodeOf(a) != node || a.hit.MoreObjects > 0)
	}) {
		return ""
	}
	return fmt.Sprintf("all %d such pods are on node %s", w.Pods, node)
}

// sharing counts the objects that have the trouble of one hit.
func sharing(head assessment, all []assessment) (w impact.Waiters, nodes int) {
	// Applications that crash in two namespaces have nothing in common. Those that lack the same thing do.
	kind, blames := head.Condition()
	spreads := head.Entry.Kind != interpret.Symptom && len(head.Entities) > 0 &&
		trait.HarmOf(kind) != trait.Namespace && trait.HarmOf(blames) != trait.Namespace
	return sharingAcross(head, all, spreads)
}

// sharingAcross is sharing for trouble that spreads across namespaces, or does not.
func sharingAcross(head assessment, all []assessment, spreads bool) (w impact.Waiters, nodes int) {
	// The first message may be younger than the trouble, so its age tells only what is chronic.
	if first := head.hit.First; !first.IsZero() && head.log.At.After(first) && head.hit.Object != "" {
		w.Lasted = head.log.At.Sub(first).Truncate(24 * time.Hour)
	}
	w.Lasted = max(w.Lasted, head.hit.Lasted.Truncate(24*time.Hour))
	_, home, _ := objectOf(head.hit)
	seen := map[[3]string]bool{}
	for _, a := range all {
		if a.Entry != head.Entry || head.Entry.Kind != interpret.Symptom && a.Diagnosis != head.Diagnosis {
			continue
		}
		kind, namespace, name := objectOf(a.hit)
		id := [3]string{kind, namespace, name}
		if kind == "" || seen[id] || namespace != home && !spreads || a.current() != head.current() {
			continue
		}
		switch seen[id] = true; kind {
		case "node":
			nodes += 1 + a.hit.MoreObjects
			continue
		case "certificatesigningrequest", "apiservice", "clusteroperator", "machineconfigpool": // in no namespace
			continue
		case "pod":
			w.Pods += 1 + a.hit.MoreObjects
		}
		if !slices.Contains(w.Namespaces, namespace) {
			w.Namespaces = append(w.Namespaces, namespace)
		}
	}
	return w, nodes
}

const claimKind = "persistentvolumeclaim"

// objectOf returns the object of an Event or a status, or the pod, ReplicaSet or claim that a log line names.
func objectOf(h logs.Hit) (kind, namespace, name string) {
	object := h.Object
	if object == "" {
		object = loggedObject(h.Sample)
	}
	kind, name, _ = strings.Cut(object, "/")
	if ns, short, ok := strings.Cut(name, "/"); ok {
		namespace, name = ns, short
	}
	return kind, cmp.Or(namespace, h.Entities["namespace"]), name
}

// loggedObject returns the pod, ReplicaSet or claim that a log line names, as KIND/NAMESPACE/NAME, or "".
func loggedObject(line string) string {
	if names := interpret.PodKey.Find(line); names != nil {
		return "pod/" + names["pod"]
	}
	if names := interpret.ReplicaSetRejected.Find(line); names != nil {
		return "replicaset/" + names["replicaset"]
	}
	if names := interpret.ClaimKey.Find(line); names != nil {
		return claimKind + "/" + names["claim"]
	}
	return ""
}
