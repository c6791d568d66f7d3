package webhooks

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/webhooks"
)

//go:embed crd_count_high.md
var crdCountHighDoc string

// CRDCountHigh counts definitions.
var CRDCountHigh = &checks.Check{
	ID:        "crd-count-high",
	Component: collectors.Webhooks,
	Title:     "the number of CRDs is within tested limits",
	Doc:       crdCountHighDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{webhooks.Defined},
	Remedies: []checks.Remedy{
		{
			Title:   "count CRDs by API group",
			Command: "kubectl get crd --no-headers | awk '{print $1}' | cut -d. -f2- | sort | uniq -c | sort -rn | head",
			Risk:    checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{crdsManyAt},
	Run:        crdCountHigh,
}

// crdsMany is the number that SIG Scalability's thresholds name. No alert on it
// is published, so that it is advice.
const crdsMany = 500

var crdsManyAt = checks.NewThreshold("warn", checks.InNumber, crdsMany, "CustomResourceDefinitions", "SIG Scalability's thresholds")

func crdCountHigh(p *checks.Pass) {
	d, ok := definitions(p)
	if !ok {
		return
	}
	s, words, effect := checks.OK, "%s (tested up to %d)", ""
	if int64(d.All) > p.Whole(crdsManyAt) {
		s, words, effect = checks.Info, "%s, above %d", "so many CRDs slow discovery and cost API server memory"
	}
	p.Judge(webhooks.All, s, words, checks.Count(d.All, "CustomResourceDefinition"), p.Whole(crdsManyAt)).WithEffect("%s", effect).
		About(condition.Ref{Kind: condition.RefResource, Name: "customresourcedefinitions"}).
		SawAmount(webhooks.Defined, "count", checks.CountOf(d.All), checks.CountOf(p.Whole(crdsManyAt)), "SIG Scalability's thresholds name 500; no alert of it is published")
}
