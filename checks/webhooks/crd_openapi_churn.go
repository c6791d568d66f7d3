package webhooks

import (
	"cmp"
	_ "embed"
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/collectors/webhooks"
)

//go:embed crd_openapi_churn.md
var crdOpenAPIChurnDoc string

// CRDOpenAPIChurn looks for definitions that are written all the time.
var CRDOpenAPIChurn = &checks.Check{
	ID:        "crd-openapi-churn",
	Component: collectors.Webhooks,
	Title:     "no CRD is updated continuously",
	Doc:       crdOpenAPIChurnDoc,
	Observes:  condition.WriteFlood,
	Needs:     []collectors.Any{apiserver.Republished},
	Remedies: []checks.Remedy{
		{
			Title:   "show which clients updated the CRD, and when",
			Command: "kubectl get {kind} {obj} -o yaml --show-managed-fields | grep -E 'manager:|time:'",
			Risk:    checks.ReadOnly,
		},
	},
	Run: crdOpenAPIChurn,
}

// churn is how often a definition may change in a minute. No number is published;
// who installs an operator changes each of its own once or twice. So it takes as
// many changes in one window as nobody makes by hand.
const (
	churn       = 1.0 / 60
	churnLeast  = 3
	churnSource = "project default"
)

func crdOpenAPIChurn(p *checks.Pass) {
	by, gap, elapsed := addTallies(p, apiserver.Republished)
	switch {
	case gap != nil:
		p.Unknown(webhooks.All, gap)
		return
	case elapsed < time.Second:
		p.Unknown(webhooks.All, collectors.Gapf(collectors.NotAsked, "the CRD update rate needs a second sample"))
		return
	}
	names := slices.SortedFunc(maps.Keys(by), func(a, b string) int { return cmp.Or(cmp.Compare(by[b].Window, by[a].Window), cmp.Compare(a, b)) })
	instances, _ := checks.All(p, apiserver.Republished)
	bad := 0
	for _, n := range names {
		// Every API server counts each change.
		if g := perInstance(by[n], len(instances)); g.Window >= churnLeast && g.Window/elapsed.Seconds() > churn {
			bad++
			p.Warn(definition(n), "was updated %.0f times in %s", g.Window, checks.Span(elapsed)).SaidOf(crdRef(n)).
				WithEffect("each update makes every API server rebuild its OpenAPI document").
				SawAmount(apiserver.Republished, n, checks.CountOf(g.Window), checks.CountOf(churnLeast), churnSource)
		}
	}
	if bad == 0 {
		p.OK(webhooks.All, "no CustomResourceDefinition changed %d times in %s", churnLeast, checks.Span(elapsed))
	}
}

func perInstance(g metrics.Growth, n int) metrics.Growth {
	return metrics.Growth{Window: g.Window / float64(max(1, n)), Lifetime: g.Lifetime / float64(max(1, n))}
}
