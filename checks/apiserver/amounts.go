package apiserver

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// roundedRatio is a ratio that prints as "under 0.1%" when it is that small.
func roundedRatio(x float64) checks.Amount { return checks.RatioOf(x).As("%s", percent(x)) }

// fractionOf is a ratio that prints as "3 of 40".
func fractionOf(part, whole float64) checks.Amount {
	return checks.RatioOf(part/whole).As("%.0f of %.0f", part, whole)
}

// countWithNoun is a count that prints as "3 requests".
func countWithNoun[N int | float64](n N, noun string) checks.Amount {
	return checks.CountOf(n).As("%s", checks.Count(n, noun))
}

// rateAs is a rate that prints in the given format.
func rateAs(format string, rate float64) checks.Amount { return checks.RateOf(rate).As(format, rate) }

// quantileOf is a latency that prints as ">8.2s" beyond the highest bucket.
func quantileOf(q metrics.Quantile) checks.Amount {
	return checks.SecondsOf(q.Value).As("%s", checks.Quantile(q))
}
