package budget

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/collectors/metrics"
)

const (
	// clearlySlower is the ratio from which two members differ by more than the noise of a short sample (heuristic).
	clearlySlower = 2
	// harmlessDelay is the WAL fsync latency that etcd's FAQ allows, in seconds.
	harmlessDelay = 0.01
	// slowLeaderDelay is etcd's default heartbeat interval, in seconds.
	slowLeaderDelay = 0.1
)

// LeaderDelay estimates the seconds that a member would add to a write as the leader: its WAL fsync, its RTT to a majority, and
// the mean RTT of the members that forward requests to it. What was not measured counts as the worst that was.
func (e Etcd) LeaderDelay(name string) float64 {
	var own, worstFsync, worstRTT, sum float64
	for _, l := range e.Links {
		worstRTT = max(worstRTT, l.RTT)
	}
	var rtts []float64
	for _, m := range e.Members {
		worstFsync = max(worstFsync, latestMean(m.Fsync))
		if m.Name == name {
			own = latestMean(m.Fsync)
			continue
		}
		rtt := cmp.Or(e.Link(name, m.Name).RTT, worstRTT)
		rtts, sum = append(rtts, rtt), sum+rtt
	}
	delay := cmp.Or(own, worstFsync)
	if len(rtts) > 0 {
		slices.Sort(rtts)
		delay += rtts[(len(rtts)-1)/2] + sum/float64(len(rtts))
	}
	return delay
}

// NextLeader returns the candidate with the least [Etcd.LeaderDelay], the first among equals, or "" if there is none. It returns
// the preferred one instead, unless that is clearly slower.
func (e Etcd) NextLeader(candidates []string, preferred string) string {
	if len(candidates) == 0 {
		return ""
	}
	best := slices.MinFunc(candidates, func(a, b string) int { return cmp.Compare(e.LeaderDelay(a), e.LeaderDelay(b)) })
	if slices.Contains(candidates, preferred) && e.LeaderDelay(preferred) <= clearlySlower*e.LeaderDelay(best)+harmlessDelay {
		return preferred
	}
	return best
}

// LeadsSlowly reports whether a member was measured to be a slow leader, and another would be clearly faster.
// The members that are leaving the leadership do not count as such.
func (e Etcd) LeadsSlowly(name string, leaving ...string) bool {
	m, delay := e.Member(name), e.LeaderDelay(name)
	isFaster := func(other Member) bool {
		return !slices.Contains(leaving, other.Name) && clearlySlower*e.LeaderDelay(other.Name) < delay
	}
	return m != nil && latestMean(m.Fsync) > 0 && delay >= slowLeaderDelay && slices.ContainsFunc(e.Members, isFaster)
}

// Relieves reports whether a member would lead faster than the leader, and is slow at most through its link to that one.
// Such a link does not tell two followers apart: if it loses packets, each sample of its RTT is different.
func (e Etcd) Relieves(name, leader string) bool {
	others := e
	others.Members = slices.DeleteFunc(slices.Clone(e.Members), func(m Member) bool { return m.Name == leader })
	return e.LeaderDelay(name) < e.LeaderDelay(leader) && others.LeaderDelay(name) < slowLeaderDelay
}

// latestMean is that of the window or, if nothing was written in it, that since the member started.
func latestMean(l metrics.Latency) float64 {
	return cmp.Or(l.Window.Mean(), l.Lifetime.Mean())
}
