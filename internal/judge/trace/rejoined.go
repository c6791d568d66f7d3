package trace

import (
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
// pod's labels. Tenants can write Events, so only Node objects choose the node: no other has registered since about then.
func (p *admitted) relabel(g pending.Group) (pending.Change, bool) {
	node := g.OnlyNodeNewerThan(g.Since.Add(-displacedWithin))
	if node == nil {
		return pending.Change{}, false
	}
	lost := g.LostLabels(node)
	if len(lost) == 0 || !p.isReplacement(g) || !p.t.wasDeletedAlone(node, g.Since) {
		return pending.Change{}, false
	}
	return g.Relabel(node, lost)
}

// wasDeletedAlone reports whether an earlier Node of the same name was deleted at about some time, and no other since about then.
// Source of the Event: k8s.io/kubernetes, pkg/controller/nodelifecycle, monitorNodeHealth.
func (t *Tracer) wasDeletedAlone(node *corev1.Node, at time.Time) (wasDeleted bool) {
	const reason = "RemovingNode"
	for _, o := range t.read(fact(kind{"v1", "Event"}, metav1.NamespaceDefault, "", "reason="+reason)).items {
		e, isEvent := o.(*corev1.Event)
		if !isEvent || e.InvolvedObject.Kind != nodeKind.name || e.Reason != reason || at.Sub(e.LastTimestamp.Time) > displacedWithin {
			continue
		}
		if e.InvolvedObject.Name != node.Name {
			return false
		}
		wasDeleted = wasDeleted || e.LastTimestamp.Sub(at) <= displacedWithin
	}
	return wasDeleted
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
