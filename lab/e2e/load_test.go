package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/faults"
	"github.com/ktriage/ktriage/lab/matrix"
)

// TestSuggestedFlowSchema pastes the remedy for a relist storm into a shell. The
// client must then queue in a priority level of its own, with a fraction of its seats.
func TestSuggestedFlowSchema(t *testing.T) {
	long(t)
	bin, lab := ktriage(t), theLab.get(t)
	state := t.TempDir()
	shell := func(command string) string {
		cmd := exec.Command("bash", "-c", `ktriage() { "$0" "$@"; }; `+command, bin)
		cmd.Env = append(os.Environ(), "KUBECONFIG="+lab.Options.Kubeconfig(), "XDG_STATE_HOME="+state)
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
		return string(out)
	}
	f, err := faults.Find("relist-storm")
	must(t, err)
	t.Cleanup(func() { must(t, theLab.heal(context.Background(), f)) })
	must(t, faults.Inject(t.Context(), lab, f))
	report, err := matrix.Doctor(t.Context(), bin, lab, "--only", f.Want.Check, "--window", "5s")
	must(t, err)
	if wrong := matrix.Judge(report, f); len(wrong) > 0 {
		t.Fatal(wrong)
	}
	remedies := report.Problems[0].Remedies
	i := slices.IndexFunc(remedies, func(r matrix.Remedy) bool { return strings.Contains(r.Command, "fix throttle") })
	if i < 0 {
		t.Fatalf("no FlowSchema in %+v", report.Problems[0].Evidence)
	}
	before, _ := stormRequests(t, lab, "workload-low")
	level := regexp.MustCompile(`throttle-\w+`).FindString(shell(remedies[i].Command + " --yes"))
	t.Cleanup(func() { shell("ktriage fix undo --yes") })
	must(t, cluster.Until(t.Context(), 30*time.Second, "the client to be throttled", func(context.Context) error {
		left, _ := stormRequests(t, lab, "workload-low")
		executing, queued := stormRequests(t, lab, level)
		state := fmt.Errorf("executing at most %d before and %d after; %d queued, %d in the old level", before, executing, queued, left)
		if left > 0 || queued == 0 || executing == 0 || executing > 3 || executing >= before {
			return state
		}
		t.Log(state)
		return nil
	}))
}

// stormRequests returns the most requests that ten dumps show in a priority level.
func stormRequests(t *testing.T, lab *cluster.Lab, level string) (executing, queued int) {
	client, err := lab.Client()
	must(t, err)
	for range 10 {
		dump, err := client.Discovery().RESTClient().Get().AbsPath("/debug/api_priority_and_fairness/dump_requests").DoRaw(t.Context())
		must(t, err)
		count := func(indexInQueue string) int {
			return len(regexp.MustCompile(`(?m)^`+level+`,[^,]*,[^,]*, *`+indexInQueue).FindAll(dump, -1))
		}
		executing, queued = max(executing, count("-1")), max(queued, count(`\d`))
	}
	return executing, queued
}
