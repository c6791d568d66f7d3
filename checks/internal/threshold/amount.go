package threshold

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// ShareOf is a ratio that is printed with both of its terms: "3 of 40".
func ShareOf(part, whole float64) checks.Amount {
	return checks.RatioOf(part/whole).As("%.0f of %.0f", part, whole)
}

// RoundedRatio is a ratio that is printed by [RoundedPercent].
func RoundedRatio(x float64) checks.Amount { return checks.RatioOf(x).As("%s", RoundedPercent(x)) }

// RoundedPercent is [checks.Percent], but writes a ratio that is next to nothing as "under 0.1%".
func RoundedPercent(ratio float64) string {
	if ratio > 0 && ratio < 0.001 {
		return "under 0.1%"
	}
	return checks.Percent(ratio)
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
