package logs

import (
	"testing"
	"time"
)

func TestCalendarAgreesWithDated(t *testing.T) {
	var c calendar
	for at := time.Date(0, 1, 1, 0, 0, 0, 5000, time.UTC); at.Year() == 0; at = at.Add(11*time.Hour + 61*time.Second) {
		if got := Parse([]byte(at.Format("I0102 15:04:05.000000") + " 1 a.go:1] x")).At; got != at {
			t.Fatalf("parsed %v, want %v", got, at)
		}
		for days := range 800 {
			if at.Hour()%2 == 0 {
				days = 800 - days
			}
			last := time.Date(2023, 1, days, 12, 0, 0, 0, time.UTC)
			if got, want := c.near(at, last), Dated(at, last.Add(halfYear)); got != want {
				t.Fatalf("%v near %v: got %v, want %v", at, last, got, want)
			}
		}
	}
}
