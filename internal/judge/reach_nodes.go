package judge

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
)

// nodeWideFaults are the marks of faults that stop a function for every pod of a node.
var nodeWideFaults = map[c.Flag]function.Function{
	impact.NoSandboxes: function.StartPods, impact.PodsCutOff: function.Services, impact.NoServiceProxy: function.Services,
}

// lostKubelets are the conditions in which a node starts no pod, although it may still be listed as Ready.
var lostKubelets = []c.Kind{c.KubeletDown, c.NodeNotRegistered}

// retriedWithin is how recent a message must be to show that a node still fails (heuristic). The kubelet retries a sandbox
// several times a minute.
const retriedWithin = 2 * time.Minute

// stopOnAllNodes fails a function if the same fault stops it on every node that takes ordinary pods. It revises the findings in place.
func stopOnAllNodes(findings []*checks.Finding, nodes cluster.Nodes, now time.Time) {
	for mark, f := range nodeWideFaults {
		var signs []*checks.Finding
		var failing []string
		for _, sign := range findings {
			o := sign.Observation
			isPresent := sign.Status.Bad() && !o.Over() && (!o.Logged || now.Sub(o.Course.Last) < retriedWithin)
			isNodeWide := sign.Has(mark) || (f == function.StartPods && slices.Contains(lostKubelets, o.Kind))
			if !isNodeWide || !isPresent {
				continue
			}
			if _, node := diagnose.Locate(*sign); node != "" {
				signs, failing = append(signs, sign), append(failing, node)
			}
		}
		if !areAllSchedulable(failing, nodes) {
			continue
		}
		for _, sign := range signs {
			if !sign.Has(f.Stopped()) {
				stop(sign, f)
			}
		}
	}
}

// areAllSchedulable reports whether some names include all workers, and the control-plane nodes that take ordinary pods.
// If every node is tainted, the workloads tolerate that, so all nodes count.
func areAllSchedulable(names []string, nodes cluster.Nodes) bool {
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	schedulable := nodes.Count - len(nodes.ControlPlane) + len(nodes.Open)
	if schedulable == 0 {
		return nodes.Count > 0 && len(names) >= nodes.Count
	}
	isClosed := func(name string) bool {
		return slices.Contains(nodes.ControlPlane, name) && !slices.Contains(nodes.Open, name)
	}
	return len(slices.DeleteFunc(names, isClosed)) >= schedulable
}
