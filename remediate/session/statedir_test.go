package session

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/remediate"
)

func TestDefragRateIsRememberedPerClusterForTwoWeeks(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)
	s := &Session{StateDir: t.TempDir(), Now: func() time.Time { return now }}
	s.rememberDefragRate("a", []remediate.Record{
		{Event: remediate.Began, Step: 1, Kind: remediate.Defragment, Before: map[string]float64{"inUse": 1 << 30}},
		{Event: remediate.Acted, Step: 1, Kind: remediate.Defragment, Seconds: 8},
	})
	s.rememberDefragRate("a", nil) // a later run that measured nothing
	if a, b := s.defragRate("a")*(1<<30), s.defragRate("b"); a != 8 || b != 0 {
		t.Errorf("got %vs per GiB, and %v for another cluster; want 8 and 0", a, b)
	}
	if now = now.AddDate(0, 0, 15); s.defragRate("a") != 0 {
		t.Error("the rate is still used after 15 days")
	}
}
