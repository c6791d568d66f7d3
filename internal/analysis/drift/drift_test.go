package drift

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/model/setup"
)

func TestAWindowAllowsForClockSkew(t *testing.T) {
	onset := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for lead, want := range map[time.Duration]bool{
		-ClockSkew:       false,
		-time.Second:     true,
		9 * time.Minute:  true,
		11 * time.Minute: false,
	} {
		if got := JustBefore.Precedes(onset.Add(-lead), onset); got != want {
			t.Errorf("a change %s before the failure: got %t, want %t", lead, got, want)
		}
	}
	if JustBefore.Precedes(time.Time{}, time.Time{}) {
		t.Error("an undated change precedes an undated failure")
	}
}

func TestADriftTellsAnAbsentValueFromAnUnknownOne(t *testing.T) {
	healthy := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for want, s := range map[string]setup.Suspect{
		"--a on cp-1 is 2 (the last healthy run: 1)":    {Old: "1", New: "2", Healthy: healthy},
		"--a on cp-1 is not set (the defaults: 1)":      {Old: "1", Edit: setup.Removed, Source: "upstream"},
		"--a on cp-1 differs from the last healthy run": {New: "2", Healthy: healthy},
		"--a on cp-1 was changed":                       {Edit: setup.Touched},
	} {
		s.Setting = "--a"
		d, found := OfFinding(checks.Finding(*s.Mark(new(checks.Verdict))), nil, "cp-1")
		if got := d.String(); !found || got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
