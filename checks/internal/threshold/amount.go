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

// FormatP99 prints the p99 of a verdict on l. Inside the lowest bucket only the upper bound is known: "<1ms".
func FormatP99(l metrics.Latency, v checks.LatencyVerdict) string {
	buckets := l.Window.Buckets
	if v.Basis == checks.OverLifetime {
		buckets = l.Lifetime.Buckets
	}
	if len(buckets) > 0 && !v.P99.Beyond && v.P99.Value < buckets[0].LE {
		return "<" + checks.Seconds(buckets[0].LE)
	}
	return checks.Quantile(v.P99)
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
