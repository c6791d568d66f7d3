package remoteedit

import (
	"slices"
	"testing"
)

func TestWhatSeveralHostsPrintIsShownOnce(t *testing.T) {
	const standby = "it is not verified:\n  - it is a standby\n"
	seen := outputs{}
	got := seen.label("cp-1", standby) + seen.label("cp-2", standby+"LOST: a pod\n") + seen.label("cp-3", standby)
	const want = "cp-1: it is not verified:\n  - it is a standby\n" +
		"cp-2: it is not verified:\n  - it is a standby\ncp-2: LOST: a pod\n" +
		"cp-3: the same as on cp-1\n"
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestTheLastHostOfAPlanHasNoSuccessor(t *testing.T) {
	hosts := []string{"cp-1", "cp-2"}
	for i, want := range []bool{true, false} {
		args := Command{Brief: true}.argsFor(hosts[i:])
		if got := slices.Contains(args, "--"+SuccessorFlag); got != want {
			t.Errorf("%s gets %q", hosts[i], args)
		}
	}
}
