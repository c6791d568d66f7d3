package lookback

import (
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
)

// An Undated is the growth of a counter over a longer time than a run looks back.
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

func (s *Signal) describe(count float64, label string) string {
	if s.noun == "" {
		return fmt.Sprintf(s.says, checks.Times(count), label)
	}
	return fmt.Sprintf(s.says, checks.Count(count, s.noun), label)
}
