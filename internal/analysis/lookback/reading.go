package lookback

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// A Reading is the counters of one process at one time.
type Reading struct {
	Instance collectors.Target `json:"instance"`
	Started  time.Time         `json:"started"` // with Instance, it identifies the process
	At       time.Time         `json:"at"`
	Totals   map[Key]float64   `json:"totals,omitempty"` // those that are not zero
}

// A Key names one total: "SIGNAL", "SIGNAL=LABEL", or the family that a signal is a share of.
type Key string

// Key returns the key of the signal's total for one value of its Label.
func (s *Signal) Key(label string) Key {
	if label == "" {
		return Key(s.ID)
	}
	return Key(string(s.ID) + "=" + label)
}

func (k Key) split() (*Signal, string) {
	id, label, _ := strings.Cut(string(k), "=")
	return signal(SignalID(id)), label
}

// Etcd and APIServer are the readings of each instance at both ends of the window. They share the checks' scrapes.
var (
	Etcd = etcd.WindowFact("lookback.etcd", "each member's counters of trouble since it started",
		reader(collectors.Etcd), wanted(collectors.Etcd)...)
	APIServer = apiserver.WindowFact("lookback.apiserver", "each API server's counters of trouble since it started",
		reader(collectors.APIServer), wanted(collectors.APIServer)...)
)

// Facts lists the facts that Read needs.
func Facts() []collectors.Any { return []collectors.Any{Etcd, APIServer} }

// Read returns the readings in a snapshot.
func Read(s *collectors.Snapshot) (out []Reading) {
	for _, f := range []*collectors.Fact[[]Reading]{Etcd, APIServer} {
		answers, _ := f.Answers(s)
		for _, a := range answers {
			for _, r := range a.Value {
				r.Instance = collectors.Target{Component: a.Target.Component, Name: a.Target.Name}
				out = append(out, r)
			}
		}
	}
	return out
}

// Names returns those under which a release may serve the signal's family. One release can serve both.
func (s *Signal) Names() []string {
	if s.Renamed == "" {
		return []string{s.Family}
	}
	return []string{s.Family, s.Renamed}
}

func wanted(of collectors.Component) (want []metrics.Select) {
	for _, s := range Signals {
		if s.Component == of {
			for _, name := range s.Names() {
				want = metrics.Merge(want, []metrics.Select{{Name: name, By: s.Labels}})
			}
		}
	}
	return want
}

func reader(of collectors.Component) func(metrics.Window) ([]Reading, error) {
	return func(w metrics.Window) (out []Reading, err error) {
		if w.First != nil {
			out = ReadScrape(of, w.First, w.From)
		}
		return append(out, ReadScrape(of, w.Last, w.To)...), nil
	}
}

// ReadScrape returns the reading in a scrape, without its Instance, or nothing if the scrape does not identify its process.
func ReadScrape(of collectors.Component, set *metrics.Set, at time.Time) []Reading {
	set = set.OnMiss(nil) // a counter that is missing has no growth to report
	start, _ := set.Sum(metrics.StartTime)
	if start <= 0 || at.IsZero() {
		return nil
	}
	r := Reading{Started: time.UnixMilli(int64(math.Round(start * 1000))).UTC(), At: at.UTC().Truncate(time.Millisecond), Totals: map[Key]float64{}}
	keep := func(k Key, n float64) {
		if n > 0 && !math.IsInf(n, 0) {
			r.Totals[k] = n
		}
	}
	w := metrics.NewWindow(nil, set, time.Time{}, at)
	for _, s := range Signals {
		if s.Component != of {
			continue
		}
		group := func(x metrics.Series) (Key, bool) { return s.Key(x.Get(s.Label)), s.Match == nil || s.Match(x) }
		if s.Above == 0 {
			for k, g := range metrics.Growths(w, set.First(s.Names()...), group) {
				keep(k, g.Lifetime)
			}
		} else {
			for k, l := range metrics.Latencies(w, s.Family, group) {
				if n, edge := l.Lifetime.Above(s.Above); edge >= s.Above*(1-1e-9) {
					keep(k, n)
				}
			}
		}
		if s.outOf != "" {
			n, _ := set.Sum(s.outOf)
			keep(Key(s.outOf), n)
		}
	}
	return []Reading{r}
}

func inOrder(rs []Reading) []Reading {
	return slices.SortedStableFunc(slices.Values(rs), func(a, b Reading) int {
		return cmp.Or(a.At.Compare(b.At), collectors.CompareTargets(a.Instance, b.Instance))
	})
}
