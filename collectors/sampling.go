package collectors

import (
	"maps"
	"slices"
	"time"
)

// A Sampling says where one instance's metrics came from and what time they span.
type Sampling struct {
	Target    Target
	Window    time.Duration // between the two samples; zero unless they can be compared
	Stored    bool          // see Reply
	NotStored string
}

// Samplings returns the sampling of each instance whose metrics were read, in
// target order. It is empty unless the run used Prometheus.
func (s *Snapshot) Samplings() []Sampling { return slices.Clone(s.samplings) }

func (c *Collection) samplings() []Sampling {
	found := map[string]Sampling{}
	for _, p := range c.late {
		for _, t := range p.job.tasks() {
			i := slices.IndexFunc(t.answers, func(a Answered) bool { return a.Stored || a.NotStored != "" })
			if i < 0 || len(t.answers) < 2 || !isCompared(t.requests[0]) || found[t.target.String()].Window > 0 {
				continue
			}
			if w, err := ReadWindow(t.answers); err == nil {
				found[t.target.String()] = Sampling{t.target, w.Elapsed(), t.answers[i].Stored, t.answers[i].NotStored}
			}
		}
	}
	return slices.SortedFunc(maps.Values(found), func(a, b Sampling) int { return CompareTargets(a.Target, b.Target) })
}
