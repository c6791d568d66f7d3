package pods

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/pending"
)

// mostCompared bounds the workloads among which an example is chosen.
const mostCompared = 20

// withPlainestExample returns a group whose example has the fewest obstacles. The scheduler names only the first obstacle of
// each node, so the oldest pod can have one of its own, such as a request that no node meets. The repair of the group must not edit that pod.
func withPlainestExample(p *checks.Pass, g pods.Group) pods.Group {
	others := otherWorkloadsIn(p, g)
	if len(others) == 0 {
		return g
	}
	own, _ := modelled(p, exampleOf(p, g))
	fewest := own.CountObstacles()
	if fewest < 2 {
		return g
	}
	for _, other := range modelledAll(p, others) {
		if n := other.CountObstacles(); other.Turn == pending.Unschedulable && 0 < n && n < fewest {
			g.Example, fewest = other.Example, n
		}
	}
	return g
}

// otherWorkloadsIn returns one pod of each workload of a group, except that of its example.
func otherWorkloadsIn(p *checks.Pass, g pods.Group) (others []pods.Waiter) {
	waiting, _ := checks.One(p, pods.Waiting)
	seen := []string{workloadName(exampleOf(p, g))}
	for _, w := range waiting.Pods {
		waited := waiting.At.Sub(w.Since)
		isInWave := g.Newest-time.Second <= waited && waited <= g.Oldest+time.Second
		if len(others) < mostCompared && isInWave && isIn(g, w) && !slices.Contains(seen, workloadName(w)) {
			seen, others = append(seen, workloadName(w)), append(others, w)
		}
	}
	return others
}
