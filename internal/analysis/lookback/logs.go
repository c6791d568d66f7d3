package lookback

import (
	"math"
	"slices"
	"time"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/model/chrono"
)

const (
	// skew is how far a node's clock may differ from ktriage's.
	skew = 5 * time.Second
	// Fewer lines of an effect can have any cause.
	fewLines = 3
)

// Concerns reports whether the log of an instance could date or explain what happened since a time.
func (s *State) Concerns(i cluster.Instance, since time.Time) bool {
	return s != nil && slices.ContainsFunc(s.Series, func(x Series) bool {
		sig := x.Key.Signal()
		if sig == nil {
			return false
		}
		own := wrote(i.Process(), x.Instance) && len(sig.lines)+len(sig.effects)+len(sig.ambiguous) > 0
		return slices.ContainsFunc(x.Episodes, func(g Growth) bool {
			// Trouble anywhere in the control plane can begin in etcd.
			return g.To.After(since) && (own && (g.Count >= sig.least || sig.longest > 0) || sig.matters(g) && (i.Role == cluster.RoleEtcd || wrote(i.Process(), x.Instance)))
		})
	})
}

func wrote(writer, instance collectors.Target) bool {
	return writer.Component == instance.Component && (instance.Name == "" || writer.Name == instance.Name)
}

// Date replaces the times of episodes with those of the log lines that report them or their effects. The logs go back by limit.
func (s *State) Date(t logs.Tally, limit time.Duration) *State {
	s = s.clone()
	for i := range s.Series {
		x := &s.Series[i]
		sig, _ := x.Key.split()
		x.dateByLines(x.bursts(t, sig.lines, func(b logs.Burst, mild bool) bool { return !mild || b.IsStorm() }))
		x.dateByEffects(x.bursts(t, sig.effects, func(b logs.Burst, _ bool) bool { return b.Count >= fewLines }), limit)
		longEnough := func(b logs.Burst, _ bool) bool { return b.Count >= fewLines && b.Worst.Seconds() >= sig.Above }
		x.dateByEffects(x.soleBursts(x.bursts(t, sig.ambiguous, longEnough), t), limit)
	}
	return s.tidy()
}

// bursts returns the periods in which the series' instance logged one of the conditions. Their counts are lines.
func (x Series) bursts(t logs.Tally, kinds []c.Kind, keep func(b logs.Burst, mild bool) bool) []Growth {
	sig, label := x.Key.split()
	var out []Growth
	for _, l := range t.Logs {
		for _, h := range l.Hits {
			writer, _ := l.Writer(h.Emitter)
			if !wrote(writer, x.Instance) || sig.key == c.Webhook && h.Entities["webhook"] != "" && h.Entities["webhook"] != label {
				continue
			}
			r, ok := h.Result()
			if !ok || !r.Entry.Trouble() {
				continue
			}
			if kind, _ := r.Condition(); slices.Contains(kinds, kind) {
				for _, b := range h.Bursts {
					if keep(b, h.Mild()) {
						out = append(out, Growth{From: b.First.UTC(), To: b.Last.UTC(), Count: float64(b.Count), Longest: b.Worst.Seconds(), Logged: true})
					}
				}
			}
		}
	}
	return join(out, sig.pause(), math.Max)
}

// soleBursts returns the bursts that are the only time at which an episode can have happened: the log goes back to the
// episode's start, and has no other. Nothing says how a count is divided among several.
func (x Series) soleBursts(bursts []Growth, t logs.Tally) (out []Growth) {
	for _, g := range x.Episodes {
		within := slices.DeleteFunc(slices.Clone(bursts), func(b Growth) bool { return !g.overlaps(b, 0) })
		covered := slices.ContainsFunc(t.Logs, func(l logs.Log) bool {
			writer, _ := l.Writer(string(cluster.RoleEtcd))
			return wrote(writer, x.Instance) && !l.First.IsZero() && l.First.Sub(g.From) <= startup
		})
		if g.Approximate && covered && len(within) == 1 && !slices.Contains(out, within[0]) {
			out = append(out, within[0])
		}
	}
	return out
}

func (x *Series) dateByLines(bursts []Growth) {
	sig, _ := x.Key.split()
	var dated []Growth
	for _, b := range bursts {
		counted := 0.0
		for _, g := range x.Episodes {
			if g.overlaps(b, skew) {
				counted += g.Count
			}
		}
		if sig.shared { // an election logs several lines, and takes a few seconds
			b.Count = 1 + math.Floor(b.To.Sub(b.From).Seconds()/10)
		}
		if b.Count = min(b.Count, counted); b.Count > 0 {
			dated = append(dated, b)
		}
	}
	x.Episodes = slices.DeleteFunc(x.Episodes, func(g Growth) bool {
		return slices.ContainsFunc(dated, func(b Growth) bool { return g.overlaps(b, skew) })
	})
	x.Episodes = append(x.Episodes, dated...)
}

// dateByEffects divides the count of an approximate episode among the bursts within it. Of one that began
// before the logs did, only as many occurrences as the lines imply are dated.
func (x *Series) dateByEffects(bursts []Growth, limit time.Duration) {
	sig, _ := x.Key.split()
	var out []Growth
	for _, g := range x.Episodes {
		within := slices.DeleteFunc(slices.Clone(bursts), func(b Growth) bool { return !g.overlaps(b, 0) })
		length := g.To.Sub(g.From)
		if !g.Approximate || length > limit && !sig.implied || len(within) == 0 {
			out = append(out, g)
			continue
		}
		lines := 0.0
		for _, b := range within {
			lines += b.Count
		}
		if length > limit {
			g.Count, g.Usual = min(g.Count, lines), 0
		}
		for _, b := range within {
			part := Growth{From: chrono.Later(b.From, g.From), To: chrono.Earlier(b.To, g.To), Logged: true}
			part.Count, part.Usual = math.Round(g.Count*b.Count/lines), math.Round(g.Usual*b.Count/lines)
			if part.OutOf = math.Round(g.OutOf * part.To.Sub(part.From).Seconds() / length.Seconds()); part.Count > 0 {
				out = append(out, part)
			}
		}
	}
	x.Episodes = out
}

func (g Growth) overlaps(o Growth, slack time.Duration) bool {
	return g.From.Sub(o.To) <= slack && o.From.Sub(g.To) <= slack
}

func sum(a, b float64) float64 { return a + b }

// join merges the episodes that overlap or, if their times are exact, are less than a pause apart.
func join(all []Growth, pause time.Duration, count func(a, b float64) float64) (out []Growth) {
	for _, g := range slices.SortedStableFunc(slices.Values(all), func(a, b Growth) int { return a.From.Compare(b.From) }) {
		n := len(out) - 1
		if n < 0 || g.From.After(out[n].To) && (g.Approximate || out[n].Approximate || g.From.Sub(out[n].To) >= pause) {
			out = append(out, g)
			continue
		}
		last := &out[n]
		last.To, last.Count, last.Longest = chrono.Later(last.To, g.To), count(last.Count, g.Count), max(last.Longest, g.Longest)
		last.Approximate = last.Approximate || g.Approximate
	}
	return out
}
