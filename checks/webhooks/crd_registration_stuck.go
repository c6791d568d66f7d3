package webhooks

import (
	_ "embed"
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed crd_registration_stuck.md
var crdRegistrationStuckDoc string

// CRDRegistrationStuck looks for groups that the API server has a definition of and does not serve.
var CRDRegistrationStuck = &checks.Check{
	ID:        "crd-registration-stuck",
	Component: collectors.Webhooks,
	Title:     "every group of a CustomResourceDefinition is registered",
	Doc:       crdRegistrationStuckDoc,
	Observes:  condition.Anomaly,
	Needs:     []collectors.Any{webhooks.Defined, webhooks.Registered, cluster.Clock},
	Remedies: []checks.Remedy{
		{
			Title:   "show the APIService, if it exists",
			Command: "kubectl get {kind} {obj} -o yaml --ignore-not-found",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "check that the registration controllers have started",
			Command: "kubectl get --raw '/readyz?verbose' | grep -iE 'crd|apiservice'",
			Risk:    checks.ReadOnly,
		},
	},
	Run: crdRegistrationStuck,
}

// registers is how long it may take from a definition to its group; seconds.
const registers = time.Minute

func crdRegistrationStuck(p *checks.Pass) {
	d, gap := checks.One(p, webhooks.Defined)
	if gap == nil && d.All == 0 {
		p.Nothing(webhooks.All, "there is no CustomResourceDefinition")
		return
	}
	have, haveGap := checks.One(p, webhooks.Registered)
	if gap == nil {
		gap = haveGap
	}
	if gap != nil {
		p.Unknown(webhooks.All, gap)
		return
	}
	bad := 0
	for _, name := range slices.Sorted(maps.Keys(d.Served)) {
		available, there := have[name]
		if there && available {
			continue
		}
		bad++
		t := extension(name)
		words := "%s is established, and its group is not registered"
		if there {
			words = "%s is established, and its group is registered but not available"
		}
		v := p.Critical(t, words, d.Served[name]).About(apiServiceRef(name)).WithEffect("the CRD's objects cannot be reached").
			Saw(webhooks.Defined, "established", d.Served[name], "", "").
			With(condition.Group, name)
		timeline.Grace{Age: clock.Server(p).Sub(d.Newest[name]), Wait: registers}.Apply(v)
	}
	if bad == 0 {
		p.OK(webhooks.All, "all groups and versions of %s are registered", checks.Count(d.All, "CustomResourceDefinition"))
	}
}
