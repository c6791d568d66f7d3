package lookback

import (
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/collectors/topology"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/model/chrono"
)

const (
	// joining is how long a new node may take to become Ready.
	joining = 5 * time.Minute
	// A probe Event gives its first and last time only. Over a longer period, its count is of several episodes.
	oneOutage = 5 * time.Minute
)

// Observe adds what objects show of the time since a given one: exits, failed probes, lease
// transitions and nodes that recovered. It uses the facts that the run's checks have collected.
func (s *State) Observe(snap *collectors.Snapshot, since time.Time) *State {
	s = s.clone()
	note := func(t collectors.Target, k Key, g Growth) {
		if g.From.IsZero() || g.To.Before(g.From) || !g.To.After(since) {
			return
		}
		g.From, g.To = g.From.UTC(), g.To.UTC()
		x := s.series(t, k)
		if i := slices.IndexFunc(x.Episodes, func(old Growth) bool { return old.overlaps(g, 0) }); i >= 0 {
			old := &x.Episodes[i]
			old.To, old.Count = chrono.Later(old.To, g.To), max(old.Count, g.Count)
			return
		}
		s.extend(t, k, g, false)
	}
	instances, _ := cluster.Instances.One(snap)
	probes, _ := topology.Probes.One(snap)
	for _, i := range instances {
		if r := timeline.RestartsOf(i, snap.At); r.Count > 0 {
			note(i.Process(), exits.Key(string(i.Role)), Growth{From: r.Exited, To: r.Started, Count: 1, Expected: r.Orderly})
		}
		for _, e := range probes {
			if e.Pod != i.Pod || strings.HasPrefix(e.Message, "Startup") {
				continue
			}
			g := Growth{From: e.First, To: e.Last, Count: float64(e.Count), Expected: nearStart(e.Last, e.Last, i.Started)}
			if e.Last.Sub(e.First) > oneOutage {
				g.From, g.Count = e.Last, 1
			}
			note(i.Process(), failedProbes.Key(string(i.Role)), g)
		}
	}
	held, _ := leases.Leases.One(snap)
	for _, l := range held.Leases {
		if l.Core() && l.Transitions > 0 {
			note(l.Target(), leaseChanges.Key(l.Name), Growth{From: l.Acquired, To: l.Acquired, Count: 1})
		}
	}
	health, _ := nodes.Conditions.One(snap)
	for _, n := range health.Changed {
		if !n.Undated && !n.Cordoned && n.Since.Sub(n.Created) >= joining {
			note(collectors.Target{Component: collectors.Nodes, Name: n.Name}, nodeRecoveries.Key(""), Growth{From: n.Since, To: n.Since, Count: 1})
		}
	}
	return s.tidy()
}
