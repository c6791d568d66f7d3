// Package chrono compares times.
package chrono

import "time"

// Noticeable is how long a condition must have held to be worth a mention. A busy cluster always has younger ones.
const Noticeable = 5 * time.Second

// Earlier returns the earlier of two times.
func Earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

// EarlierKnown is Earlier, except that a zero time yields to the other.
func EarlierKnown(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// Later returns the later of two times.
func Later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
