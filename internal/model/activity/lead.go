package activity

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
)

const (
	// skew allows for the clocks of two sources, and for times in whole seconds.
	skew = 5 * time.Second
	// around is how far before and after the episodes an activity's frequency is measured.
	around = 6 * time.Hour
	// significance is the highest probability that chance explains one of a problem's leads.
	significance = 0.05
	// Schedules share the marks of the clock, so one that runs often meets the episodes of any other.
	// This share of an activity's runs must therefore have an episode: of evenly spaced ones, and of others.
	sharesRhythm, sharesSome = 0.6, 0.25
	maxLeads                 = 3
)

// lags are how long trouble may take to follow a run: at once, after a pod has started, or after its first steps.
var lags = []time.Duration{10 * time.Second, 30 * time.Second, 2 * time.Minute}

// A Lead is an activity that coincides with a problem's episodes. It is no proof of a cause.
type Lead struct {
	Kind    Kind   `json:"kind"`
	Name    string `json:"name"`
	Summary string `json:"summary"`
	// Met is how many of the Episodes that its source covers began during a run or soon after.
	Met      int `json:"met"`
	Episodes int `json:"episodes"`
	// Idle counts its runs without an episode, between the first episode and the last.
	Idle int `json:"idle"`

	chance float64
}

// An occurrence is one or more episodes in close succession.
type occurrence struct {
	onset    Run // the first began in it
	end      time.Time
	episodes int
}

// Leads returns the merged activities that meet most of the episodes, where chance would not explain it, the best first.
// Period is that of evenly spaced episodes, and node where they occurred; either may be zero.
func Leads(episodes []condition.Interval, period time.Duration, node string, all []Activity) (out []Lead) {
	var times []occurrence
	for _, e := range episodes {
		o := occurrence{Run{e.From, e.From}, e.To, 1}
		if e.Approximate {
			o.onset.To = e.To
		}
		if n := len(times) - 1; n >= 0 && e.From.Sub(times[n].end) < period/8 {
			times[n].end, times[n].episodes = e.To, times[n].episodes+1
		} else {
			times = append(times, o)
		}
	}
	type candidate struct {
		Lead
		activity Activity
	}
	var found []candidate
	tried := 0
	for _, a := range all {
		known := slices.DeleteFunc(slices.Clone(times), func(o occurrence) bool {
			return a.Schedule == "" && !a.Known.overlaps(Run{o.onset.From.Add(-skew), o.onset.To.Add(skew)})
		})
		runs := a.runner()
		if len(known) == 0 || runs == nil || node != "" && a.Node != "" && !sameHost(node, a.Node) {
			continue
		}
		tried++
		best := Lead{chance: math.Inf(1)}
		for _, lag := range lags {
			if l, ok := score(a, runs, known, lag, period > 0); ok && l.chance < best.chance {
				best = l
			}
		}
		if best.Met > 0 && (best.Episodes > 1 || len(episodes) < 3) { // one of many says nothing about a recurrence
			best.Kind, best.Name = a.Kind, a.Name
			found = append(found, candidate{best, a})
		}
	}
	found = slices.DeleteFunc(found, func(c candidate) bool { return c.chance*float64(tried) > significance })
	slices.SortStableFunc(found, func(a, b candidate) int { return cmp.Or(b.Met-a.Met, a.Idle-b.Idle, cmp.Compare(a.chance, b.chance)) })
	for i, c := range found[:min(len(found), maxLeads)] {
		parts := []string{c.activity.String(), c.words(len(episodes))}
		if more := len(found) - maxLeads; more > 0 && i == maxLeads-1 {
			parts = append(parts, fmt.Sprintf("(%d more not listed)", more))
		}
		c.Summary = strings.Join(parts, " ")
		out = append(out, c.Lead)
	}
	return out
}

func sameHost(a, b string) bool {
	a, _, _ = strings.Cut(a, ".")
	b, _, _ = strings.Cut(b, ".")
	return strings.EqualFold(a, b)
}

// score counts the occurrences that began during a run or within a lag after it, and reports whether they are enough.
func score(a Activity, runs func(Run) []Run, times []occurrence, lag time.Duration, even bool) (l Lead, ok bool) {
	reach := func(onset Run) Run { return Run{onset.From.Add(-lag), onset.To.Add(skew)} }
	met, width := 0, time.Duration(0)
	for _, o := range times {
		if l.Episodes += o.episodes; len(runs(reach(o.onset))) > 0 {
			met, l.Met = met+1, l.Met+o.episodes
		}
		width += o.onset.To.Sub(o.onset.From) / time.Duration(len(times))
	}
	if 2*met <= len(times) {
		return l, false
	}
	span := Run{reach(times[0].onset).From, reach(times[len(times)-1].onset).To}
	all := runs(span)
	for _, r := range all {
		if !slices.ContainsFunc(times, func(o occurrence) bool { return r.overlaps(reach(o.onset)) }) {
			l.Idle++
		}
	}
	if share := float64(met) / float64(len(all)); share < sharesSome || even && share < sharesRhythm {
		return l, false
	}
	// An episode at a random time meets the activity as often as its widened runs cover the time.
	span = Run{span.From.Add(-around), span.To.Add(around)}
	if a.Schedule == "" && a.Known.From.After(span.From) {
		span.From = a.Known.From
	}
	if a.Schedule == "" && a.Known.To.Before(span.To) {
		span.To = a.Known.To
	}
	a.Active = Run{} // a schedule is as frequent on the day of its creation as on any other
	wide := a.runner()(span)
	for i, r := range wide {
		wide[i] = Run{r.From.Add(-skew - width), r.To.Add(lag)}
	}
	var covered time.Duration
	for _, r := range union(wide, 0) {
		covered += r.To.Sub(r.From)
	}
	l.chance = atLeast(met, len(times), min(1, covered.Seconds()/max(1, span.To.Sub(span.From).Seconds())))
	return l, true
}

// atLeast is the probability of k or more successes in n trials.
func atLeast(k, n int, p float64) (sum float64) {
	if p >= 1 {
		return 1
	}
	logFactorial := func(x int) float64 { v, _ := math.Lgamma(float64(x + 1)); return v }
	for ; k <= n; k++ {
		sum += math.Exp(logFactorial(n) - logFactorial(k) - logFactorial(n-k) + float64(k)*math.Log(p) + float64(n-k)*math.Log1p(-p))
	}
	return sum
}

func (l Lead) words(all int) string {
	if all == 1 {
		return "was active when the problem began"
	}
	s := fmt.Sprintf("ran at the start of %d of %d episodes", l.Met, l.Episodes)
	if l.Episodes < all {
		s += " (its log does not cover the other episodes)"
	}
	switch {
	case l.Episodes == 1:
		return s
	case l.Idle == 0:
		return s + ", and never in between"
	case l.Idle == 1:
		return s + ", and once in between without an episode"
	}
	return fmt.Sprintf("%s, and %d times in between without an episode", s, l.Idle)
}
