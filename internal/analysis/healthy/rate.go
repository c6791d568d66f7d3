package healthy

import (
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
)

// A Rate is a measurement over a run's window.
type Rate struct {
	Target collectors.Target `json:"target"`
	Name   string            `json:"name"`
	Value  float64           `json:"value"`
	// Latency is set if the value is in seconds. Otherwise it is per second.
	Latency bool `json:"latency,omitempty"`
}

// Ten seconds are a noisy sample, so only a large rise to a noticeable level is a change (heuristics).
const (
	shiftFactor  = 5
	leastRate    = 20
	leastLatency = 0.1
)

// shifts lists the measurements that have risen far above the usual ones.
func (r *Record) shifts(now []Rate) (out []Change) {
	usual := map[string]float64{}
	for _, x := range r.Usual {
		usual[x.Target.String()+" "+x.Name] = x.Value
	}
	for _, x := range now {
		least, show := float64(leastRate), func(v float64) string { return fmt.Sprintf("%.1f/s", v) }
		if x.Latency {
			least, show = leastLatency, checks.Seconds
		}
		if was, ok := usual[x.Target.String()+" "+x.Name]; ok && x.Value >= max(least, shiftFactor*was) {
			out = append(out, Change{
				Action: Shifted, Kind: string(x.Target.Component), Name: x.Target.Name, Setting: x.Name, Old: show(was), New: show(x.Value), After: r.At,
				Summary: fmt.Sprintf("%s: %s is %s (it was %s)", x.Target, x.Name, show(x.Value), show(was)),
			})
		}
	}
	return out
}
