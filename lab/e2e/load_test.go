package e2e

import (
	"context"
	"errors"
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
	shell := operatorShell(t, bin, lab)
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

const closedLevel = `apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: {name: agents}
spec:
  type: Limited
  limited: {nominalConcurrencyShares: 0, borrowingLimitPercent: 0, limitResponse: {type: Queue, queuing: {queues: 1, handSize: 1}}}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata: {name: agents}
spec:
  matchingPrecedence: 500
  priorityLevelConfiguration: {name: agents}
  rules:
  - subjects: [{kind: User, user: {name: agent}}]
    nonResourceRules: [{verbs: [get], nonResourceURLs: [/version]}]
`

// TestSuggestedShares pastes the remedy for a priority level without seats. The level's requests must then be served.
func TestSuggestedShares(t *testing.T) {
	long(t)
	bin, lab := ktriage(t), theLab.get(t)
	apply(t, lab, closedLevel)
	defer kubectl(t, lab, "delete", "flowschema/agents", "prioritylevelconfiguration/agents")
	request := func(timeout string) *exec.Cmd {
		return kubectlCommand(t.Context(), lab, "--as", "agent", "--request-timeout", timeout, "get", "--raw", "/version")
	}
	must(t, cluster.Until(t.Context(), 30*time.Second, "the level to hold requests", func(context.Context) error {
		if request("2s").Run() == nil {
			return errors.New("a request was served")
		}
		return nil
	}))
	for range 3 {
		waiting := request("60s")
		must(t, waiting.Start())
		t.Cleanup(func() { waiting.Wait() }) // the end of the test's context stops it
	}
	time.Sleep(time.Second)
	report, err := matrix.Doctor(t.Context(), bin, lab, "--only", "apf-seats-exhausted", "--window", "5s")
	must(t, err)
	if len(report.Problems) == 0 || len(report.Problems[0].Remedies) == 0 {
		t.Fatalf("no repair:\n%s", report)
	}
	t.Log(operatorShell(t, bin, lab)(report.Problems[0].Remedies[0].Command + " --yes"))
	must(t, cluster.Until(t.Context(), 30*time.Second, "a request to be served", func(context.Context) error { return request("2s").Run() }))
}

// operatorShell returns a function that runs a pasted command, with a state directory of the test's own.
func operatorShell(t *testing.T, bin string, lab *cluster.Lab) func(command string) string {
	state := t.TempDir()
	return func(command string) string {
		cmd := exec.Command("bash", "-c", `ktriage() { "$0" "$@"; }; `+command, bin)
		cmd.Env = append(os.Environ(), "KUBECONFIG="+lab.Options.Kubeconfig(), "XDG_STATE_HOME="+state)
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
		return string(out)
	}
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
