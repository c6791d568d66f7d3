package judge

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/order"
)

// A View is the result of one viewpoint, before it is combined with the others.
type View struct {
	Node  string        // empty for a workstation
	Ahead time.Duration // of its clock, against that of the run
	Result
}

// ViewOf names the viewpoint of a result.
func ViewOf(r Result, ahead time.Duration) View {
	n, _ := host.Nodes.One(r.Snapshot)
	return View{n.Name, ahead, r}
}

// sawCluster reports whether the view could list the cluster's nodes and control-plane pods.
func (v View) sawCluster() bool {
	_, noNodes := cluster.NodeSummary.One(v.Snapshot)
	_, noPods := cluster.Instances.One(v.Snapshot)
	return noNodes == nil && noPods == nil
}

func (v View) unknowns() (n int) {
	for _, f := range v.Findings {
		if f.Status == checks.Unknown {
			n++
		}
	}
	return n
}

// manyViews is more than a control plane has. Most checks do not apply to a worker, and saying so for each of 200 workers
// would make up two thirds of the report.
const manyViews = 20

// Combine decides on the views of one incident together. Their order does not matter. The visits say which nodes were reached.
func (j Judge) Combine(views []View, visits Result) Result {
	views = ranked(views)
	r := Result{
		Snapshot: views[0].Snapshot, LookBack: views[0].LookBack, Pending: views[0].Pending,
		Views: views, Findings: reconciled(views), Origins: map[diagnose.Hop][]origin.Origin{},
	}
	if len(views) > manyViews {
		r.Findings = slices.DeleteFunc(r.Findings, func(f checks.Finding) bool { return f.Status == checks.OutOfScope && f.Viewpoint != "" })
	}
	for _, v := range views {
		v.addOrigins(r)
		r.Activities, r.Dropped = append(r.Activities, v.Activities...), append(r.Dropped, v.Dropped...)
		for _, c := range v.Checks {
			if !slices.Contains(r.Checks, c) {
				r.Checks = append(r.Checks, c)
			}
		}
	}
	r.Checks, r.Findings = append(r.Checks, visits.Checks...), append(r.Findings, visits.Findings...)
	for _, v := range views { // the latest measurements began then
		if at := v.Snapshot.At.Add(-v.Ahead); at.After(j.Started) {
			j.Started = at
		}
	}
	return j.Conclude(r)
}

// addOrigins gives the combined findings what the view traced them to, unless an earlier view did.
func (v View) addOrigins(r Result) {
	for root, origins := range v.Origins {
		for _, f := range r.Findings {
			t, hop := f.Target, diagnose.Hop{Check: f.Check, Target: f.Target}
			if t.Of == v.Node {
				t.Of = ""
			}
			if f.Check == root.Check && t.Is(root.Target) && len(r.Origins[hop]) == 0 {
				r.Origins[hop] = origins
			}
		}
	}
}

// ranked puts first the view that describes the cluster best. It wins ties, and gives the report its header and vitals.
func ranked(views []View) []View {
	views = slices.Clone(views)
	if len(views) > 1 { // a workstation without a kubeconfig has only unknowns to add
		views = slices.DeleteFunc(views, func(v View) bool {
			_, gap := cluster.HowReached.One(v.Snapshot)
			return v.Node == "" && gap != nil && !slices.ContainsFunc(v.Findings, func(f checks.Finding) bool { return f.Status.Bad() })
		})
	}
	slices.SortFunc(views, func(a, b View) int {
		return cmp.Or(
			order.TrueFirst(a.sawCluster(), b.sawCluster()),
			order.TrueFirst(a.Node == "", b.Node == ""),
			a.unknowns()-b.unknowns(),
			cmp.Compare(a.Node, b.Node),
		)
	})
	return views
}

// Snapshots returns those of a combined result by viewpoint, or else nil.
func (r Result) Snapshots() map[string]*collectors.Snapshot {
	if r.Views == nil {
		return nil
	}
	out := map[string]*collectors.Snapshot{}
	for _, v := range r.Views {
		out[v.Node] = v.Snapshot
	}
	return out
}

// measured reports whether the view has reached a component, so that it knows what does not apply to it.
func (v View) measured(c collectors.Component) bool {
	of := slices.DeleteFunc(slices.Clone(v.Findings), func(f checks.Finding) bool { return f.Target.Component != c || f.Observation.Logged })
	return slices.ContainsFunc(of, func(f checks.Finding) bool { return f.Status == checks.OK }) &&
		!slices.ContainsFunc(of, func(f checks.Finding) bool { return f.Status == checks.Unknown })
}

// decided reports whether the view has a verdict of a check.
func (v View) decided(id checks.ID) bool {
	return slices.ContainsFunc(v.Findings, func(f checks.Finding) bool { return f.Check == id && f.Gap == nil })
}
