package checks

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/ktriage/ktriage/collectors"
)

// An Amount is a number in base units, with its printed form. The zero Amount stands for none.
type Amount struct {
	Number float64 `json:"number"`
	Unit   Unit    `json:"unit"`
	Text   string  `json:"text"`
}

// NoLimit is the limit of a measurement that has none.
var NoLimit Amount

type number interface {
	~int | ~int32 | ~int64 | ~uint32 | ~uint64 | ~float64
}

// SecondsOf is a latency: "3.4ms".
func SecondsOf(s float64) Amount { return Amount{s, InSeconds, Seconds(s)} }

// SpanOf is a long time: "3d 4h".
func SpanOf(d time.Duration) Amount { return Amount{d.Seconds(), InSeconds, Span(d)} }

// RatioOf is a share: "98%".
func RatioOf(x float64) Amount { return Amount{x, InRatio, Percent(x)} }

// RateOf is a number per second: "12.5/s".
func RateOf(x float64) Amount { return Amount{x, InRate, fmt.Sprintf("%.1f/s", x)} }

// BytesOf is a size: "1.9 GiB".
func BytesOf[N number](n N) Amount { return Amount{float64(n), InBytes, Bytes(int64(n))} }

// CountOf is a number of things: "12".
func CountOf[N number](n N) Amount {
	return Amount{float64(n), InNumber, strconv.FormatFloat(float64(n), 'f', 0, 64)}
}

// As returns the amount with another printed form, such as "3 of 40" for a ratio.
func (a Amount) As(format string, args ...any) Amount {
	a.Text = fmt.Sprintf(format, args...)
	return a
}

// String returns the printed form.
func (a Amount) String() string { return a.Text }

// isFinite reports whether JSON can hold the amount.
func (a Amount) isFinite() bool { return !math.IsNaN(a.Number) && !math.IsInf(a.Number, 0) }

// A Measurement is an amount that a finding rests on, with its limit if it has one.
type Measurement struct {
	Field  string `json:"field"` // as in the finding's evidence
	Value  Amount `json:"value"`
	Limit  Amount `json:"limit,omitzero"`
	Floor  bool   `json:"floor,omitempty"`  // the limit is a minimum
	Source string `json:"source,omitempty"` // where the limit comes from
	// Label introduces the measurement below the headline. It is empty if the measurement adds nothing to the cause.
	Label string `json:"label,omitempty"`
}

// Crossed reports whether the value is on the wrong side of its limit. A maximum of zero allows zero.
func (m Measurement) Crossed() bool {
	switch {
	case m.Limit == NoLimit:
		return false
	case m.Floor:
		return m.Value.Number < m.Limit.Number
	}
	return m.Value.Number >= m.Limit.Number && m.Value.Number != 0
}

// Record adds a measurement of a fact, and the evidence that is derived from it. An amount that is not finite is only evidence.
func (v *Verdict) Record(f collectors.Any, m Measurement) *Verdict {
	if m.Value.isFinite() && m.Limit.isFinite() {
		v.Measurements = append(slices.Clip(v.Measurements), m)
	}
	v.Evidence = append(slices.Clip(v.Evidence), Evidence{f.Name(), v.Target, m.Field, m.Value.Text, m.Limit.Text, m.Source, m.Floor})
	return v
}

// SawAmount records a measurement that the cause states, or that its reader does not need. The limit is a maximum, or NoLimit.
func (v *Verdict) SawAmount(f collectors.Any, field string, value, limit Amount, source string) *Verdict {
	return v.Record(f, Measurement{Field: field, Value: value, Limit: limit, Source: source})
}
