package extremes

import (
	"testing"
	"time"
)

func TestEndsThatPrintAlikeAreOneValue(t *testing.T) {
	for longest, want := range map[time.Duration]string{4310 * time.Millisecond: "4.3s", 5200 * time.Millisecond: "4.3s to 5.2s"} {
		if got := Durations(4300*time.Millisecond, longest); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
