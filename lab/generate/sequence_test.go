package generate

import (
	"strings"
	"testing"
)

func TestSurvivalOfADeliberateChange(t *testing.T) {
	for _, tc := range []struct {
		name          string
		before, after bool
		effect        Effect
		want          Survival
	}{
		{"the repair makes it visible again", false, true, Healed, Kept},
		{"the cluster works without it", false, false, Healed, Lost},
		{"a useless repair removes it", true, false, Unchanged, Lost},
		{"the API is still down", false, false, Unchanged, Hidden},
	} {
		if got := survivalOf(tc.before, tc.after, tc.effect); got != tc.want {
			t.Errorf("%s: got %q, want %q", tc.name, got, tc.want)
		}
	}
}

func TestALostChangeFailsTheRun(t *testing.T) {
	r := Results{Trials: []Trial{{Repairs: map[Mode]Repair{WithRecord: {Effect: Healed, Deliberate: Lost}}}}}
	if err := r.CheckRepairs(); err == nil || !strings.Contains(err.Error(), "lost the deliberate change") {
		t.Errorf("got %v, want the lost change", err)
	}
}

func TestASequenceNeedsATestOfItsChange(t *testing.T) {
	faults, err := ReadFaults("testdata/sequences")
	if err != nil {
		t.Fatal(err)
	}
	f := faults[0]
	f.Kept = nil
	if err := f.validate(); err == nil || !strings.Contains(err.Error(), "kept has no script") {
		t.Errorf("got %v, want the missing script", err)
	}
}
