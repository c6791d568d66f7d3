package checks_test

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
)

func TestCrossed(t *testing.T) {
	for _, tc := range []struct {
		value, limit string
		floor, want  bool
	}{
		{"255ms", "128ms", false, true},
		{"990µs", "16ms", false, false},
		{">8.2s", "500ms", false, true},
		{"1h 15m", "1h10m0s", false, true},
		{"2m 5s ago", "2m 6s", false, false},
		{"5.7/s", "10/s", false, false},
		{"741 KiB", "2MiB", false, false},
		{"1.4 MiB", "200KiB", false, true},
		{"79 of 225", "1.0%", false, true},
		{"5 of 8", "70%", false, false},
		{"0 of 0", "1.0%", false, false},
		{"0 of 155 above 1s", "1s", false, false},
		{"96%", "30% from 10/s on", false, true},
		{"2036-12-22T05:05:11Z", "12h", false, false},
		{"3.6.16", "3.5.1", false, false},
		{"0", "of 2", false, false},
		{"refused", "an answer", false, false},
		{"3", "0", false, false},
		{"0%", "3.0%", true, true},
		{"2", "2", true, false},
	} {
		if got := (checks.Evidence{Value: tc.value, Limit: tc.limit, Floor: tc.floor}).Crossed(); got != tc.want {
			t.Errorf("%+v: got %t", tc, got)
		}
	}
}
