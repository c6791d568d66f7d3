package lookback

import (
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
)

// A History is what Prometheus has of the period that a run looks back.
type History struct {
	Scraped []Reading `json:"scraped,omitempty"`
	Direct  []Reading `json:"direct,omitempty"` // from the instances of which it drops a signal's family
}

// Add adds the history of one instance.
func (h *History) Add(instance collectors.Target, of History) {
	named := func(rs []Reading) []Reading {
		rs = slices.Clone(rs)
		for i := range rs {
			rs[i].Instance = instance
		}
		return rs
	}
	h.Scraped, h.Direct = append(h.Scraped, named(of.Scraped)...), append(h.Direct, named(of.Direct)...)
}

// Stored passes the History through a source, so that a capture keeps it.
var Stored = &collectors.Fact[History]{
	ID: "lookback.stored", Doc: "each instance's counters of trouble before the run, as Prometheus scraped them",
	Targets: collectors.Single(cluster.Self),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: "config:/look-back/stored"}}
	},
	Read: func(rs []collectors.Answered) (out History, err error) {
		err = json.Unmarshal(rs[0].Body, &out)
		return out, err
	},
}

// Scrapes returns a request for the metrics of each instance that has readings in a snapshot, by the Instance of those.
func Scrapes(s *collectors.Snapshot) map[collectors.Target]collectors.Request {
	out := map[collectors.Target]collectors.Request{}
	for _, f := range []*collectors.Fact[[]Reading]{Etcd, APIServer} {
		answers, _ := f.Answers(s)
		for _, a := range answers {
			if len(a.Value) > 0 {
				out[collectors.Target{Component: a.Target.Component, Name: a.Target.Name}] = f.Ask(s, a.Target)[0]
			}
		}
	}
	return out
}

// OutOf returns the family that counts all requests, if the signal is judged in proportion to them.
func (s *Signal) OutOf() string { return s.outOf }

// Signal returns the signal that the key is a total of, or nil.
func (k Key) Signal() *Signal {
	sig, _ := k.split()
	return sig
}

// AdvanceStored is Advance for a run's own readings and those that Prometheus has since a time.
func (s *State) AdvanceStored(since time.Time, h History, own []Reading) *State {
	before := s.clone()
	s, own = s.clone(), inOrder(slices.Concat(own, h.Direct))
	for _, r := range inOrder(h.Scraped) {
		if !r.At.After(since) && s.find(r) < 0 { // what grew until then is known to be too old
			s.Processes = append(s.Processes, r)
		}
	}
	s = s.advance(h.Scraped, true)
	// A total that Prometheus lacks did not grow after its last scrape, but at any time since the previous run.
	for _, r := range slices.Backward(own) {
		i, last := s.find(r), Reading{At: r.Started}
		if j := before.find(r); j >= 0 {
			last = before.Processes[j]
		}
		for _, k := range slices.Sorted(maps.Keys(r.Totals)) {
			stored := func(x Reading) bool { return x.Instance.Is(r.Instance) && x.Totals[k] > 0 }
			if i < 0 || k.Signal() == nil || r.Totals[k] <= s.Processes[i].Totals[k] || !s.Processes[i].At.After(last.At) || slices.ContainsFunc(h.Scraped, stored) {
				continue
			}
			p := &s.Processes[i]
			g := growth(last, r, k)
			g.Count, g.Approximate = r.Totals[k]-p.Totals[k], true // an earlier reading of this run may have counted a part
			s.extend(r.Instance, k, g, false)
			totals := map[Key]float64{}
			maps.Copy(totals, p.Totals)
			totals[k], p.Totals = r.Totals[k], totals
		}
	}
	return s.Advance(own...)
}
