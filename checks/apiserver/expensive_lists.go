package apiserver

import (
	"cmp"
	_ "embed"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
)

//go:embed expensive_lists.md
var expensiveListsDoc string

// ExpensiveLists looks for lists that read much from etcd and return little of it.
var ExpensiveLists = &checks.Check{
	ID:        "apiserver-expensive-lists",
	Component: collectors.APIServer,
	Title:     "LIST requests do not read far more from etcd than they return",
	Doc:       expensiveListsDoc,
	Observes:  condition.ExpensiveLists,
	Needs:     []collectors.Any{apiserver.ListMetrics, apiserver.Latency, apiserver.ListBytes, apiserver.Requests},
	Remedies: []checks.Remedy{
		{
			Title: "show the LIST requests in flight and their users",
			Command: "kubectl get --raw '/debug/api_priority_and_fairness/dump_requests?includeRequestDetails=1' | " +
				"grep -i list",
			Risk: checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{listsRatioAt, listsRateAt},
	Run:        expensiveLists,
}

const (
	// No public source: the check ends at warning.
	listsRatio  = 10.0
	listsRate   = 1e5 / 60 // objects a second
	listsSource = "heuristic"
)

var (
	listsRatioAt = checks.NewThreshold("ratio", checks.InNumber, listsRatio, "objects read per object returned", listsSource)
	listsRateAt  = checks.NewThreshold("rate", checks.InRate, listsRate, "objects read", listsSource)
)

func expensiveLists(p *checks.Pass) {
	for t, l := range checks.Each(p, apiserver.ListMetrics) {
		if read := ever(l); l.Elapsed == 0 && read < p.At(listsRateAt) {
			p.OK(t, "lists read %.0f objects from etcd since it started", read)
			continue
		}
		if l.Elapsed == 0 {
			p.Unknown(t, collectors.Gapf(collectors.NotAsked, "current LIST cost unknown: %s", l.Broken))
			continue
		}
		var fetched float64
		var worst apiserver.Listing
		var name string
		own := ownLists(p, t)
		for _, r := range slices.Sorted(maps.Keys(l.By)) {
			fetched += l.By[r].Fetched.Window
			x := ofOthers(l.By[r], own[r].Count)
			if wasted(x) > wasted(worst) {
				worst, name = x, r
			}
		}
		in := "in " + checks.Span(l.Elapsed)
		rate := worst.Fetched.Window / l.Elapsed.Seconds()
		if rate > p.At(listsRateAt) && worst.Fetched.Window > p.At(listsRatioAt)*max(1, worst.Returned.Window) {
			worst = l.By[name] // as the server counted
			rate = worst.Fetched.Window / l.Elapsed.Seconds()
			p.Warn(t, "%s of %s read %.0f objects from etcd %s and returned %.0f", checks.Count(worst.Lists.Window, "list"), name, worst.Fetched.Window, in, worst.Returned.Window).
				SawAmount(apiserver.ListMetrics, "read",
					rateAs("%.0f/s", rate), checks.RateOf(p.At(listsRateAt)).As("%.0f/s, and %.0f times what is returned", p.At(listsRateAt), p.At(listsRatioAt)), listsSource).
				Number("fetched", worst.Fetched.Window).Number("returned", worst.Returned.Window).With(condition.Resource, name)
			continue
		}
		if !reportSlowLists(p, t, own) {
			p.OK(t, "lists read %.0f objects from etcd %s", fetched, in).Number("fetched", fetched)
		}
	}
}

// slowList is the mean time, in seconds, from which a person at kubectl notices a list (heuristic).
const slowList = 1.0

// reportSlowLists names the resource whose lists took the most time, if they are slow. That is advice, because the SLO allows 30s.
func reportSlowLists(p *checks.Pass, t collectors.Target, own map[string]metrics.Amount) bool {
	latency, _ := checks.Of(p, apiserver.Latency, t) // apiserver-read-latency-slo reports the gap
	var op apiserver.Operation
	var slowest metrics.Histogram
	var served float64 // including ktriage's own lists
	for _, lists := range []map[apiserver.Operation]metrics.Latency{latency.Many.By, latency.CustomLists.By} {
		for o, l := range lists {
			others := metrics.Amount{Count: l.Window.Count, Seconds: l.Window.Sum}.Sub(own[o.GroupResource()])
			h := metrics.Histogram{Count: others.Count, Sum: others.Seconds}
			isSlow := h.Count >= 1 && h.Mean() >= slowList
			if isSlow && cmp.Or(cmp.Compare(h.Sum, slowest.Sum), cmp.Compare(op.String(), o.String())) > 0 {
				op, slowest, served = o, h, l.Window.Count
			}
		}
	}
	if slowest.Count == 0 {
		return false
	}
	resource := op.GroupResource()
	v := p.Info(t, "a LIST of %s takes %s on average", resource, checks.Seconds(slowest.Mean())).Flag(condition.Notable).
		SawAmount(apiserver.Latency, "mean latency", checks.SecondsOf(slowest.Mean()), checks.SecondsOf(slowList), listsSource)
	sizes, _ := checks.Of(p, apiserver.ListBytes, t) // older captures have none
	if each := sizes[op].Window / served; each >= 1<<20 {
		v.WithCause("%s, and returns %s", v.Cause, checks.Bytes(int64(each)))
	}
	v.Note(checks.NoteReason, "to see what those objects are and who lists them, run ktriage load --resource %s", resource)
	return true
}

// ownLists returns the LISTs that may have been ktriage's, by resource. A single one is enough for a finding, so those in doubt count too.
func ownLists(p *checks.Pass, t collectors.Target) map[string]metrics.Amount {
	own := map[string]metrics.Amount{}
	traffic, _ := checks.Of(p, apiserver.Requests, t) // without it, all lists count as those of other clients
	for _, r := range traffic.Rows {
		if r.Verb == "LIST" {
			own[r.GroupResource()] = own[r.GroupResource()].Add(r.Own.AtMost)
		}
	}
	return own
}

// ofOthers leaves out the share of the run's own LISTs. Those of Events by a field selector read them all.
func ofOthers(l apiserver.Listing, own float64) apiserver.Listing {
	if others := l.Lists.Window - own; others < l.Lists.Window {
		share := max(0, others) / max(1, l.Lists.Window)
		l.Lists.Window, l.Fetched.Window, l.Returned.Window = max(0, others), share*l.Fetched.Window, share*l.Returned.Window
	}
	return l
}

// wasted is what was read and not returned.
func wasted(l apiserver.Listing) float64 { return max(0, l.Fetched.Window-l.Returned.Window) }

// ever is what all lists read since the process started.
func ever(l apiserver.Listings) (n float64) {
	for _, x := range l.By {
		n += x.Fetched.Lifetime
	}
	return n
}
