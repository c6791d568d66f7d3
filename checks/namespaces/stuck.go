package namespaces

import (
	_ "embed"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/finalizer"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/namespaces"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed stuck.md
var stuckDoc string

// Stuck looks for namespaces that were deleted and stay.
var Stuck = &checks.Check{
	ID:        "kcm-namespace-stuck",
	Component: collectors.Controllers,
	Title:     "no namespace is stuck Terminating",
	Doc:       stuckDoc,
	Observes:  condition.DeletionStuck,
	Needs:     []collectors.Any{namespaces.Stuck, cluster.Clock, leases.Leases, leases.Where},
	Remedies: []checks.Remedy{
		{
			Title: "read the namespace's conditions",
			Command: "kubectl get namespace {name} -o jsonpath='{range .status.conditions[*]}{.type}={.status}: " +
				`{.message}{"\n"}{end}'`,
			Risk: checks.ReadOnly,
		},
		{
			Title: "list the objects left in the namespace",
			Command: "kubectl api-resources --verbs=list --namespaced -o name | " +
				"xargs -n1 kubectl get -n {name} --ignore-not-found --show-kind -o name",
			Risk: checks.ReadOnly,
		},
		{
			Title:   "list the unavailable APIServices",
			Command: "kubectl get apiservices | grep False",
			Risk:    checks.ReadOnly,
		},
	},
	Run: stuck,
}

// How long each holder may take. These are heuristics without a public
// source. A failure that the controller itself reports needs no such time: it
// is only given what a backend takes to come back. A finalizer is taken away by
// its owner in seconds, or in the minute or two that clouds take to give up a
// load balancer. Content may be pods with a long grace period.
var patience = map[namespaces.Holder]time.Duration{
	namespaces.Discovery: 30 * time.Second,
	namespaces.Deletion:  30 * time.Second,
	namespaces.Finalizer: 2 * time.Minute,
	namespaces.Own:       2 * time.Minute,
	namespaces.Content:   5 * time.Minute,
	namespaces.Unseen:    time.Minute,
}

// routineDeletion covers the namespace controller's delay of 5 seconds and a pass over all resources (heuristic).
const routineDeletion = 15 * time.Second

const patienceSource = "project default"

// maxReported bounds the findings: many namespaces that are stuck have one
// reason.
const maxReported = 10

func stuck(p *checks.Pass) {
	skew, _ := checks.One(p, cluster.Clock) // without it, this machine's clock has to do
	now := p.Now().Add(skew)
	all := collectors.Target{Component: collectors.Controllers}
	d, gap := checks.One(p, namespaces.Stuck)
	if gap != nil {
		p.Unknown(all, gap)
		return
	}
	var late, waiting []namespaces.Terminating
	for _, n := range d.Oldest {
		if grace(n, now).Waiting() {
			waiting = append(waiting, n)
		} else {
			late = append(late, n)
		}
	}
	for _, n := range slices.Concat(late, waiting)[:min(len(d.Oldest), maxReported)] {
		report(p, n, grace(n, now))
	}
	switch {
	case len(late) > maxReported:
		p.Warn(all, "%s are stuck Terminating", checks.Count(len(late), "namespace")).
			About(condition.Ref{Kind: condition.RefResource, Name: "namespaces"}).Note(checks.NoteCaveat, "only %d of these namespaces are listed", maxReported)
	case d.Count == 0:
		p.OK(all, "none of %s is Terminating", checks.Count(d.All, "namespace")).
			SawAmount(namespaces.Stuck, "being deleted", checks.CountOf(0), checks.NoLimit, "")
	}
}

func grace(n namespaces.Terminating, now time.Time) timeline.Grace {
	return timeline.Grace{Age: max(0, now.Sub(n.Deleted)), Undated: n.Undated, Wait: patience[n.By], Routine: routineDeletion}
}

// report warns of one namespace, with what ties it to the cause.
func report(p *checks.Pass, n namespaces.Terminating, g timeline.Grace) {
	age := g.Age
	t := collectors.Target{Component: collectors.Controllers, Name: n.Name}
	v := p.Warn(t, "has been Terminating for %s: %s", checks.Span(age), holds(n)).SaidOf(condition.Ref{Kind: "Namespace", Name: n.Name}).
		Quote(checks.Quote{Text: n.Message, Paraphrased: len(n.Names) > 0 && n.By != namespaces.Deletion}).
		WithEffect("the namespace cannot be used or created again").
		SawAmount(namespaces.Stuck, "deleted", checks.SpanOf(age).As("%s ago", checks.Span(age)), checks.SpanOf(patience[n.By]), patienceSource).
		With(condition.Namespace, n.Name).Measure(condition.Lasted, age.Seconds()).
		Number("age", age.Seconds()).Mark("by=" + string(n.By))
	g.Apply(v)
	if n.Message != "" {
		v.Saw(namespaces.Stuck, "condition", n.Message, "", "")
	}
	if n.HasPods {
		v.With(condition.Resource, "pods")
	}
	if n.By == namespaces.Unseen {
		v.Mark("lag").With(condition.Queue, "namespace").Observes(condition.NotReconciled)
	}
	if n.By == namespaces.Finalizer || n.By == namespaces.Own {
		editable := n.Name
		if n.InSpec {
			editable = ""
		}
		v.Observes(condition.FinalizerStuck).With(condition.Finalizer, n.Names...).Remedy(finalizer.Repairs(finalizer.Running(p), editable, n.Names...)...)
	}
	if n.By == namespaces.Discovery || n.By == namespaces.Deletion {
		for _, gv := range n.Names {
			group, _, _ := strings.Cut(gv, "/")
			v.With(condition.GroupVersion, gv).With(condition.Group, group)
		}
	}
}

// holds says in words what keeps a namespace.
func holds(n namespaces.Terminating) string {
	names := checks.List(n.Names, 3)
	switch n.By {
	case namespaces.Discovery:
		if names == "" {
			return "API discovery is incomplete"
		}
		return "resources of " + names + " cannot be listed"
	case namespaces.Deletion:
		if names == "" {
			return "deleting its content fails"
		}
		return "deleting resources of " + names + " fails"
	case namespaces.Finalizer:
		return "finalizer " + names + " blocks its objects"
	case namespaces.Own:
		return "it is empty, but blocked by its own finalizer " + names
	case namespaces.Content:
		return "it still contains objects"
	}
	return "the namespace controller has set no condition"
}
