package logs

import (
	"slices"
	"time"
)

// The pauses that end a burst.
const (
	// DelayPause is for lines that report a delay. A control plane writes every two seconds, so a lasting delay shows at once.
	DelayPause = 10 * time.Second
	// ErrorPause is for other lines, since clients back off from errors.
	ErrorPause = time.Minute
)

// Delay is the duration from which a line reports a delay, as in etcd. Lines of other errors state durations too.
const Delay = 100 * time.Millisecond

// maxBursts holds those of a day, if there is one every five minutes. The oldest give way.
const maxBursts = 400

// A Burst is a run of lines in quick succession. One of delays begins when the first of them did.
type Burst struct {
	Span
	Worst time.Duration `json:"worst,omitempty"` // the longest delay
}

// Healthy members log slight delays too, but not so many for so long.
const (
	StormLines = 100
	stormFor   = 20 * time.Second
)

// IsStorm reports whether a burst is a problem even if each of its delays is slight.
func (b Burst) IsStorm() bool { return b.Count >= StormLines && b.Last.Sub(b.First) >= stormFor }

// burst adds a line to the hit's last burst, or starts a new one.
func (h *Hit) burst(at time.Time, took time.Duration) {
	if at.IsZero() {
		return
	}
	began, pause := at, ErrorPause
	if took >= Delay {
		began, pause = at.Add(-min(took, EpisodeGap)), DelayPause
	}
	if n := len(h.Bursts) - 1; n >= 0 && began.Sub(h.Bursts[n].Last) < pause && h.Bursts[n].First.Sub(at) < pause {
		b := &h.Bursts[n]
		widen(&b.First, &b.Last, began)
		widen(&b.First, &b.Last, at)
		b.Count, b.Worst = b.Count+1, max(b.Worst, took)
		return
	}
	if len(h.Bursts) == maxBursts {
		h.Bursts = slices.Delete(h.Bursts, 0, maxBursts/4)
	}
	h.Bursts = append(h.Bursts, Burst{Span{began, at, 1}, took})
}
