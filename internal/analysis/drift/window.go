package drift

import "time"

// ClockSkew is how much later than a failure a change can be dated, and still have come first.
// The two times often come from different clocks, or are rounded to seconds.
const ClockSkew = 5 * time.Second

// A Window is how long before a failure a change may have been made to count as its cause.
// The more other evidence there is, the longer the window can be.
type Window time.Duration

// The windows. All are heuristics.
const (
	// Immediately is for an edit of which nothing but the time is known.
	Immediately = Window(2 * time.Minute)
	// JustBefore is for a change on the path of what fails. It is twice the kubelet's longest back-off.
	JustBefore = Window(10 * time.Minute)
	// Recently is for a change that an error names, or whose good value is known.
	Recently = Window(time.Hour)
)

// Precedes reports whether a change was made within the window before a failure began. The onset is zero if unknown.
func (w Window) Precedes(change, onset time.Time) bool {
	lead := onset.Sub(change)
	return !onset.IsZero() && lead > -ClockSkew && lead < time.Duration(w)
}

// Includes reports whether a change was made within the window before now, or later.
func (w Window) Includes(change, now time.Time) bool {
	return now.Sub(change) < time.Duration(w)
}
