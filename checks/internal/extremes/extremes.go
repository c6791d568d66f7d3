// Package extremes writes the range of some measurements.
package extremes

import (
	"time"

	"github.com/ktriage/ktriage/checks"
)

// Durations returns "2ms to 1.7s", or one value if both ends print alike.
func Durations(shortest, longest time.Duration) string {
	from, to := checks.Seconds(shortest.Seconds()), checks.Seconds(longest.Seconds())
	if from == to {
		return to
	}
	return from + " to " + to
}
