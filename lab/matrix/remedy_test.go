package matrix

import (
	"context"
	"os/exec"
	"testing"
)

func TestTry(t *testing.T) {
	local := func(ctx context.Context, args ...string) *exec.Cmd {
		cmd := exec.CommandContext(ctx, args[0], args[1:]...)
		cmd.Dir = t.TempDir()
		return cmd
	}
	for command, works := range map[string]bool{
		"echo a | grep a":              true,
		"echo a | grep b":              true,
		"cat missing":                  false,
		"no-such-program | head":       false,
		"grep --no-such-option a; pwd": false,
		"echo 'unclosed":               false,
	} {
		if err := (Remedy{Command: command}).Try(t.Context(), local); (err == nil) != works {
			t.Errorf("%s: got error %v, want success %t", command, err, works)
		}
	}
}

func TestOnlyAVerifyingStepMayKeepWaiting(t *testing.T) {
	const timedOut = 124
	verify := Remedy{Role: Verify}
	if !verify.answered(timedOut, "") {
		t.Error("a verifying step that still waits has failed")
	}
	if verify.answered(timedOut, "error: unknown flag") || (Remedy{}).answered(timedOut, "") {
		t.Error("a misused or hung command has passed")
	}
}
