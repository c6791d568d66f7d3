package nodes

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

// simultaneous is how far apart the Ready conditions of nodes that fail at once can change: each kubelet
// reports on its own schedule.
const simultaneous = time.Minute

// onset records when most of some nodes failed, and the topology labels that those have in common. It records
// nothing if they failed one by one.
func onset(v *checks.Verdict, h nodes.Health, failing []nodes.Node) {
	var cohort []nodes.Node
	for i, first := range failing { // they are sorted by Since
		end := i
		for end < len(failing) && failing[end].Since.Sub(first.Since) <= simultaneous {
			end++
		}
		if !first.Since.IsZero() && !first.Undated && end-i > len(cohort) {
			cohort = failing[i:end]
		}
	}
	if 2*len(cohort) <= len(failing) {
		return
	}
	shared := slices.DeleteFunc(strings.Fields(cohort[0].Labels), func(l string) bool {
		return h.Labels[l] == h.All || slices.ContainsFunc(cohort, func(n nodes.Node) bool { return !slices.Contains(strings.Fields(n.Labels), l) })
	})
	// The smallest group says most. Of equal ones, the zone is the best known.
	custom := func(l string) int {
		if strings.HasPrefix(l, corev1.LabelTopologyZone) {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(shared, func(a, b string) int { return cmp.Or(h.Labels[a]-h.Labels[b], custom(a)-custom(b)) })
	timeline.Since(v, cohort[0].Since).With(condition.Label, shared...)
}
