package trace

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/pending"
)

// displacedWithin is how long before or after the deletion of a node its pods begin to wait. A drain comes before it, and
// the garbage collection of its pods after it (heuristic).
const displacedWithin = 10 * time.Minute

// relabel returns the change for a pod that lost its node when that was deleted, if the node has registered again without the
// pod's labels. There is none if that could be one of several nodes.
func (p *admitted) relabel(g pending.Group) (pending.Change, bool) {
	var found []pending.Change
	for _, node := range g.NodesNewerThan(g.Since.Add(-displacedWithin)) {
		if change, helps := g.Relabel(node); helps && p.t.wasDeletedAt(node, g.Since) && p.isReplacement(g) {
			found = append(found, change)
		}
	}
	if len(found) != 1 {
		return pending.Change{}, false
	}
	return found[0], true
}

// wasDeletedAt reports whether an earlier Node of the same name was deleted at about some time.
// Source of the Event: k8s.io/kubernetes, pkg/controller/nodelifecycle, monitorNodeHealth.
func (t *Tracer) wasDeletedAt(node *corev1.Node, at time.Time) bool {
	const reason = "RemovingNode"
	events := t.read(fact(kind{"v1", "Event"}, metav1.NamespaceDefault, "", "reason="+reason))
	return slices.ContainsFunc(events.items, func(o objects.Object) bool {
		e, isEvent := o.(*corev1.Event)
		isOfNode := isEvent && e.InvolvedObject.Kind == nodeKind.name && e.InvolvedObject.Name == node.Name
		return isOfNode && e.Reason == reason && e.LastTimestamp.Sub(at).Abs() <= displacedWithin
	})
}

// isReplacement reports whether the pod's template was in use well before the pod was created. A new workload, or a new
// revision, may select a label that no node ever had.
func (p *admitted) isReplacement(g pending.Group) bool {
	isOlder := func(o objects.Object) bool { return p.CreationTimestamp.Sub(o.GetCreationTimestamp().Time) > recreated }
	if all := p.revisions(g); len(all) > 0 {
		return isOlder(all[0]) && !p.isRollingOut(g)
	}
	set, isSet := p.t.WorkloadOf(p.Pod).(*appsv1.StatefulSet)
	return isSet && isOlder(set) && set.Status.CurrentRevision == set.Status.UpdateRevision
}
