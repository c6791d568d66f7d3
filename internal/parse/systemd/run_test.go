package systemd

import (
	"strings"
	"testing"
)

func TestLastRun(t *testing.T) {
	const exit = "|a.service: Main process exited, code=exited, status=1/FAILURE|a.service: Failed with result 'exit-code'."
	for name, tc := range map[string]struct {
		journal, output string
		want            Outcome
	}{
		"an error before it is ready":  {"Starting A...|bad key|Started A." + exit, "bad key", Exited},
		"the start limit":              {"old" + exit + "|Started A.|new" + exit + "|Stopped A.|Failed to start A.", "new", Exited},
		"an error while it is stopped": {"Started A.|Stopping A...|lease lost" + exit, "lease lost", Stopped},
		"a signal":                     {"Started A.|a.service: Main process exited, code=killed, status=9/KILL", "", Killed},
		"no environment file":          {"bye|a.service: Succeeded.|a.service: Failed to load environment files: No such file or directory", "", NotStarted},
		"running again":                {"old" + exit + "|Started A.|serving", "serving", NotLogged},
	} {
		if got := LastRun("a.service", strings.Split(tc.journal, "|")); got.Outcome != tc.want || strings.Join(got.Output, "|") != tc.output {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
