package healthy

import (
	"math"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/model/function"
)

// A Latency is the mean time that an API server takes to read or write one object.
type Latency struct {
	Target   collectors.Target `json:"target"`
	Function function.Function `json:"function"`
	Seconds  float64           `json:"seconds"`
	// At is when it was last measured.
	At time.Time `json:"at"`
}

// Heuristics.
const (
	// fewestTypical is how many requests give a typical latency. An idle API server stores about as many Leases in a window.
	fewestTypical = 5
	// typicalOver is the time over which runs are averaged, so that frequent runs do not follow a gradual slowdown.
	typicalOver = 24 * time.Hour
)

// LatenciesIn returns the latencies of a run's window.
func LatenciesIn(s *collectors.Snapshot) (out []Latency) {
	servers, _ := apiserver.Latency.Answers(s)
	for _, server := range servers {
		add := func(f function.Function, h metrics.Histogram) {
			if h.Count >= fewestTypical && h.Sum > 0 {
				// Whole microseconds: the last bits of the sum depend on the order in which its series were added.
				mean := math.Round(1e6*h.Mean()) / 1e6
				out = append(out, Latency{server.Target, f, mean, s.At.UTC()})
			}
		}
		add(function.Read, server.Value.Single.All.Window)
		add(function.Write, server.Value.Writes.All.Window)
	}
	return out
}

func (l Latency) sameSeries(other Latency) bool {
	return l.Function == other.Function && l.Target.String() == other.Target.String()
}

// TypicalLatency returns that of an API server in seconds, or 0. An older record has only a p99, which is an upper bound.
func (r *Record) TypicalLatency(t collectors.Target, f function.Function) (seconds float64, isP99 bool) {
	if i := slices.IndexFunc(r.Typical, Latency{Target: t, Function: f}.sameSeries); i >= 0 {
		return r.Typical[i].Seconds, false
	}
	for _, x := range r.Usual {
		if x.Target.String() == t.String() && x.Name == string(f)+" p99" {
			return x.Value, true
		}
	}
	return 0, false
}

// typicalAfter moves the record's latencies towards those of a later run.
func (r *Record) typicalAfter(run *Record) []Latency {
	out := slices.Clone(run.Typical)
	for _, was := range r.Typical {
		age := run.At.Sub(was.At)
		if i := slices.IndexFunc(out, was.sameSeries); i >= 0 {
			out[i].Seconds = was.Seconds + (out[i].Seconds-was.Seconds)*min(1, age.Seconds()/typicalOver.Seconds())
		} else if age < patience {
			out = append(out, was)
		}
	}
	return out
}
