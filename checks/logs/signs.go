package logs

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// slowEtcd lists the conditions that one slow member logs in turn: a stall is a slow fsync, a slow read or a slow
// trace, depending on what was in flight. They are weighed together in files. A live run has measurements instead.
var slowEtcd = []condition.Kind{condition.WALFsyncSlow, condition.BackendCommitSlow, condition.EtcdSlow, condition.StorageSlow}

const (
	// lingering is the delay from which a line shows that etcd is still slow. Healthy members log shorter ones.
	lingering = 500 * time.Millisecond
	// sameStall is how far apart the lines about one stall may be.
	sameStall = 2 * time.Second
)

func showsSlowEtcd(h logs.Hit) bool {
	e := interpret.Lookup(h.Entry)
	return e != nil && e.Trouble() && slices.Contains(slowEtcd, e.Condition) && !h.Large() && !h.Fatal
}

// otherSigns returns the bursts of the other hits in a file that show the same condition, oldest first.
func (r reading) otherSigns(counts func(logs.Hit, logs.Burst) bool) (signs []logs.Span) {
	if r.log.Node != "" || !showsSlowEtcd(r.hit) {
		return nil
	}
	for _, h := range r.log.Hits {
		if itself := h.Entry == r.hit.Entry && h.Line == r.hit.Line; itself || h.Host != r.hit.Host || h.Container != r.hit.Container || !showsSlowEtcd(h) {
			continue
		}
		for _, b := range h.Bursts {
			if counts(h, b) {
				signs = append(signs, b.Span)
			}
		}
	}
	slices.SortFunc(signs, func(a, b logs.Span) int { return a.First.Compare(b.First) })
	return signs
}

// isSevere reports whether a burst has a delay beyond its entry's threshold.
func isSevere(h logs.Hit, _ logs.Burst) bool { return !h.Mild() }

// otherStalls counts the stalls around an episode that only other messages report. One stall is often logged in several ways.
func (r reading) otherStalls(s logs.Span) (n int) {
	var counted time.Time // the end of the last one
	for _, x := range r.otherSigns(isSevere) {
		near := func(to logs.Span, by time.Duration) bool {
			return x.First.Sub(to.Last) <= by && to.First.Sub(x.Last) <= by
		}
		own := slices.ContainsFunc(r.hit.Bursts, func(b logs.Burst) bool { return near(b.Span, sameStall) })
		if near(s, logs.EpisodeGap) && !own && x.First.Sub(counted) > sameStall {
			n, counted = n+1, x.Last
		}
	}
	return n
}

// quotedWithOtherSigns reports whether a lasting delay is one of a few chosen lines, of which another shows a severe one.
func (r reading) quotedWithOtherSigns() bool {
	return r.log.Quoted && r.hit.Worst >= lingering && r.silence() <= logs.EpisodeGap && len(r.otherSigns(isSevere)) > 0
}

// prolong extends the last episode for as long as other signs of its condition follow without a long pause.
func (r reading) prolong(x timeline.History) timeline.History {
	if len(x.Episodes) == 0 || r.log.Node != "" || !showsSlowEtcd(r.hit) {
		return x
	}
	signs := r.otherSigns(func(h logs.Hit, b logs.Burst) bool { return !h.Mild() || b.Worst >= lingering })
	for _, t := range r.log.Traces {
		if t.Etcd && r.log.Role == cluster.RoleEtcd && !t.Last.IsZero() && t.Total >= time.Duration(t.Count)*lingering {
			signs = append(signs, logs.Span{First: t.Last, Last: t.Last})
		}
	}
	last := &x.Episodes[len(x.Episodes)-1]
	for _, s := range signs {
		if s.Last.Sub(last.Last) > sameStall && s.First.Sub(last.Last) <= logs.EpisodeGap && !s.Last.After(x.Until) {
			last.Last, x.Paused = s.Last, x.Paused && x.Until.Sub(s.Last) > stallOver
		}
	}
	return x
}
