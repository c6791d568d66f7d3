package run

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/pods"
	"github.com/ktriage/ktriage/collectors/capture"
)

// roleScript has a Pending pod, and a Ready workload of some kind whose pod is that of operatorLog.
func roleScript(waiting, resource, name, image string) string {
	return fmt.Sprintf(`-- get kube:/version --
{"major": "1", "minor": "38", "gitVersion": "v1.38.0"}
-- list kube:/api/v1/pods?fieldSelector=status.phase%%3DPending --
%[1]s-- list kube:/api/v1/pods --
%[1]s-- list kube:/api/v1/nodes --
metadata: {name: w-1}
status: {allocatable: {cpu: "4", memory: 8Gi, pods: "110"}, conditions: [{type: Ready, status: "True"}]}
-- list kube:/apis/coordination.k8s.io/v1/leases?fieldSelector=metadata.namespace%%21%%3Dkube-node-lease --
-- list kube:/apis/apps/v1/statefulsets --
-- list kube:/apis/apps/v1/%[2]s --
metadata: {name: %[3]s, namespace: db}
spec: {selector: {matchLabels: {app: op}}, template: {metadata: {labels: {app: op}}, spec: {containers: [{name: manager, image: %[4]s}]}}}
status: {desiredNumberScheduled: 1}
---
metadata: {name: gang-descheduler, namespace: db}
spec: {selector: {matchLabels: {app: other}}, template: {metadata: {labels: {app: other}}}}
-- list kube:/api/v1/namespaces/db/pods?labelSelector=app%%3Dop --
metadata: {name: %[5]s, namespace: db, labels: {app: op}}
spec: {nodeName: w-1, serviceAccountName: op, containers: [{name: manager}]}
status: {phase: Running, %[6]s}
`, waiting, resource, name, image, operatorPod, podReady)
}

func TestWaitingPodsAreFollowedToTheirSchedulerOrDevicePlugin(t *testing.T) {
	unscheduled := func(age time.Duration) string {
		return fmt.Sprintf("metadata: {name: train, namespace: ml, creationTimestamp: %q}\nspec: {schedulerName: gang-scheduler}\nstatus: {phase: Pending}\n",
			operatorNow.Add(-age).Format(time.RFC3339))
	}
	const (
		needsDevice = `metadata: {name: train, namespace: ml, creationTimestamp: "2026-01-02T02:50:00Z"}
spec: {containers: [{name: a, resources: {requests: {fpga.acme.io/card: "1"}}}]}
status: {phase: Pending, conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, lastTransitionTime: "2026-01-02T02:50:00Z",
  message: "0/1 nodes are available: 1 Insufficient fpga.acme.io/card."}]}
`
		sealed = "E0102 03:03:00.000000       1 main.go:1] the ledger is sealed"
		quiet  = "I0102 03:03:00.000000       1 main.go:1] started"
	)
	for _, tt := range []struct {
		name, script string
		want         []string // in the first problem; none if there is no problem
	}{
		{"a scheduler that may not list ends the grace period",
			roleScript(unscheduled(15*time.Second), "deployments", "gang-scheduler", "gang") + operatorLog(4, fmt.Sprintf(deniedList, "op")),
			[]string{"Deployment db/gang-scheduler lacks the RBAC permission to list backups.db.example.com, so pod ml/train has had no scheduling attempt"}},
		{"so does an unknown error, in a scheduler that is known by its image",
			roleScript(unscheduled(15*time.Second), "deployments", "gang", "kube-scheduler") + operatorLog(4, sealed),
			[]string{"Deployment db/gang keeps logging an error", "the ledger is sealed"}},
		{"a scheduler without errors has its time",
			roleScript(unscheduled(15*time.Second), "deployments", "gang-scheduler", "gang") + operatorLog(4, quiet), nil},
		{"and is named after that",
			roleScript(unscheduled(time.Minute), "deployments", "gang-scheduler", "gang") + operatorLog(4, quiet),
			[]string{"no scheduling attempt in 1m", "the scheduler is Deployment db/gang-scheduler, which has 1 of 1 pods Ready"}},
		{"the errors of another scheduler do not count",
			roleScript(unscheduled(15*time.Second), "deployments", "batch-scheduler", "batch") + operatorLog(4, sealed), nil},
		{"nor do those of a workload that has the name only as part of a word",
			roleScript(unscheduled(15*time.Second), "deployments", "gangway-scheduler", "web") + operatorLog(4, sealed), nil},
		{"a device plugin without a node is not the cause",
			strings.Replace(roleScript(needsDevice, "daemonsets", "acme-device-plugin", "plugin"), "desiredNumberScheduled: 1", "desiredNumberScheduled: 0", 1),
			[]string{"ml/train has been unschedulable"}},
		{"a device plugin's one error is quoted",
			roleScript(needsDevice, "daemonsets", "acme-device-plugin", "plugin") + operatorLog(1, sealed),
			[]string{"the device plugin is DaemonSet db/acme-device-plugin", "the ledger is sealed"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := evaluateTwice(t, Spec{
				Source: capture.NewScript(operatorNow, 0, txtar.Parse([]byte(tt.script))), Started: operatorNow, Timeout: time.Minute,
				Checks: []*checks.Check{pods.NoCondition, pods.Unschedulable},
			})
			if problems := r.Diagnosis.Problems; len(problems) != min(len(tt.want), 1) {
				t.Fatalf("got %d problems: %v", len(problems), problems)
			}
			for _, want := range tt.want {
				if got := first(t, r).Summary; !strings.Contains(got, want) {
					t.Errorf("got %q, want it to have %q", got, want)
				}
			}
		})
	}
}
