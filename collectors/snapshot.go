package collectors

import (
	"maps"
	"time"
)

// A Snapshot is everything one run learned. It does not change once collected.
type Snapshot struct {
	At        time.Time      // when collection began
	Window    time.Duration  // what the run meant its window to be
	answers   map[string]any // fact ID → collected or *Gap
	partial   bool           // it holds only what one fact needs
	timings   []Timing
	samplings []Sampling
}

// only returns the snapshot as far as a fact may see it: what it needs. It
// must not depend on what else happens to be known already.
func (s *Snapshot) only(needs map[string]bool) *Snapshot {
	out := &Snapshot{At: s.At, Window: s.Window, answers: make(map[string]any, len(needs)), partial: true}
	for n := range needs {
		out.answers[n] = s.answers[n]
	}
	return out
}

// FailedSample returns why a sample of the target is missing in one of the
// facts or in those they are derived from. A target without a name stands for
// every instance of its component.
func (s *Snapshot) FailedSample(t Target, facts ...Any) *Gap {
	for _, f := range facts {
		if !f.Asks() {
			if g := s.FailedSample(t, f.Requires()...); g != nil {
				return g
			}
			continue
		}
		answers, _ := f.Values(s)
		for _, a := range answers {
			whole := a.Target.Component == t.Component && (t.Name == "" || a.Target.Name == "")
			if a.FailedSample != nil && (whole || a.Target.Is(t)) {
				return a.FailedSample
			}
		}
	}
	return nil
}

// Has reports whether the fact was collected, be it as a gap.
func (s *Snapshot) Has(f Any) bool {
	_, ok := s.answers[f.Name()]
	return ok
}

// Without returns the snapshot less the named facts.
func (s *Snapshot) Without(names ...string) *Snapshot {
	out := &Snapshot{At: s.At, Window: s.Window, answers: maps.Clone(s.answers), timings: s.timings, samplings: s.samplings}
	for _, name := range names {
		delete(out.answers, name)
	}
	return out
}

// With returns the snapshot plus the facts that only other has.
func (s *Snapshot) With(other *Snapshot) *Snapshot {
	out := &Snapshot{At: s.At, Window: s.Window, answers: maps.Clone(other.answers), timings: s.timings, samplings: s.samplings}
	maps.Copy(out.answers, s.answers)
	return out
}
