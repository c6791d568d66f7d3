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

// pendingPod returns a pod of a Deployment that has been unschedulable for some time.
func pendingPod(deployment, spec, reason string, waited time.Duration) string {
	return fmt.Sprintf(`metadata: {name: %[1]s-5d4c9b7c6d-x2x7z, namespace: shop, creationTimestamp: %[4]q, labels: {app: %[1]s, pod-template-hash: 5d4c9b7c6d},
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: %[1]s-5d4c9b7c6d, controller: true}]}
spec: {schedulerName: default-scheduler, %[2]s}
status: {phase: Pending, conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, lastTransitionTime: %[4]q,
  message: "0/2 nodes are available: 2 %[3]s."}]}
`, deployment, spec, reason, operatorNow.Add(-waited).Format(time.RFC3339))
}

func twoWorkers(spec string, pending ...string) string {
	const node = `metadata: {name: %[1]s, labels: {kubernetes.io/hostname: %[1]s}}
spec: {%[2]s}
status: {allocatable: {cpu: "4", memory: 8Gi, pods: "110"}, conditions: [{type: Ready, status: "True"}]}
`
	return fmt.Sprintf(`-- get kube:/version --
{"gitVersion": "v1.37.2"}
-- list kube:/api/v1/nodes --
%s---
%s-- list kube:/api/v1/pods?fieldSelector=status.phase%%3DPending --
%[3]s-- list kube:/api/v1/pods --
%[3]s-- list kube:/api/v1/namespaces --
metadata: {name: shop}
-- list kube:/apis/policy/v1/poddisruptionbudgets --
-- list kube:/apis/scheduling.k8s.io/v1/priorityclasses --
`, fmt.Sprintf(node, "w-1", spec), fmt.Sprintf(node, "w-2", spec), strings.Join(pending, "---\n"))
}

// The scheduler gives a pod that never fitted the same message as those that an outage blocks.
func TestTheRepairOfAnOutageLeavesAChronicPodAlone(t *testing.T) {
	const (
		small    = "containers: [{name: app}]"
		tooLarge = "containers: [{name: app, resources: {requests: {memory: 4Ti}}}]"
		onSSD    = "nodeSelector: {disk: ssd}, "
	)
	outages := []struct{ name, node, reason, want string }{
		{
			"cordon", "unschedulable: true, taints: [{key: node.kubernetes.io/unschedulable, effect: NoSchedule}]",
			"node(s) were unschedulable", "w-1 w-2",
		},
		{"taint", "taints: [{key: maintenance, effect: NoSchedule}]", "node(s) had untolerated taint {maintenance: }", "w-1 w-2"},
	}
	chronic := map[string]string{
		"too large":             tooLarge,
		"selects no node":       "nodeSelector: {gpu: a100}, " + small,
		"too large for its own": "nodeSelector: {kubernetes.io/hostname: w-1}, " + tooLarge,
	}
	for _, outage := range outages {
		for name, spec := range chronic {
			old := pendingPod("trainer", spec, outage.reason, 4*time.Minute)
			for with, others := range map[string][]string{"alone": nil, "with a new pod": {pendingPod("web", small, outage.reason, 3*time.Minute)}} {
				t.Run(outage.name+"/"+name+"/"+with, func(t *testing.T) {
					got := firstRepair(t, twoWorkers(outage.node, append(others, old)...))
					if !strings.Contains(got, outage.want) || strings.Contains(got, "trainer") || strings.Contains(got, "gpu") {
						t.Errorf("got %q, want only a repair of the nodes %s", got, outage.want)
					}
				})
			}
		}
	}
	t.Run("a missing label", func(t *testing.T) {
		const reason = "node(s) didn't match Pod's node affinity/selector"
		got := firstRepair(t, twoWorkers("", pendingPod("trainer", onSSD+tooLarge, reason, 4*time.Minute), pendingPod("web", onSSD+small, reason, 3*time.Minute)))
		if !strings.Contains(got, "disk") || strings.Contains(got, "memory") {
			t.Errorf("got %q, want a repair of the label or selector that cuts no request", got)
		}
	})
}

// firstRepair returns the commands of the first repair of the first problem, a line each.
func firstRepair(t *testing.T, script string) string {
	t.Helper()
	r := evaluateTwice(t, Spec{
		Source: capture.NewScript(operatorNow, 0, txtar.Parse([]byte(script))), Started: operatorNow, Timeout: time.Minute,
		Checks: []*checks.Check{pods.Unschedulable},
	})
	var commands []string
	for _, step := range r.Diagnosis.Problems[0].Root.Remedies {
		if step.Role.Or(step.Risk) != checks.Repair {
			continue
		}
		if len(commands) > 0 && !step.Then {
			break
		}
		commands = append(commands, commandOf(step))
	}
	return strings.Join(commands, "\n")
}
