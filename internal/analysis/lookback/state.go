package lookback

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/model/chrono"
)

// Version is that of the stored form of a State.
const Version = 1

// A State is what runs know of the past: the last reading of each process, and when signals occurred.
// The nil State is empty. Methods return a changed copy.
type State struct {
	Version   int       `json:"version"`
	Processes []Reading `json:"processes,omitempty"`
	Series    []Series  `json:"series,omitempty"`

	damage error
}

// A Series is the episodes of one signal on one instance.
type Series struct {
	Instance collectors.Target `json:"instance"`
	Key      Key               `json:"key"`
	Episodes []Growth          `json:"episodes"` // oldest first
}

// A Growth is a period in which a signal occurred.
type Growth struct {
	From  time.Time `json:"from"`
	To    time.Time `json:"to"`
	Count float64   `json:"count"`
	// OutOf is the number of all requests in the period, if it matters.
	OutOf float64 `json:"outOf,omitempty"`
	// Usual is how many of them would count at the share that the process had before.
	Usual float64 `json:"usual,omitempty"`
	// Longest is the longest delay in seconds, if a log gave it.
	Longest float64 `json:"longest,omitempty"`
	// Approximate is set if it was at some time between two distant readings.
	Approximate bool `json:"approximate,omitempty"`
	// Logged is set if a log gave the times.
	Logged bool `json:"logged,omitempty"`
	// Expected is set if a restart accounts for it.
	Expected bool `json:"expected,omitempty"`
}

const (
	// exact is the longest time between two readings that dates an episode.
	exact = 45 * time.Second
	// startJitter covers process_start_time_seconds, which is computed from the boot time and moves with the clock.
	startJitter = 2 * time.Second
	// A restart disturbs its peers from the shutdown until the new process has caught up.
	beforeStart, afterStart = time.Minute, 90 * time.Second
	// startup is how soon after a start its effects begin.
	startup = 20 * time.Second
	// perRestart is how many times a signal's least count one restart can produce (heuristic).
	perRestart = 2
	// mostUsual is the share of errors from which the checks warn. More than that is never background.
	mostUsual = 0.01

	// The bounds of a state. Three weekly episodes fit in keepFor.
	keepFor                           = 22 * 24 * time.Hour
	keepSlight                        = time.Hour
	maxProcesses, maxSeries, maxTimes = 40, 60, 24
)

// UnmarshalJSON never fails, so that the report around a damaged state still opens. See Err.
func (s *State) UnmarshalJSON(b []byte) error {
	type stored State
	var x stored
	err := json.Unmarshal(b, &x)
	if *s = State(x); err != nil {
		*s = State{Version: x.Version, damage: err}
	}
	return nil
}

// Err says why a stored state cannot be used by a run at that time, or returns nil.
func (s *State) Err(now time.Time) error {
	switch {
	case s == nil:
		return errors.New("it is missing")
	case s.Version > Version:
		return fmt.Errorf("it has version %d, and this ktriage reads version %d", s.Version, Version)
	case s.damage != nil:
		return fmt.Errorf("it is damaged: %w", s.damage)
	case s.Version < 1:
		return errors.New("it is damaged: it has no version")
	case s.At().After(now.Add(time.Minute)):
		return fmt.Errorf("it is dated in the future, %s", s.At().Format(time.RFC3339))
	}
	for _, r := range s.Processes {
		if r.At.IsZero() || r.Started.IsZero() || slices.ContainsFunc(slices.Collect(maps.Values(r.Totals)), func(n float64) bool { return n < 0 }) {
			return fmt.Errorf("it is damaged: the reading of %s is invalid", r.Instance)
		}
	}
	for _, x := range s.Series {
		if slices.ContainsFunc(x.Episodes, func(g Growth) bool { return g.From.IsZero() || g.To.Before(g.From) || g.Count <= 0 }) {
			return fmt.Errorf("it is damaged: an episode of %s is invalid", x.Instance)
		}
	}
	return nil
}

// At returns the time of the latest reading, or zero.
func (s *State) At() (at time.Time) {
	if s == nil {
		return at
	}
	for _, r := range s.Processes {
		if r.At.After(at) {
			at = r.At
		}
	}
	return at
}

func (s *State) clone() *State {
	out := &State{Version: Version}
	if s == nil {
		return out
	}
	out.Processes = slices.Clone(s.Processes)
	for _, x := range s.Series {
		if sig, _ := x.Key.split(); sig != nil && len(x.Episodes) > 0 {
			out.Series = append(out.Series, Series{x.Instance, x.Key, slices.Clone(x.Episodes)})
		}
	}
	return out
}

// Advance adds the growth that readings show. The counters of a process that is new to the state
// have grown since its start. A reading that is older than the state's adds nothing.
func (s *State) Advance(readings ...Reading) *State { return s.advance(readings, false) }

// advance is Advance. If the readings are a dense series, growth in consecutive intervals is one episode, however long those are.
func (s *State) advance(readings []Reading, dense bool) *State {
	s = s.clone()
	for _, r := range inOrder(readings) {
		before := Reading{At: r.Started}
		if i := s.find(r); i >= 0 {
			if before = s.Processes[i]; !r.At.After(before.At) {
				continue
			}
			s.Processes = slices.Delete(s.Processes, i, i+1)
			totals := maps.Clone(before.Totals) // one that a reading lacks must not grow from zero again
			if totals != nil {
				for k, n := range r.Totals {
					totals[k] = max(n, totals[k])
				}
				r.Totals = totals
			}
		}
		s.Processes = append(s.Processes, r)
		for _, k := range slices.Sorted(maps.Keys(r.Totals)) {
			if k.Signal() != nil && r.Totals[k] > before.Totals[k] {
				s.extend(r.Instance, k, growth(before, r, k), dense)
			}
		}
	}
	return s.tidy()
}

// growth is what a signal's total gained between two readings of a process.
func growth(before, r Reading, k Key) Growth {
	g := Growth{From: chrono.Earlier(before.At, r.At), To: r.At, Count: r.Totals[k] - before.Totals[k], Approximate: r.At.Sub(before.At) > exact}
	outOf := Key(k.Signal().outOf)
	if all := before.Totals[outOf]; r.Totals[outOf] > all {
		g.OutOf = r.Totals[outOf] - all
		g.Usual = math.Round(g.OutOf * min(mostUsual, before.Totals[k]/max(1, all)))
	}
	return g
}

// find returns the index of the reading's process, or -1. Behind a load balancer,
// one name stands for several API servers, and one of them can have two names.
func (s *State) find(r Reading) int {
	best, gap := -1, startJitter
	for i, p := range s.Processes {
		d := p.Started.Sub(r.Started).Abs()
		same := p.Instance.Is(r.Instance)
		if p.Instance.Name == "" || r.Instance.Name == "" {
			same = d == 0 && p.Instance.Component == r.Instance.Component
		}
		if same && d <= gap {
			best, gap = i, d
		}
	}
	return best
}

func (s *State) series(instance collectors.Target, k Key) *Series {
	i := slices.IndexFunc(s.Series, func(x Series) bool { return x.Key == k && x.Instance.Is(instance) })
	if i < 0 {
		i, s.Series = len(s.Series), append(s.Series, Series{Instance: collectors.Target{Component: instance.Component, Name: instance.Name}, Key: k})
	}
	return &s.Series[i]
}

// extend continues the last episode of a series, or starts a new one.
func (s *State) extend(instance collectors.Target, k Key, g Growth, dense bool) {
	x := s.series(instance, k)
	sig, _ := k.split()
	if n := len(x.Episodes) - 1; n >= 0 {
		last := &x.Episodes[n]
		follows := dense && g.From.Equal(last.To) && !slices.ContainsFunc(s.Processes, func(p Reading) bool { return p.Started.Equal(last.From) })
		if follows || !last.Approximate && !g.Approximate && g.From.Sub(last.To) < sig.pause() {
			last.Approximate = last.Approximate || g.Approximate
			last.From, last.To = chrono.Earlier(last.From, g.From), chrono.Later(last.To, g.To)
			last.Count, last.OutOf, last.Usual = last.Count+g.Count, last.OutOf+g.OutOf, last.Usual+g.Usual
			return
		}
	}
	x.Episodes = append(x.Episodes, g)
}

// tidy marks what restarts account for, and keeps the state within its bounds.
func (s *State) tidy() *State {
	now := s.At()
	for i := range s.Series {
		x := &s.Series[i]
		sig, _ := x.Key.split()
		for j := range x.Episodes {
			g := &x.Episodes[j]
			g.Expected = g.Expected || sig.restarts && s.restartsAccountFor(sig, *g)
		}
		x.Episodes = slices.DeleteFunc(x.Episodes, func(g Growth) bool {
			return now.Sub(g.To) > keepFor || !sig.matters(g) && !sig.awaitsLog(g) && now.Sub(g.To) > keepSlight
		})
		slices.SortStableFunc(x.Episodes, func(a, b Growth) int { return a.From.Compare(b.From) })
		if len(x.Episodes) > maxTimes && sig.least == 1 {
			x.Episodes = join(x.Episodes, logs.ErrorPause, sum)
		}
		for len(x.Episodes) > maxTimes { // the last one may still be growing
			drop := max(0, slices.IndexFunc(x.Episodes[:len(x.Episodes)-1], func(g Growth) bool { return !sig.matters(g) && !sig.awaitsLog(g) }))
			x.Episodes = slices.Delete(x.Episodes, drop, drop+1)
		}
	}
	s.Series = slices.DeleteFunc(s.Series, func(x Series) bool { return len(x.Episodes) == 0 })
	slices.SortStableFunc(s.Series, func(a, b Series) int {
		return cmp.Or(a.rank()-b.rank(), collectors.CompareTargets(a.Instance, b.Instance), cmp.Compare(a.Key, b.Key))
	})
	s.Series = s.Series[:min(len(s.Series), maxSeries)]
	s.Processes = inOrder(s.Processes)
	s.Processes = slices.DeleteFunc(s.Processes[max(0, len(s.Processes)-maxProcesses):], func(r Reading) bool { return now.Sub(r.At) > keepFor })
	return s
}

// restartsAccountFor reports whether the restarts around an episode can have produced all of it.
func (s *State) restartsAccountFor(sig *Signal, g Growth) bool {
	var around []Growth
	for _, p := range s.Processes {
		if nearStart(g.From, g.To, p.Started) && g.From.Sub(p.Started) <= startup {
			around = append(around, Growth{From: chrono.Later(g.From, p.Started.Add(-beforeStart)), To: chrono.Earlier(g.To, p.Started.Add(afterStart))})
		}
	}
	var disturbed time.Duration
	for _, x := range join(around, 0, sum) {
		disturbed += x.To.Sub(x.From)
	}
	switch length := g.To.Sub(g.From); {
	case len(around) == 0:
		return false
	case disturbed >= length, !g.Approximate && 2*disturbed >= length:
		return true
	case g.OutOf > 0:
		return g.Count <= g.OutOf*disturbed.Seconds()/length.Seconds()
	}
	restarts := math.Ceil(float64(disturbed) / float64(beforeStart+afterStart))
	return g.Count <= max(1, restarts)*perRestart*sig.least
}

func nearStart(from, to, start time.Time) bool {
	return !to.Before(start.Add(-beforeStart)) && !from.After(start.Add(afterStart))
}

// rank orders series as the table of signals does.
func (x Series) rank() int {
	sig, _ := x.Key.split()
	return slices.Index(allSignals, sig)
}

// matters reports whether an episode is a problem by itself. Where errors come in proportion
// to the requests, it takes 5% of them or, over a long period, those of three seconds, beyond twice the usual.
func (s *Signal) matters(g Growth) bool {
	share := min(0.05, 3/max(1, g.To.Sub(g.From).Seconds()))
	many := s.least > 0 && g.Count-2*g.Usual >= max(s.least, share*g.OutOf) && (g.Logged || !s.logged)
	return (many || s.longest > 0 && g.Longest >= s.longest) && !g.Expected
}

// Since returns the episodes that are a problem by themselves and went on after a time.
func (s *State) Since(t time.Time) (out []Series) {
	for _, x := range s.clone().Series {
		sig, _ := x.Key.split()
		if x.Episodes = slices.DeleteFunc(x.Episodes, func(g Growth) bool { return !g.To.After(t) || !sig.matters(g) }); len(x.Episodes) > 0 {
			out = append(out, x)
		}
	}
	return out
}
