package html

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report/vitals"
)

func TestBarsAreScaledToTheirThreshold(t *testing.T) {
	for _, tt := range []struct {
		value  float64
		status checks.Status
		want   string
	}{
		{1, checks.OK, `width="0.1" height="8" class="dot ok"`},
		{500, checks.OK, `width="30.0" height="8" class="dot ok"`},
		{5000, checks.Critical, `width="60.0" height="8" class="dot critical"`},
	} {
		if got := bar(vitals.Vital{Value: tt.value, Threshold: 1000}, tt.status); !strings.Contains(string(got), tt.want) {
			t.Errorf("%v: got %s, want %s", tt.value, got, tt.want)
		}
	}
	if got := bar(vitals.Vital{Value: 7}, checks.OK); got != "" {
		t.Errorf("got a bar without a threshold: %s", got)
	}
}
