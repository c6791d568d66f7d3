package pods

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/controllers"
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
	if _, waitsForClaim := claimTroubleOf(p, exampleOf(p, g)); waitsForClaim && slices.ContainsFunc(g.Reasons, isOfVolume) {
		g.Example = withCommonestClaimTrouble(p, append([]pods.Waiter{exampleOf(p, g)}, others...)).ID()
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

func isOfVolume(r pods.Reason) bool { return r.Kind == pods.Volume }

// A claimTrouble is the same for all claims that one repair serves. The zero value stands for a claim without a class.
type claimTrouble struct {
	missingClass, provisioner string
	hasNearVolume             bool
}

func claimTroubleOf(p *checks.Pass, w pods.Waiter) (claimTrouble, bool) {
	unbound, _ := checks.One(p, controllers.ComparedClaims) // without it, the oldest pod stays the example
	claim, found := unbound[claimOf(p, w).claim]
	return claimTrouble{claim.Class, claim.Provisioner, claim.Compared}, found
}

// withCommonestClaimTrouble returns the first pod whose claim has the trouble that most have. The scheduler says the same of all.
func withCommonestClaimTrouble(p *checks.Pass, waiters []pods.Waiter) pods.Waiter {
	counts := map[claimTrouble]int{}
	for _, w := range waiters {
		if trouble, found := claimTroubleOf(p, w); found {
			counts[trouble]++
		}
	}
	share := func(w pods.Waiter) int {
		if trouble, found := claimTroubleOf(p, w); found {
			return counts[trouble]
		}
		return 0
	}
	return slices.MaxFunc(waiters, func(a, b pods.Waiter) int { return share(a) - share(b) })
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
