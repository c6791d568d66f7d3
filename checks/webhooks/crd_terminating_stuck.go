package webhooks

import (
	_ "embed"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed crd_terminating_stuck.md
var crdTerminatingStuckDoc string

// CRDTerminatingStuck looks for definitions whose deletion does not end.
var CRDTerminatingStuck = &checks.Check{
	ID:        "crd-terminating-stuck",
	Component: collectors.Webhooks,
	Title:     "no CRD is stuck Terminating",
	Doc:       crdTerminatingStuckDoc,
	Observes:  condition.DeletionStuck,
	Needs:     []collectors.Any{webhooks.Defined, apiserver.Requests, cluster.Clock},
	Remedies: []checks.Remedy{
		{
			Title:   "show the CRD's conditions",
			Command: "kubectl get {kind} {obj} -o jsonpath='{.status}'",
			Risk:    checks.ReadOnly,
		},
		{Title: "list the remaining custom resources", Command: "kubectl get {obj} -A", Risk: checks.ReadOnly},
		{
			Title: "show the finalizers of the remaining custom resources",
			Command: "kubectl get {obj} -A -o " +
				"custom-columns=NS:.metadata.namespace,NAME:.metadata.name,FINALIZERS:.metadata.finalizers",
			Risk: checks.ReadOnly,
		},
	},
	Run: crdTerminatingStuck,
}

// goesAway is how long the deletion may take.
const goesAway = 5 * time.Minute

// retried is how many rejected requests show a client that keeps trying (project default).
const retried = 3

func crdTerminatingStuck(p *checks.Pass) {
	d, ok := definitions(p)
	if !ok {
		return
	}
	bad := 0
	for _, x := range d.Bad {
		if x.Deleted.IsZero() {
			continue
		}
		bad++
		t := definition(x.Name)
		age := clock.Server(p).Sub(x.Deleted)
		resource, group, _ := strings.Cut(x.Name, ".")
		var holder string
		if x.Waits == "" {
			holder = "its finalizers remain"
		}
		if n := rejectedCreates(p, group, resource); n >= retried {
			p.Warn(t, "has been Terminating for %s while still in use", checks.Span(age)).SaidOf(crdRef(x.Name)).Quoting(x.Waits).
				WithEffect("the API server rejected %s during the run", checks.Count(n, "create request")).Note(checks.NoteReason, "%s", holder).
				SawAmount(apiserver.Requests, "rejected", checks.CountOf(n).As("%s", checks.Count(n, "request")), checks.NoLimit, "").With(condition.Group, group)
			continue
		}
		grace, state := timeline.Grace{Age: age, Undated: x.Undated, Wait: goesAway}, "stuck Terminating"
		if age < goesAway {
			state = "Terminating"
		}
		v := p.Warn(t, "has been %s for %s", state, checks.Span(age)).SaidOf(crdRef(x.Name)).Quoting(x.Waits).Note(checks.NoteReason, "%s", holder).
			Saw(webhooks.Defined, "Terminating", x.Waits, checks.Span(goesAway), "project default").
			With(condition.Group, group)
		grace.Apply(v)
	}
	if bad == 0 {
		p.OK(webhooks.All, "%s: none is being deleted", checks.Count(d.All, "CustomResourceDefinition"))
	}
}

// rejectedCreates counts the requests that a Terminating CRD refused: with 403, or 405 in older releases.
func rejectedCreates(p *checks.Pass, group, resource string) (n float64) {
	answers, _ := checks.All(p, apiserver.Requests) // without metrics, only the age counts
	for _, a := range answers {
		n += a.Value.Sum(func(r apiserver.Row) bool {
			return r.Group == group && r.Resource == resource && (r.Verb == "POST" || r.Verb == "APPLY") &&
				(r.Code == "403" || r.Code == "405")
		}).Window
	}
	return n
}
