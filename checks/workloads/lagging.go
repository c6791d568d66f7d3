package workloads

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/namespaces"
	"github.com/ktriage/ktriage/collectors/nodes"
)

//go:embed lagging.md
var laggingDoc string

// loops are all that are looked at one kind of object a fact.
var loops = []*collectors.Fact[controllers.Loop]{
	controllers.DaemonSets, controllers.Jobs, controllers.CronJobs, controllers.Endpoints, controllers.Claims, controllers.Autoscalers,
	controllers.Budgets, controllers.Quotas, controllers.Defaults, controllers.Lifecycle,
}

// ControllersLagging looks for objects of several kinds that wait for their
// controllers at once: then it is not one of these, nor one of the objects, but
// the process that all controllers share.
var ControllersLagging = &checks.Check{
	ID:        "controllers-lagging",
	Component: collectors.Controllers,
	Title:     "controllers reconcile their objects promptly",
	Doc:       laggingDoc,
	Observes:  condition.ControllersLagging,
	Needs:     laggingNeeds(),
	Remedies: []checks.Remedy{
		{
			Title:   "check the controller manager's leader lease",
			Command: "kubectl -n kube-system get lease kube-controller-manager -o yaml",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "search the logs for RBAC, connection and throttling errors",
			Command: "{logs kube-controller-manager} | grep -iE 'error|forbidden|unauthorized|timeout|throttl'",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "restart the controller manager on the leader's node; a standby replica, if any, takes over",
			Command: "{restart kube-controller-manager}",
			Risk:    checks.Disruptive,
			Cost:    effect.Harmless,
			Where:   effect.Described,
		},
	},
	Run: lagging,
}

func laggingNeeds() []collectors.Any {
	out := []collectors.Any{controllers.Work, namespaces.Stuck, nodes.Requests, leases.Leases, cluster.Clock}
	for _, f := range loops {
		out = append(out, f)
	}
	return out
}

const (
	// So many objects of so many kinds are neither one controller nor one
	// object. They are heuristics, as in deployment-generation-lag.
	manyKinds   = 2
	manyObjects = 3
	manySource  = "project default; each kind has a controller and a queue of its own, and all of them one process"
)

// A kind is the objects of one that wait.
type kind struct {
	name, queue string
	behind      int
	oldest      time.Duration
	example     string
	from        collectors.Any
}

func lagging(p *checks.Pass) {
	t := controllers.Controlled
	all, looked, unseen, gap := kinds(p)
	objects, oldest := 0, time.Duration(0)
	var parts, marks []string
	for _, k := range all {
		objects += k.behind
		oldest = max(oldest, k.oldest)
		parts = append(parts, fmt.Sprintf("%s (such as %s)", checks.Count(k.behind, k.name), k.example))
		marks = append(marks, "queue="+k.queue)
	}
	switch {
	case len(all) >= manyKinds && objects >= manyObjects:
		v := p.Critical(t, "controllers are not reconciling: objects of %d kinds have waited for up to %s", len(all), checks.Span(oldest)).
			Note(checks.NoteDetail, "the waiting objects are %s", checks.List(parts, 3)).Note(checks.NoteReason, "%s", leader(p)).
			Number("kinds", float64(len(all))).Measure(condition.Objects, float64(objects)).Number("oldest", oldest.Seconds()).Mark(marks...)
		for _, k := range all {
			v.SawAmount(k.from, k.name, checks.CountOf(k.behind).As("%d for up to %s", k.behind, checks.Span(k.oldest)), checks.CountOf(0), manySource)
		}
	case looked == 0, unseen > 0 && len(all)+unseen >= manyKinds:
		p.Unknown(t, gap) // what was not looked at could make it many
	case len(all) > 0:
		p.OK(t, "few objects of %s await reconciliation: %s", checks.Count(looked, "kind"), strings.Join(parts, ", ")).
			SawAmount(controllers.Work, "kinds that wait", checks.CountOf(len(all)), checks.CountOf(manyKinds), manySource)
	default:
		p.OK(t, "no objects of %s await reconciliation", checks.Count(looked, "kind")).
			SawAmount(controllers.Work, "kinds that wait", checks.CountOf(0), checks.CountOf(manyKinds), manySource)
	}
}

// kinds lists those of which some wait, how many could be looked at, and how
// many, or more, could not, though there are such; with the reason of one of these.
func kinds(p *checks.Pass) (out []kind, looked, unseen int, gap *collectors.Gap) {
	add := func(g *collectors.Gap, ks ...kind) {
		if g != nil {
			if gap == nil || gap.Reason == collectors.OutOfScope {
				gap = g
			}
			if g.Reason != collectors.OutOfScope {
				unseen++
			}
			return
		}
		looked += len(ks)
		out = append(out, slices.DeleteFunc(ks, func(k kind) bool { return k.behind == 0 })...)
	}
	w, g := checks.One(p, controllers.Work)
	add(g, workloads(w)...)
	if unseen > 0 {
		unseen = manyKinds // at least: this is several
	}
	for _, f := range loops {
		l, g := checks.One(p, f)
		add(g, kind{l.Kind, l.Queue, l.Behind, l.Oldest, l.Example, f})
	}
	d, g := checks.One(p, namespaces.Stuck)
	add(g, unheard(d, clock.Server(p)))
	r, g := checks.One(p, nodes.Requests)
	add(g, kind{"certificate request", "certificate", r.Unsigned.Count, r.Unsigned.Oldest, r.Unsigned.Example, nodes.Requests})
	return out, looked, unseen, gap
}

// workloads are the kinds whose generations are looked at. A ReplicaSet that
// has the wrong number of pods waits as well.
func workloads(w controllers.Observed) []kind {
	var out []kind
	for _, b := range append(slices.Clone(w.Generations), w.Scales) {
		k := kind{b.Kind, strings.ToLower(b.Kind), b.Behind, b.Oldest, b.Example, controllers.Work}
		i := slices.IndexFunc(out, func(x kind) bool { return x.queue == k.queue })
		switch {
		case i < 0:
			out = append(out, k)
		default:
			out[i].behind += k.behind
			if k.oldest > out[i].oldest {
				out[i].oldest, out[i].example = k.oldest, k.example
			}
		}
	}
	return out
}

// unheard are the namespaces that are being deleted and of which no controller
// has said anything.
func unheard(d namespaces.Deleting, now time.Time) kind {
	k := kind{name: "deleted namespace", queue: "namespace", from: namespaces.Stuck}
	for _, n := range d.Oldest {
		age := now.Sub(n.Deleted)
		if n.By != namespaces.Unseen || age <= controllers.Patience {
			continue
		}
		k.behind++
		if age > k.oldest {
			k.oldest, k.example = age, n.Name
		}
	}
	return k
}

// leader says what is known of the process that should act.
func leader(p *checks.Pass) string {
	h, gap := checks.One(p, leases.Leases)
	if gap != nil {
		return "the leader is unknown: " + string(gap.Reason)
	}
	l, ok := h.Of("kube-controller-manager")
	age := max(0, l.Age(h.At))
	switch {
	case !ok:
		return "no controller manager lease exists"
	case l.Silent(h.At):
		return fmt.Sprintf("there may be no leader: %s holds a lease of %s and has not renewed it for %s", l.Host(), checks.Span(l.Duration), checks.Span(age))
	case l.Fresh(h.At):
		ago := "under 1s" // the API server's clock has no fractions
		if age >= time.Second {
			ago = checks.Span(age)
		}
		return fmt.Sprintf("the leader on %s renewed its lease %s ago, so it is running but not reconciling", l.Host(), ago)
	case l.Holder == "":
		return fmt.Sprintf("there has been no leader for %s", checks.Span(age))
	}
	return fmt.Sprintf("there is no leader: %s last renewed the lease %s ago", l.Host(), checks.Span(age))
}
