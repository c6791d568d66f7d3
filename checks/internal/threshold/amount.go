package threshold

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// ShareOf is a ratio that is printed with both of its terms: "3 of 40".
func ShareOf(part, whole float64) checks.Amount {
	return checks.RatioOf(part/whole).As("%.0f of %.0f", part, whole)
}

// QuantileOf is the estimate of a latency quantile: "12ms", ">8.2s".
func QuantileOf(q metrics.Quantile) checks.Amount {
	return checks.SecondsOf(q.Value).As("%s", checks.Quantile(q))
}

func amountOf(x float64, unit checks.Unit) checks.Amount {
	switch unit {
	case checks.InRatio:
		return checks.RatioOf(x)
	case checks.InSeconds:
		return checks.SecondsOf(x)
	case checks.InBytes:
		return checks.BytesOf(x)
	case checks.InRate:
		return checks.RateOf(x)
	}
	return checks.CountOf(x)
}
