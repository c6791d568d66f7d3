package apiserver

import (
	"github.com/ktriage/ktriage/checks"
)

// countWithNoun is a count that prints as "3 requests".
func countWithNoun[N int | float64](n N, noun string) checks.Amount {
	return checks.CountOf(n).As("%s", checks.Count(n, noun))
}

// rateAs is a rate that prints in the given format.
func rateAs(format string, rate float64) checks.Amount { return checks.RateOf(rate).As(format, rate) }
