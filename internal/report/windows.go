package report

import (
	"fmt"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
)

// A Window is the time that one instance's metrics span, in a run with Prometheus.
type Window struct {
	Target     collectors.Target `json:"target"`
	Seconds    float64           `json:"seconds"`          // 0 without two comparable samples
	Prometheus bool              `json:"prometheus"`       // false if the instance was sampled directly
	Reason     string            `json:"reason,omitempty"` // why it was sampled directly
}

// setWindows replaces the requested window with those that were used.
func (r *Report) setWindows(samplings []collectors.Sampling) {
	if !r.Remembered && len(samplings) == 0 {
		return
	}
	r.Remembered, r.WindowSeconds = false, 0
	for _, s := range samplings {
		w := Window{s.Target, s.Window.Round(time.Second).Seconds(), s.Stored, s.NotStored}
		r.Windows = append(r.Windows, w)
		r.Remembered, r.WindowSeconds = r.Remembered || w.Prometheus, max(r.WindowSeconds, w.Seconds)
	}
}

// WindowSummary describes the window for a header, and names the instances that had
// another one. It contains cluster text.
func (r *Report) WindowSummary() string {
	main := Window{Seconds: r.WindowSeconds, Prometheus: r.Remembered}
	switch {
	case r.FinishedEarly:
		return "one sample"
	case r.Source == "live" && !r.Remembered && !r.Responded() && r.DurationSeconds < r.WindowSeconds:
		return "no sample" // a run does not wait for the window without a first one
	case !r.Remembered && len(r.Windows) > 0:
		return fmt.Sprintf("%.0fs window, sampled directly (%s)", r.WindowSeconds, r.Windows[0].Reason)
	case !r.Remembered:
		return fmt.Sprintf("%.0fs window", r.WindowSeconds)
	case len(r.Windows) > 0:
		main.Seconds = 0
	}
	for _, w := range r.Windows {
		if w.Prometheus {
			main.Seconds = max(main.Seconds, w.Seconds)
		}
	}
	const jitter = 0.9 // targets are scraped at different offsets
	var others []string
	for _, w := range r.Windows {
		if w.Prometheus && w.Seconds >= jitter*main.Seconds {
			continue
		}
		other := w.Target.String() + " " + w.span()
		if !w.Prometheus {
			other += " direct"
		}
		others = append(others, other)
	}
	summary := "window " + main.span() + " of Prometheus"
	if len(others) > 0 {
		summary += " (" + strings.Join(others, ", ") + ")"
	}
	return summary
}

func (w Window) span() string {
	if w.Seconds == 0 {
		return "one sample"
	}
	return checks.Span(time.Duration(w.Seconds * float64(time.Second)))
}
