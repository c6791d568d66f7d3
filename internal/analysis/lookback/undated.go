package lookback

import (
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/logs"
)

// An Undated is the growth of a counter over a longer time than a run looks back, or growth that only a missing log could judge.
type Undated struct {
	Check   checks.ID         `json:"check"`
	Target  collectors.Target `json:"target"`
	Summary string            `json:"summary"`
}

// SplitUndated removes the approximate episodes that are longer than a limit, and describes those that may have mattered.
func (s *State) SplitUndated(limit time.Duration) (*State, []Undated) {
	var out []Undated
	s = s.clone()
	for i := range s.Series {
		x := &s.Series[i]
		sig, label := x.Key.split()
		x.Episodes = slices.DeleteFunc(x.Episodes, func(g Growth) bool {
			long := g.Approximate && g.To.Sub(g.From) > limit
			listed := slices.ContainsFunc(out, func(u Undated) bool { return u.Check == sig.check && u.Target.Is(x.Instance) })
			if long && !listed && !sig.logged && g.Count >= sig.least {
				out = append(out, Undated{sig.check, x.Instance, sig.describe(g.Count, label) + " in the last " + checks.Span(g.To.Sub(g.From))})
			}
			return long
		})
	}
	return s.tidy(), out
}

// Unlogged describes the last storm since a time of each signal that only a log can judge, if no log covers it.
func (s *State) Unlogged(t logs.Tally, since time.Time) (out []Undated) {
	for _, x := range s.clone().Series {
		sig, label := x.Key.split()
		for _, g := range slices.Backward(x.Episodes) {
			covered := slices.ContainsFunc(t.Logs, func(l logs.Log) bool {
				writer, _ := l.Writer(string(cluster.RoleEtcd))
				return wrote(writer, x.Instance) && g.overlaps(Growth{From: l.First, To: l.Last}, skew)
			})
			if !sig.awaitsLog(g) || !g.To.After(since) || covered {
				continue
			}
			when := " within " + checks.Span(g.To.Sub(g.From))
			if ago := s.At().Sub(g.To); ago > exact {
				when += ", " + checks.Span(ago) + " ago"
			}
			out = append(out, Undated{sig.check, x.Instance, sig.describe(g.Count, label) + when + "; no log of that time shows the delays"})
			break
		}
	}
	return out
}

// awaitsLog reports whether an episode is large enough to be a problem, once a log confirms it.
func (s *Signal) awaitsLog(g Growth) bool {
	return s.logged && !g.Logged && !g.Expected && g.Count >= logs.StormLines
}

func (s *Signal) describe(count float64, label string) string {
	if s.noun == "" {
		return fmt.Sprintf(s.says, checks.Times(count), label)
	}
	return fmt.Sprintf(s.says, checks.Count(count, s.noun), label)
}
