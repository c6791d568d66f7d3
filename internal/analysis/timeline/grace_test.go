package timeline

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
)

func TestGrace(t *testing.T) {
	const s = time.Second
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, tc := range map[string]struct {
		Grace
		waits bool
	}{
		"a known age of zero waits":              {Grace{Wait: 30 * s}, true},
		"a start ahead of the clock waits":       {Grace{Age: -s, Wait: 30 * s}, true},
		"the limit itself is over":               {Grace{Age: 30 * s, Wait: 30 * s}, false},
		"an unknown age is reported":             {Grace{Age: UnknownAge, Wait: 30 * s}, false},
		"a zero start is an unknown age":         {Grace{Age: now.Sub(time.Time{}), Wait: 30 * s, Count: 1, Retries: 2}, true},
		"a lower bound is no known age":          {Grace{Age: s, Wait: 30 * s, Undated: true}, false},
		"nothing waits in vain":                  {Grace{Age: s, Wait: 30 * s, Futile: true}, false},
		"the usual retries wait":                 {Grace{Count: 3, Retries: 3}, true},
		"one more is over":                       {Grace{Count: 4, Retries: 3}, false},
		"an unknown count is reported":           {Grace{Retries: 3}, false},
		"many repetitions end a short wait":      {Grace{Age: s, Wait: 30 * s, Count: 9, Retries: 3}, false},
		"a long wait ends despite few sightings": {Grace{Age: 60 * s, Wait: 30 * s, Count: 1, Retries: 3}, false},
		"no limit is no grace period":            {Grace{Count: 1}, false},
	} {
		want := checks.Critical
		if tc.waits {
			want = checks.Info
		}
		f := checks.Finding(*tc.Apply(&checks.Verdict{Status: checks.Critical}))
		if f.Status != want || f.Has(c.InGrace) != tc.waits {
			t.Errorf("%s: got %v with marks %q, want %v", name, f.Status, f.Marks, want)
		}
	}
}

func TestAConditionIsMentionedOnceItOutlastsItsRoutine(t *testing.T) {
	const s = time.Second
	for name, tc := range map[string]struct {
		Grace
		want bool
	}{
		"just begun":            {Grace{Age: 2 * s, Wait: 30 * s}, false},
		"noticeable":            {Grace{Age: 6 * s, Wait: 30 * s}, true},
		"as long as it must be": {Grace{Age: 6 * s, Wait: 30 * s, Routine: 15 * s}, false},
		"longer than that":      {Grace{Age: 20 * s, Wait: 30 * s, Routine: 15 * s}, true},
		"a problem already":     {Grace{Age: 40 * s, Wait: 30 * s}, false},
		"only counted":          {Grace{Age: UnknownAge, Count: 1, Retries: 3}, false},
	} {
		if got := checks.Finding(*tc.Apply(&checks.Verdict{Status: checks.Warning})).Has(c.TooYoung); got != tc.want {
			t.Errorf("%s: got %v, want %v", name, got, tc.want)
		}
	}
}
