//go:build !noslow

package judge_test

import (
	"fmt"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/console"
)

const captures = "../integration/testdata/"

func doctor(t *testing.T, capture string) *report.Report {
	t.Helper()
	env := &run.Env{Console: console.Console{Stderr: io.Discard, Now: time.Now, Getenv: func(string) string { return "" }}}
	out, err := env.Doctor(t.Context(), run.DoctorOptions{
		Source: run.Options{From: []string{captures + capture}, Window: 10 * time.Second, Timeout: 5 * time.Minute, QPS: 1, MaxInFlight: 1},
		Checks: suite.All(), Passes: func(run.Outcome) bool { return true },
	})
	if err != nil {
		t.Fatal(err)
	}
	return out.Report
}

// problemsOf lists the present and ended problems of a capture, with their symptoms.
func problemsOf(t *testing.T, capture string) (lines []string) {
	r := doctor(t, capture)
	for _, p := range slices.Concat(r.Problems, r.Ended) {
		lines = append(lines, fmt.Sprint(p.Status, p.Check, p.Target, p.Summary))
		for _, s := range p.Symptoms {
			lines = append(lines, fmt.Sprint(s.Status, s.Check, s.Target))
		}
	}
	return lines
}

func TestEveryStepIsNeeded(t *testing.T) {
	tier.Need(t, tier.Slow)
	for i, name := range judge.StepNames() {
		t.Run(name, func(t *testing.T) {
			capture, isListed := needs[name]
			if !isListed {
				t.Fatal("name a capture whose problems depend on this step, or delete the step")
			}
			if capture == ownTest {
				return
			}
			with := problemsOf(t, capture)
			if judge.OmitStep(t, i); slices.Equal(with, problemsOf(t, capture)) {
				t.Errorf("%s has the same problems without this step", capture)
			}
		})
	}
}

// ownTest stands for the capture of a step that no capture reaches, and that has a test of its own.
const ownTest = ""

// needs has, for each step, a capture whose golden file depends on it.
var needs = map[string]string{
	"excuseUnsampled":      ownTest, // early_test.go
	"nameLocalLogs":        "recordings/node/node-bad-flag.tar.gz",
	"refuteDataLoss":       ownTest, // false_damage_test.go of the integration tests
	"admitFollowUp":        "nodes/peer-port-blocked",
	"nameAddressedNodes":   "recordings/chronic/kubelet-client-key-swapped.tar.gz",
	"dropEarlierEffects":   "nodes/peer-port-blocked",
	"admitProxies":         "recordings/chronic/kube-proxy-context-dropped.tar.gz",
	"distrustSilence":      "episodes/stall-stops-api-server.tar.gz",
	"endByState":           "recordings/kubeadm/lease-orphaned-workstation.tar.gz",
	"weighUndated":         ownTest, // false_damage_test.go of the integration tests
	"compareRoutes":        "nodes/peer-port-blocked",
	"locateDelay":          "recordings/postmortems/pm2-apf-level-starved.tar.gz",
	"endByCause":           "recordings/slow/apiserver-at-cpu-limit.tar.gz",
	"explainSpace":         "recordings/etcd-helm-history.tar.gz",
	"isolate":              "nodes/peer-port-blocked",
	"blameServer":          ownTest, // server_test.go
	"listChanges":          "recordings/cgroup2/memory-max.tar.gz",
	"endRestartsByChange":  "episodes/certificates-just-renewed.tar.gz",
	"askOwners":            ownTest, // owners.txtar of the command
	"awaitReconnect":       ownTest, // reconnect_test.go
	"explainEtcdReconnect": "ssh/etcd-is-back.tar.gz",
	"acceptThrottled":      ownTest, // throttled_test.go
	"extendReach":          "recordings/kcm-forbidden.tar.gz",
}
