package load

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/model/sample"
)

// Many healthy clusters update some resource about once a second, all day. The metrics cannot tell that from two
// controllers that fight over one object, so the resource must be watched. Its rate since the API server started predicts
// this at the first sample. The watch can therefore run inside the window, instead of prolonging the run.

const (
	maxSteady      = 4   // resources
	maxSteadyNodes = 100 // a larger cluster gets no watch that its window may not call for
	// steadyUpdates is half of the lowest rate that is suspicious, and busyUpdates is no longer a trickle. Both are per second.
	steadyUpdates, busyUpdates = 0.15, 10
	// bootstrap is how long the writes of a starting control plane dominate its counters.
	bootstrap = 2 * time.Minute
)

// sinceStart is each API server's mean traffic since it started. It shares the first scrape of counters.
var sinceStart = &collectors.Fact[interval]{
	ID:      "load.since-start",
	Needs:   counters.Needs,
	Targets: counters.Targets,
	Ask: func(snap *collectors.Snapshot, t collectors.Target) []collectors.Request {
		return slices.DeleteFunc(counters.Ask(snap, t), func(r collectors.Request) bool { return r.Sample != collectors.First })
	},
	Read: func(rs []collectors.Answered) (interval, error) {
		if len(rs) == 0 || rs[0].Metrics == nil {
			return interval{}, nil
		}
		return meanTraffic(rs[0].Metrics, cmp.Or(rs[0].Date, rs[0].At)), nil
	},
}

func meanTraffic(set *metrics.Set, now time.Time) interval {
	started, known := set.Sum(metrics.StartTime)
	in := interval{length: now.Sub(time.Unix(int64(started), 0)), resources: map[string]*Traffic{}}
	if !known || in.length < bootstrap {
		return interval{}
	}
	for _, x := range set.Series(requestsTotal) {
		in.row(x).addRequests(x, x.Value/in.length.Seconds())
	}
	for _, x := range set.Series(set.First(objectCounts, oldCounts), metrics.Eq("resource", "nodes")) {
		in.row(x).Objects = x.Value
	}
	return in
}

// steadyResources returns those that get a trickle of updates, by name.
func steadyResources(servers []interval) (names []string) {
	updates := map[string]float64{}
	for _, in := range servers {
		if in.of("nodes").Objects > maxSteadyNodes {
			return nil
		}
		for name, t := range in.resources {
			updates[name] += t.Updates
		}
	}
	for _, name := range slices.Sorted(maps.Keys(updates)) {
		isTrickle := updates[name] >= steadyUpdates && updates[name] < busyUpdates
		if isTrickle && !slices.Contains(routine, name) && name != "secrets" {
			names = append(names, name)
		}
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(updates[b], updates[a]) })
	return names[:min(len(names), maxSteady)]
}

// SteadyURL, followed by the names of resources with commas between them, requests their [Watched] as JSON.
const SteadyURL = "config:/steady-writes/"

// Watched holds the watches that ran at the end of a window.
type Watched struct {
	WindowSeconds float64                    `json:"windowSeconds"`
	Resources     map[string]WatchedResource `json:"resources"`
}

// A WatchedResource is the changes of one resource, and the path of its API version.
type WatchedResource struct {
	Path    string         `json:"path"`
	Changes sample.Changes `json:"changes"`
}

// SteadyWrites is the watches of the resources that are always being updated. The source answers it with [WatchSteady].
var SteadyWrites = &collectors.Fact[Watched]{
	ID:    "load.steady-writes",
	Doc:   "the changes, at the end of the window, of resources that get a steady trickle of updates",
	Needs: []collectors.Any{sinceStart},
	Targets: func(snap *collectors.Snapshot) ([]collectors.Target, error) {
		answers, _ := sinceStart.Answers(snap) // without them there is nothing to predict
		var servers []interval
		for _, a := range answers {
			servers = append(servers, a.Value)
		}
		names := steadyResources(servers)
		if len(names) == 0 {
			return nil, collectors.Gapf(collectors.OutOfScope, "no resource gets a steady trickle of updates")
		}
		return []collectors.Target{{Component: collectors.APIServer, Name: strings.Join(names, ",")}}, nil
	},
	Ask: func(_ *collectors.Snapshot, t collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: SteadyURL + t.Name}}
	},
	Read: func(rs []collectors.Answered) (w Watched, err error) {
		err = json.Unmarshal(rs[0].Body, &w)
		return w, err
	},
}

// WatchSteady watches resources for the span. It leaves out those whose watch failed or was cut short.
func WatchSteady(ctx context.Context, names []string, o Options) map[string]WatchedResource {
	v := &investigation{Options: o, Survey: &Survey{}}
	for _, name := range names {
		v.Resources = append(v.Resources, &Resource{Name: name})
	}
	inParallel(v.Resources, func(r *Resource) { v.watch(ctx, r) })
	out := map[string]WatchedResource{}
	for _, r := range v.Resources {
		if c := r.Changes; c != nil && !c.Truncated && c.Seconds >= 0.8*o.Span.Seconds() {
			out[r.Name] = WatchedResource{r.path, *c}
		}
	}
	return out
}

// FromSteady is [Investigate] without the wait. It returns nil unless [SteadyWrites] shows that every suspicious resource
// gets only a trickle of updates. The survey names no users, so it can clear a cluster but should not blame a client.
func FromSteady(ctx context.Context, snap *collectors.Snapshot, o Options) *Survey {
	watched, gap := SteadyWrites.One(snap)
	if gap != nil || watched.WindowSeconds != snap.Window.Seconds() { // the window has grown since the watches
		return nil
	}
	v := &investigation{Options: o}
	v.Survey, v.servers = fromMetrics(snap)
	trickles, ok := v.adopt(watched)
	if !ok {
		return nil
	}
	inParallel(trickles, func(r *Resource) {
		v.diff(ctx, r)
		v.measure(ctx, r)
	})
	v.Database = project(snap, v.Survey)
	return v.Survey
}

// adopt gives each suspicious resource its watch, and returns them. It reports false if one needs more sampling.
func (s *Survey) adopt(watched Watched) (trickles []*Resource, ok bool) {
	s.Sampled, s.Rescraped = true, true
	for _, r := range s.Resources {
		r.During = r.Before // the watches were part of the window
		if !r.Suspicion.Any() {
			continue
		}
		w, wasWatched := watched.Resources[r.Name]
		r.Changes, r.path = &w.Changes, w.Path
		onlyUpdates := r.Suspicion == Suspicion{Writes: r.Suspicion.Writes, Edits: r.Suspicion.Edits}
		if !wasWatched || !onlyUpdates || !r.isTrickle() {
			return nil, false
		}
		trickles = append(trickles, r)
	}
	return trickles, true
}
