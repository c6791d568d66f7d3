package load

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/model/sample"
)

// MaxWatches is how many resources are watched.
const MaxWatches = 8

// extraRounds is how often APF is polled again while only it can name a client.
const extraRounds = 2

// MaxRounds is the most spans that an investigation takes: the watches, the APF queues and the extra rounds.
const MaxRounds = 2 + extraRounds

// Options of an investigation.
type Options struct {
	Source   collectors.Source
	Recorder collectors.Recorder // may be nil
	Span     time.Duration       // of the watches, and of each round of polling
	// Everything samples the most written resources, suspicious or not.
	Everything bool
	// Include names resources to watch and list in any case.
	Include []string
}

type investigation struct {
	Options
	*Survey
	servers []collectors.Answer[scrapes]
	watched []string

	mu    sync.Mutex                   // guards Survey.Gaps and polls
	polls map[string][]sample.Requests // by server address
}

// Investigate samples the resources that the snapshot's metrics point at. It does
// not fail: what it could not learn is in the survey's gaps.
func Investigate(ctx context.Context, snap *collectors.Snapshot, o Options) *Survey {
	v := &investigation{Options: o, polls: map[string][]sample.Requests{}}
	v.Survey, v.servers = fromMetrics(snap)
	if len(v.servers) == 0 && !slices.ContainsFunc(v.Gaps, onlyMetricsFail) {
		return v.Survey
	}
	v.Sampled = true
	watched := v.choose()
	for _, r := range watched {
		v.watched = append(v.watched, r.Name)
	}
	var wg sync.WaitGroup
	wg.Go(func() { inParallel(watched, func(r *Resource) { v.watch(ctx, r) }) })
	v.poll(ctx, 0)
	wg.Wait()
	v.rescrape(ctx)
	v.fingerprint(ctx)
	for round := 1; round <= extraRounds && len(v.polls) > 0 && v.lacksUser(); round++ {
		v.poll(ctx, round)
	}
	// These come last, so that their requests are not counted as load.
	inParallel(watched, func(r *Resource) {
		v.diff(ctx, r)
		v.measure(ctx, r)
		v.census(ctx, r)
	})
	v.findWorkloads(ctx)
	v.Database = project(snap, v.Survey)
	slices.SortStableFunc(v.Gaps, func(a, b Gap) int { return cmp.Compare(a.What, b.What) })
	return v.Survey
}

// onlyMetricsFail reports whether other requests may still succeed.
func onlyMetricsFail(g Gap) bool {
	return g.Reason == collectors.Forbidden || g.Reason == collectors.Absent || g.Reason == collectors.Malformed
}

func inParallel[T any](items []T, do func(T)) {
	var wg sync.WaitGroup
	for _, x := range items {
		wg.Go(func() { do(x) })
	}
	wg.Wait()
}

// choose returns the resources to watch.
func (v *investigation) choose() []*Resource {
	named := v.Include
	if len(v.servers) == 0 && len(named) == 0 {
		named = []string{"configmaps", "secrets", "pods", "events", "nodes", Leases, "deployments.apps", "jobs.batch"}
	}
	for _, name := range named {
		if r := v.Resource(name); !slices.Contains(v.Resources, r) {
			v.Resources = append(v.Resources, r)
		}
	}
	priority := func(r *Resource) int {
		switch suspect := r.Suspicion.Writes || r.Suspicion.Stock || r.Suspicion.Edits; {
		case slices.Contains(named, r.Name):
			return 5
		case r.Name == "pods" && r.Before.Writes() > 0: // they tell a rollout from a loop
			return 4
		case suspect && !slices.Contains(routine, r.Name):
			return 3
		case suspect:
			return 2
		case v.Everything && r.Before.Writes() > 0:
			return 1
		}
		return 0
	}
	out := slices.DeleteFunc(slices.Clone(v.Resources), func(r *Resource) bool { return priority(r) == 0 })
	slices.SortStableFunc(out, func(a, b *Resource) int {
		return cmp.Or(priority(b)-priority(a), cmp.Compare(b.Before.Writes(), a.Before.Writes()))
	})
	n := min(len(out), MaxWatches)
	for _, r := range out[n:] {
		v.note("the write rate per object for "+r.Name, r.Name, collectors.Gapf(collectors.OutOfScope, "only %d resources are watched", n).
			With("ktriage load --resource "+r.Name))
	}
	return out[:n]
}

func (v *investigation) note(what, resource string, gap *collectors.Gap) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if gap != nil && !slices.ContainsFunc(v.Gaps, func(g Gap) bool { return g.What == what }) {
		v.Gaps = append(v.Gaps, Gap{what, resource, gap})
	}
}

// Fetch passes the span on to the source. It is not part of a request's key, so any capture replays.
func (v *investigation) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	if r.Verb == sample.Watch || r.Verb == sample.PollRequests || r.Verb == sample.PollQueues {
		r.After = v.Span
	}
	return v.Source.Fetch(ctx, r)
}

// ask makes and records one request.
func (v *investigation) ask(ctx context.Context, r collectors.Request) (collectors.Answered, *collectors.Gap) {
	fact := &collectors.Fact[collectors.Answered]{
		ID:      "load.request",
		Targets: collectors.Single(collectors.Target{}),
		Ask:     func(*collectors.Snapshot, collectors.Target) []collectors.Request { return []collectors.Request{r} },
		Read:    func(rs []collectors.Answered) (collectors.Answered, error) { return rs[0], nil },
	}
	return fact.One(collectors.Collect(ctx, v, time.Time{}, 0, collectors.Options{Recorder: v.Recorder}, fact).Snapshot)
}

// read decodes the JSON reply to a request.
func (v *investigation) read(ctx context.Context, verb collectors.Verb, url string, into any) *collectors.Gap {
	a, gap := v.ask(ctx, collectors.Request{Verb: verb, URL: url})
	if gap != nil {
		return gap
	}
	return collectors.AsGap(json.Unmarshal(a.Body, into), collectors.Malformed)
}

// rescrape measures the traffic since the end of the run's window.
func (v *investigation) rescrape(ctx context.Context) {
	var during interval
	for _, server := range v.servers {
		a, gap := v.ask(ctx, collectors.Request{Verb: collectors.Scrape, URL: server.Target.Addr + "/metrics", Want: families()})
		if gap == nil {
			w := metrics.NewWindow(server.Value.Last, a.Metrics, server.Value.To, a.At)
			if w.OK() {
				during.add(w)
				v.Rescraped = true
				continue
			}
			gap = collectors.Gapf(collectors.NotAsked, "%s", w.Broken)
		}
		v.note("request rates of "+server.Target.String()+" while sampling", "", gap)
	}
	for _, r := range v.Resources {
		r.During = during.of(r.Name)
	}
}

// addresses returns the API servers to poll: those with suspicious traffic of their own, or else all.
func (v *investigation) addresses() []string {
	var all, busy []string
	for _, server := range v.servers {
		all = append(all, server.Target.Addr)
		var own interval
		own.add(server.Value.Window)
		for name, t := range own.resources {
			t.Changes = 0 // every server counts these
			if s := own.suspicion(name); s.Writes || s.Lists || s.Watches || s.Edits || s.Rejections {
				busy = append(busy, server.Target.Addr)
				break
			}
		}
	}
	switch {
	case len(all) == 0:
		return []string{"kube:"}
	case len(busy) == 0 || v.Everything:
		return all
	}
	return busy
}

func (v *investigation) poll(ctx context.Context, round int) {
	addresses := v.addresses()
	inParallel(addresses, func(addr string) {
		var got sample.Requests
		url := fmt.Sprintf("%s%sdump_requests?includeRequestDetails=1#%d", addr, sample.DumpPath, round)
		gap := v.read(ctx, sample.PollRequests, url, &got)
		v.note("users", "", gap)
		v.mu.Lock()
		defer v.mu.Unlock()
		if gap == nil {
			v.polls[addr] = append(v.polls[addr], got)
		} else if round == 0 {
			v.NoUsers = gap
		}
	})
	v.Sightings = nil
	for _, addr := range addresses {
		for _, p := range v.polls[addr] {
			for _, s := range p.Sightings {
				// ktriage starts each of its own watches with one LIST.
				own := s.User == p.Self && s.Requests == 1 && s.Namespace == "" && (s.Verb == "list" || s.Verb == "watch")
				if !own || !slices.Contains(v.watched, s.Resource) {
					v.Sightings = append(v.Sightings, Sighting{s, ratio(float64(s.Rows), float64(p.Dumps*len(v.polls[addr])))})
				}
			}
		}
	}
}

// lacksUser reports whether load goes on that no field manager accounts for, and too few of its requests were seen.
func (v *investigation) lacksUser() bool {
	return slices.ContainsFunc(v.Resources, func(r *Resource) bool {
		few := func(verbs ...string) bool { return v.User(Match(r.Name, verbs...)).Seen < enoughSightings }
		anonymous := r.Changes == nil || r.Rate(r.Changes.Managers[""]) >= 1 || r.Futile() >= 2
		return r.Suspicion.Lists && r.During.Lists >= 1 && few("list") ||
			r.Suspicion.Watches && r.During.WatchGrowth >= 0.5 && v.Watcher(r).User == "" ||
			r.Suspicion.Rejections && r.During.Rejected >= SteadyRejections && v.User(Match(r.Name, WriteVerbs...)).Seen == 0 ||
			r.Suspicion.Writes && !slices.Contains(routine, r.Name) && anonymous && (v.Everything || !r.isTrickle()) &&
				r.During.Writes()+r.During.Conflicts >= 1 && few(WriteVerbs...)
	})
}

// isTrickle reports whether a resource only gets updates that are too few and too small for any check: under half of
// their default thresholds.
func (r *Resource) isTrickle() bool {
	const perObject, perResource, bytesPerSecond = 1, 10, 100 << 10
	if r.Changes == nil || r.Futile() > 0 || r.During.Creates > 0 {
		return false
	}
	isHot := func(o sample.Object) bool { return r.Rate(o.Updates) >= perObject }
	writes := r.During.Writes()
	return writes < perResource && writes*r.Before.writeSize() < bytesPerSecond && !slices.ContainsFunc(r.Changes.Objects, isHot)
}
