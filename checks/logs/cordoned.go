package logs

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// cordons names the workers if all are cordoned. In a cluster without workers, the control-plane nodes count as such.
var cordons = &collectors.Fact[[]string]{
	ID: "logs.cordons", Doc: "the cordoned nodes, if they leave no node for an ordinary pod",
	Targets: nodes.Conditions.Targets, Ask: nodes.Conditions.Ask,
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[[]string] {
		type node struct {
			name       string
			isCordoned bool
		}
		var workers, ofControlPlane []node
		return collectors.Folder[[]string]{
			Add: func(_ int, o objects.Object) {
				n := node{o.GetName(), o.(*corev1.Node).Spec.Unschedulable}
				if cluster.RunsControlPlane(o.GetLabels()) {
					ofControlPlane = append(ofControlPlane, n)
				} else {
					workers = append(workers, n)
				}
			},
			Done: func([]collectors.Answered) (names []string, _ error) {
				if len(workers) == 0 {
					workers = ofControlPlane
				}
				for _, n := range workers {
					if !n.isCordoned {
						return nil, nil
					}
					names = append(names, n.name)
				}
				return names, nil
			},
		}
	},
}

// isPendingRow reports whether an entry is for a table's row, which shows that a pod is Pending but not why.
func isPendingRow(e *interpret.Entry) bool {
	return e.Condition == condition.PodsUnschedulable && e.Has(interpret.Typed)
}

func hasPendingRows(c *interpret.Check) bool { return slices.ContainsFunc(c.Entries, isPendingRow) }

// blameCordons gives Pending pods their cause, if the input shows that every node for them is cordoned.
func blameCordons(p *checks.Pass, v *checks.Verdict, all []assessment) {
	if !isPendingRow(all[0].Entry) || !all[0].current() {
		return
	}
	names, _ := checks.One(p, cordons) // without it, the cause stays unknown
	if len(names) == 0 {
		return
	}
	cause := "the pod is Pending, and every worker node is cordoned (%s)"
	if len(names) == 1 {
		cause = "the pod is Pending, and the only node for it, %s, is cordoned"
	}
	waiting, _ := sharingAcross(all[0], all, true)
	waiting.Cover(v)
	v.Observation.Says, v.Remedies = condition.NamesCause, nil
	v.WithDescription(checks.Description{Quotes: v.Quotes}).WithCause(cause, checks.List(names, 3)).OnlyRemedy(checks.Remedy{
		Title: "uncordon " + checks.List(names, 3) + ", or add a node", Unless: "a drain or other maintenance is under way",
		Risk: checks.Disruptive, Cost: effect.Cost{Undo: "use kubectl cordon"},
	})
}
