package webhooks

import (
	_ "embed"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed crd_not_established.md
var crdNotEstablishedDoc string

// CRDNotEstablished looks for definitions that the API server does not serve.
var CRDNotEstablished = &checks.Check{
	ID:        "crd-not-established",
	Component: collectors.Webhooks,
	Title:     "every CustomResourceDefinition is served",
	Doc:       crdNotEstablishedDoc,
	Observes:  condition.Anomaly,
	Needs:     []collectors.Any{webhooks.Defined, cluster.Clock},
	Remedies: []checks.Remedy{
		{
			Title:   "show the CRD's conditions",
			Command: "kubectl get {kind} {obj} -o jsonpath='{.status}'",
			Risk:    checks.ReadOnly,
		},
		{
			Title: "look for another CRD with the same names",
			Command: "kubectl get crd -o custom-columns=NAME:.metadata.name,KIND:.spec.names.kind," +
				"SHORT:.spec.names.shortNames",
			Risk: checks.ReadOnly,
		},
		{
			Title:   "change the name that conflicts in spec.names",
			Command: `kubectl edit {kind} {obj}`,
			Risk:    checks.Disruptive,
		},
	},
	Run: crdNotEstablished,
}

// establishes is how long the API server may take; it takes some seconds at most.
const establishes = time.Minute

func crdNotEstablished(p *checks.Pass) {
	d, ok := definitions(p)
	if !ok {
		return
	}
	bad := 0
	for _, x := range d.Bad {
		if x.Refused == "" || !x.Deleted.IsZero() {
			continue
		}
		bad++
		t := definition(x.Name)
		age := clock.Server(p).Sub(x.Since)
		if x.Conflict { // waiting does not resolve it
			p.Warn(t, "is not served because another CRD has one of its names").SaidOf(crdRef(x.Name)).Quoting(x.Refused).Flag(condition.Failure).
				Saw(webhooks.Defined, "condition", x.Refused, "NamesAccepted", "").Observes(condition.Hazard)
			continue
		}
		duration := ""
		if age != timeline.UnknownAge {
			duration = " for " + checks.Span(age)
		}
		v := p.Warn(t, "has not been Established%s", duration).SaidOf(crdRef(x.Name)).Flag(condition.Failure).
			Saw(webhooks.Defined, "condition", x.Refused, "Established", "")
		if x.NamesRejected {
			v.Quoting(x.Refused)
		}
		timeline.Grace{Age: age, Undated: x.Undated, Wait: establishes}.Apply(v)
	}
	if bad == 0 {
		p.OK(webhooks.All, "%s: all are established", checks.Count(d.All, "CustomResourceDefinition"))
	}
}
