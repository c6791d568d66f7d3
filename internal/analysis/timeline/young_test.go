package timeline

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
)

func TestWorkIsTooYoungOnlyInsideItsGracePeriod(t *testing.T) {
	for grace, want := range map[Grace]bool{
		{Age: time.Second, Wait: time.Minute}:                    false,
		{Age: 20 * time.Second, Wait: time.Minute}:               true,
		{Age: 20 * time.Second, Wait: time.Minute, Futile: true}: false,
		{Age: 2 * time.Minute, Wait: time.Minute}:                false,
	} {
		v := grace.Apply(&checks.Verdict{Status: checks.Warning})
		if got := checks.Finding(*v).Has(c.TooYoung); got != want {
			t.Errorf("%+v: got %t, want %t", grace, got, want)
		}
	}
}
