package load

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// Request counters and APF dumps are per process, and a load balancer keeps a
// connection on one. Further connections reach the others, which differ in their start time.
const (
	maxConnections = 16
	// After this many connections without a new process, a balancer that picks one
	// of two at random has been misjudged in under 2% of runs.
	quietConnections = 6
)

// A search is what the connections opened so far have reached.
type search struct {
	opened, quiet int
	starts        []float64           // of each process
	routes        []collectors.Target // a connection to each
}

// BalancerFacts lists the facts that find the API servers behind a load balancer.
// They cost a scrape per connection, so only ktriage load collects them.
func BalancerFacts() []collectors.Any { return []collectors.Any{searched, balanced} }

// searched is a chain of facts, so that the connections are opened one at a time.
var searched = func() (last *collectors.Fact[search]) {
	for n := 1; n <= maxConnections; n++ {
		last = connection(n, last)
	}
	return last
}()

func connection(n int, previous *collectors.Fact[search]) *collectors.Fact[search] {
	route := collectors.Target{Component: collectors.APIServer, Name: fmt.Sprintf("connection-%d", n), Addr: fmt.Sprintf("kube://%d", n)}
	needs := []collectors.Any{apiserver.Instances, apiserver.Ways}
	if previous != nil {
		needs = append(needs, previous)
	}
	soFar := func(s *collectors.Snapshot) (x search) {
		if previous != nil {
			x, _ = previous.One(s)
		}
		return x
	}
	return &collectors.Fact[search]{
		ID: fmt.Sprintf("load.connection-%d", n), Doc: "which API server a further connection to the kubeconfig's address reaches",
		Needs: needs, Targets: collectors.Single(apiserver.Front), Partial: true,
		Ask: func(s *collectors.Snapshot, _ collectors.Target) []collectors.Request {
			if x := soFar(s); x.opened < n-1 || !x.goesOn(s) {
				return nil
			}
			return []collectors.Request{{Verb: collectors.Scrape, URL: route.Addr + "/metrics", Want: []metrics.Select{{Name: metrics.StartTime}}}}
		},
		Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[search] {
			return collectors.Folder[search]{Done: func(rs []collectors.Answered) (search, error) {
				if len(rs) == 0 || rs[0].Gap != nil {
					return soFar(s), nil
				}
				if start, ok := rs[0].Metrics.Sum(metrics.StartTime); ok {
					return soFar(s).with(route, start), nil
				}
				return soFar(s), nil
			}}
		},
	}
}

func (x search) with(route collectors.Target, start float64) search {
	x.opened, x.quiet = x.opened+1, x.quiet+1
	if !slices.Contains(x.starts, start) {
		x.starts, x.routes, x.quiet = append(slices.Clip(x.starts), start), append(slices.Clip(x.routes), route), 0
	}
	return x
}

// goesOn reports whether another connection could reach a process that has no route yet.
func (x search) goesOn(s *collectors.Snapshot) bool {
	listed, certain := listedServers(s)
	if !certain {
		return x.quiet < quietConnections
	}
	ways, _ := apiserver.Ways.One(s)
	return len(ways) < listed && len(x.starts) < listed
}

// listedServers returns how many API servers the cluster lists. A single endpoint
// without a pod may be a load balancer that all of them advertise.
func listedServers(s *collectors.Snapshot) (n int, certain bool) {
	fleet, _ := apiserver.Instances.One(s)
	n = len(fleet.Known)
	return n, n > 1 || n == 1 && fleet.Known[0].Pod.Pod != ""
}

var balanced = collectors.WindowFact("load.balanced", "the counters of each API server behind a load balancer", []collectors.Any{searched, apiserver.Instances},
	func(s *collectors.Snapshot) ([]collectors.Target, error) {
		x, _ := searched.One(s)
		if listed, _ := listedServers(s); len(x.routes) < 2 && listed < 2 {
			return nil, nil // the first connection reaches the only one
		}
		return slices.Clone(x.routes), nil // targets get sorted
	},
	func(_ *collectors.Snapshot, t collectors.Target) []collectors.Request {
		return collectors.Scrapes(t.Addr+"/metrics", nil, families()...)
	}, readCounters)

// withBalanced adds the processes that only further connections reached. They replace
// the kubeconfig's address if its two samples came from different processes.
func withBalanced(s *collectors.Snapshot, all []collectors.Answer[scrapes]) []collectors.Answer[scrapes] {
	if !s.Has(balanced) {
		return all
	}
	more, _ := balanced.Answers(s)
	if slices.ContainsFunc(more, func(a collectors.Answer[scrapes]) bool { return a.Gap == nil }) {
		all = slices.DeleteFunc(all, func(a collectors.Answer[scrapes]) bool { return a.Gap != nil && a.Target.Addr == apiserver.Front.Addr })
	}
	x, _ := searched.One(s)
	for _, a := range more {
		start := x.starts[slices.IndexFunc(x.routes, a.Target.Is)]
		read := slices.ContainsFunc(all, func(have collectors.Answer[scrapes]) bool { return have.Gap == nil && have.Value.started(start) })
		if !read {
			all = append(all, a)
		}
	}
	return all
}

func (w scrapes) started(at float64) bool {
	start, ok := w.Last.Sum(metrics.StartTime)
	return ok && start == at
}

// noteUnreached records that there are, or may be, more API servers than were reached.
func (v *Survey) noteUnreached(s *collectors.Snapshot, reached int) {
	const what = "reads and users of other API servers"
	listed, certain := listedServers(s)
	var x search
	if s.Has(searched) {
		x, _ = searched.One(s)
	}
	tried := fmt.Sprintf("%d connections", x.opened+1)
	if x.opened == 0 {
		tried = "one connection"
	}
	switch {
	case reached < listed:
		v.Unread = append(v.Unread, fmt.Sprintf("%d of %d API servers", listed-reached, listed))
		gap := collectors.Gapf(collectors.Unreachable, "only %d of %d API servers were reached, directly or in %s to the kubeconfig's address", reached, listed, tried)
		v.Gaps = append(v.Gaps, Gap{What: what, Gap: gap.With("run ktriage load where the endpoints of the kubernetes Service are reachable")})
	case !certain && (listed == 0 || reached > 1):
		v.Gaps = append(v.Gaps, Gap{What: what, Gap: collectors.Gapf(collectors.OutOfScope,
			"the cluster does not list its API servers; %s reached %d, and a load balancer may hide more", tried, reached)})
	}
}
