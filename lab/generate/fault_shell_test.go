package generate

import (
	"errors"
	"os/exec"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/trial"
)

func TestABrokenScriptIsNoFailedProbe(t *testing.T) {
	type result struct{ fails, isBroken bool }
	for script, want := range map[string]result{
		`true`:                             {},
		`false`:                            {fails: true},
		`echo 'unknown flag: --x'; exit 1`: {fails: true},
		`no-such-program`:                  {fails: true, isBroken: true},
		`! no-such-program`:                {fails: true, isBroken: true},
		`no-such-program | cat`:            {fails: true, isBroken: true},
		`f() { no-such-program; }; f || :`: {fails: true, isBroken: true},
		`echo $((1 +))`:                    {fails: true, isBroken: true},
		`set -u; echo $UNSET`:              {fails: true, isBroken: true},
		`jq -n '.[' || true`:               {fails: true, isBroken: true},
	} {
		cmd := exec.Command("bash", "-e")
		cmd.Stdin = strings.NewReader(script)
		err := runFaultScript(cmd)
		if got := (result{err != nil, errors.Is(err, trial.ErrBrokenScript)}); got != want {
			t.Errorf("%s: got %+v (%v), want %+v", script, got, err, want)
		}
	}
}
