package trial

import (
	"context"
	"io"
	"os/exec"
	"testing"
)

func TestAPlansResultIsComparedWithTheProbes(t *testing.T) {
	here := func(ctx context.Context, args ...string) *exec.Cmd {
		return exec.CommandContext(ctx, args[0], args[1:]...)
	}
	for _, c := range []struct {
		said          string
		works, agrees bool
	}{{"FIXED", true, true}, {"FIXED", false, false}, {"NOT FIXED", true, false}, {"CANNOT TELL", false, true}} {
		script := ": ktriage fix --problem 1; echo 'Continue? [y/N]'; echo '" + c.said + "  Its reason'"
		pasted, err := PasteTimed(t.Context(), here, script, func(context.Context) bool { return c.works }, io.Discard)
		if err != nil || pasted.Timing == nil || pasted.Timing.Said != c.said || pasted.Timing.Agrees != c.agrees {
			t.Errorf("%+v: got %+v and %v", c, pasted.Timing, err)
		}
	}
}

func TestOnlyFIXEDDisagreesWithARelapse(t *testing.T) {
	for said, want := range map[string]bool{"FIXED": false, "IMPROVED": true} {
		earlier, latest := &Timing{Said: "FIXED", Agrees: true}, &Timing{Said: said, Agrees: !want}
		o := Outcome{Rounds: []Round{{Pasted: []Pasted{{Timing: earlier}}}, {Pasted: []Pasted{{Timing: latest}, {}}}, {}}}
		o.noteRelapse()
		if latest.Agrees != want || !earlier.Agrees {
			t.Errorf("%s: the latest plan agrees: %t, want %t; the earlier one agrees: %t", said, latest.Agrees, want, earlier.Agrees)
		}
	}
}
