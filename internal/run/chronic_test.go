package run

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/controllers"
	"github.com/ktriage/ktriage/checks/pods"
	"github.com/ktriage/ktriage/collectors/capture"
)

const (
	smallPod = "containers: [{name: app}]"
	hugePod  = "containers: [{name: app, resources: {requests: {memory: 4Ti}}}]"

	cordonTaint       = "{key: node.kubernetes.io/unschedulable, effect: NoSchedule}"
	maintenanceTaint  = "{key: maintenance, effect: NoSchedule}"
	controlPlaneTaint = "{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}"

	aMonth = 30 * 24 * time.Hour
)

func stampAgo(d time.Duration) string { return operatorNow.Add(-d).Format(time.RFC3339) }

// pendingPod returns a pod of a Deployment that has been unschedulable for some time.
func pendingPod(deployment, spec, reason string, waited time.Duration) string {
	return fmt.Sprintf(`metadata: {name: %[1]s-5d4c9b7c6d-x2x7z, namespace: shop, creationTimestamp: %[4]q, labels: {app: %[1]s, pod-template-hash: 5d4c9b7c6d},
  ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: %[1]s-5d4c9b7c6d, controller: true}]}
spec: {schedulerName: default-scheduler, %[2]s}
status: {phase: Pending, conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, lastTransitionTime: %[4]q,
  message: "0/2 nodes are available: 2 %[3]s."}]}
`, deployment, spec, reason, stampAgo(waited))
}

// taintedNode returns a node that got its taints some time ago. The taint of a cordon comes with that cordon.
func taintedNode(name string, ago time.Duration, taints ...string) string {
	list := strings.Join(taints, ", ")
	return fmt.Sprintf(`metadata: {name: %[1]s, labels: {kubernetes.io/hostname: %[1]s},
  managedFields: [{manager: kubectl, time: %[2]q, fieldsV1: {"f:spec": {"f:taints": {}, "f:unschedulable": {}}}}]}
spec: {unschedulable: %[3]t, taints: [%[4]s]}
status: {allocatable: {cpu: "4", memory: 8Gi, pods: "110"}, conditions: [{type: Ready, status: "True"}]}
`, name, stampAgo(ago), strings.Contains(list, cordonTaint), list)
}

func twoWorkers(taints ...string) []string {
	return []string{taintedNode("w-1", 3*time.Minute, taints...), taintedNode("w-2", 3*time.Minute, taints...)}
}

func clusterOf(nodes []string, pending ...string) string {
	return fmt.Sprintf(`-- get config:/cluster --
{"server": "https://cluster.invalid"}
-- get kube:/version --
{"gitVersion": "v1.37.2"}
-- list kube:/api/v1/nodes --
%s-- list kube:/api/v1/pods?fieldSelector=status.phase%%3DPending --
%[2]s-- list kube:/api/v1/pods --
%[2]s-- list kube:/api/v1/namespaces --
metadata: {name: shop}
-- list kube:/apis/policy/v1/poddisruptionbudgets --
-- list kube:/apis/scheduling.k8s.io/v1/priorityclasses --
`, strings.Join(nodes, "---\n"), strings.Join(pending, "---\n"))
}

// The scheduler gives a pod that never fitted the same message as those that an outage blocks.
func TestTheRepairOfAnOutageLeavesBystandersAlone(t *testing.T) {
	const (
		uncordon = "fix nodes w-1 w-2 --remove spec.unschedulable"
		untaint  = "fix nodes w-1 w-2 --remove spec.taints[key=maintenance]"
		cordoned = "node(s) were unschedulable"
	)
	outages := map[string]struct {
		taints       []string
		reason, want string
	}{
		"cordon":           {[]string{cordonTaint}, cordoned, uncordon},
		"taint":            {[]string{maintenanceTaint}, "node(s) had untolerated taint(s)", untaint},
		"cordon and taint": {[]string{cordonTaint, maintenanceTaint}, cordoned, uncordon + "\n" + untaint},
	}
	otherNodes := map[string][]string{
		"no other node":  nil,
		"a GPU pool":     {taintedNode("a-gpu", time.Hour, "{key: nvidia.com/gpu, effect: NoSchedule}")},
		"an old cordon":  {taintedNode("a-bad", aMonth/3, cordonTaint)},
		"a control node": {taintedNode("a-cp", 3*time.Minute, cordonTaint, controlPlaneTaint)},
	}
	chronic := map[string]string{
		"too large":             hugePod,
		"selects no node":       "nodeSelector: {gpu: a100}, " + smallPod,
		"too large for its own": "nodeSelector: {kubernetes.io/hostname: w-1}, " + hugePod,
	}
	for kind, outage := range outages {
		for beside, others := range otherNodes {
			for obstacle, spec := range chronic {
				nodes := append(twoWorkers(outage.taints...), others...)
				old, fresh := pendingPod("trainer", spec, outage.reason, aMonth), pendingPod("web", smallPod, outage.reason, 2*time.Minute)
				for _, pending := range [][]string{{old}, {old, fresh}} {
					if got := firstRepair(t, clusterOf(nodes, pending...)); got != outage.want {
						t.Errorf("%s, %s, %s, %d pods: got %q, want %q", kind, beside, obstacle, len(pending), got, outage.want)
					}
				}
			}
		}
	}

	huge := pendingPod("trainer", hugePod, cordoned, aMonth)
	const fault, pci = "{key: fault, effect: NoSchedule}", "{key: pci, effect: NoSchedule}"
	tolerant := pendingPod("web", "tolerations: [{key: pci, operator: Exists}], "+smallPod, cordoned, 2*time.Minute)
	small := pendingPod("web", smallPod, cordoned, 2*time.Minute)
	for name, tc := range map[string]struct{ cluster, want string }{
		"a tolerated taint": {clusterOf(twoWorkers(cordonTaint, pci), tolerant), uncordon},
		"only a spot pool":  {clusterOf(twoWorkers(cordonTaint, "{key: kubernetes.azure.com/scalesetpriority, effect: NoSchedule}"), huge), uncordon},
		"a later fault":     {clusterOf(append(twoWorkers(cordonTaint), taintedNode("a-bad", time.Minute, fault)), small), uncordon},
		"two later faults": {
			clusterOf([]string{
				taintedNode("w-1", 15*time.Minute, cordonTaint), taintedNode("w-2", 15*time.Minute, cordonTaint),
				taintedNode("x-1", 3*time.Minute, fault), taintedNode("x-2", 3*time.Minute, fault),
			}, small), uncordon,
		},
		"a node in quarantine": {clusterOf(append(twoWorkers(cordonTaint), taintedNode("x-1", time.Minute, cordonTaint, fault)), huge), uncordon},
		"failing workers": {
			clusterOf(append(twoWorkers("{key: node.kubernetes.io/disk-pressure, effect: NoSchedule}"), taintedNode("a-bad", 5*time.Hour, cordonTaint, fault)), small), "",
		},
		"no workers":       {clusterOf(twoWorkers(cordonTaint, controlPlaneTaint), huge), uncordon},
		"an earlier fault": {clusterOf(append(twoWorkers(cordonTaint), taintedNode("a-bad", aMonth/3, fault)), huge), uncordon},
	} {
		if got := firstRepair(t, tc.cluster); got != tc.want {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func TestTheExampleOfAMissingLabelHasNoOtherObstacle(t *testing.T) {
	const reason, onSSD = "node(s) didn't match Pod's node affinity/selector", "nodeSelector: {disk: ssd}, "
	got := firstRepair(t, clusterOf(twoWorkers(), pendingPod("trainer", onSSD+hugePod, reason, 4*time.Minute), pendingPod("web", onSSD+smallPod, reason, 3*time.Minute)))
	if !strings.Contains(got, "disk=ssd") || strings.Contains(got, "memory") {
		t.Errorf("got %q, want a repair of the label that cuts no request", got)
	}
}

func rejectedByQuota(name, request string, ago time.Duration) string {
	return fmt.Sprintf(`metadata: {name: %[1]s-1, namespace: shop, generation: 1, ownerReferences: [{kind: Deployment, name: %[1]s, controller: true}]}
spec: {replicas: 1, template: {spec: {containers: [{name: app}]}}}
status: {observedGeneration: 1, conditions: [{type: ReplicaFailure, status: "True", reason: FailedCreate, lastTransitionTime: %[3]q,
  message: 'pods "%[1]s-1-x" is forbidden: exceeded quota: small, requested: requests.memory=%[2]s, used: requests.memory=4Gi, limited: requests.memory=4Gi'}]}
`, name, request, stampAgo(ago))
}

// fullQuota ends with the list of ReplicaSets.
var fullQuota = clusterOf(twoWorkers()) + `-- list kube:/api/v1/resourcequotas --
metadata: {name: small, namespace: shop}
spec: {hard: {requests.memory: 4Gi}}
status: {hard: {requests.memory: 4Gi}, used: {requests.memory: 4Gi}}
-- list kube:/apis/apps/v1/deployments --
-- list kube:/apis/apps/v1/statefulsets --
-- list kube:/apis/apps/v1/daemonsets --
-- list kube:/apis/batch/v1/jobs --
-- list kube:/apis/apps/v1/replicasets --
`

func TestAQuotaIsNotRaisedForAChronicWorkload(t *testing.T) {
	for _, tc := range []struct{ old, fresh, want string }{
		{rejectedByQuota("trainer", "4Ti", aMonth), rejectedByQuota("web", "1Gi", 3*time.Minute), "5Gi"},
		{rejectedByQuota("api", "1Gi", 20*time.Hour), rejectedByQuota("web", "1Gi", 3*time.Minute) + "---\n" + rejectedByQuota("trainer", "4Ti", 40*time.Hour), "6Gi"},
		{rejectedByQuota("api", "1Gi", 25*time.Hour), rejectedByQuota("web", "1Gi", 23*time.Hour), "6Gi"},
	} {
		got := firstRepair(t, fullQuota+tc.old+"---\n"+tc.fresh, controllers.FailedCreate)
		if want := `fix object resourcequota/small -n shop --set spec.hard["requests.memory"]=` + tc.want; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// firstRepair returns the commands of the first repair of the first problem, a line each.
func firstRepair(t *testing.T, script string, further ...*checks.Check) string {
	t.Helper()
	r := Evaluate(t.Context(), Spec{
		Source: capture.NewScript(operatorNow, 0, txtar.Parse([]byte(script))), Started: operatorNow, Timeout: time.Minute,
		Checks: append(further, pods.Unschedulable),
	})
	var commands []string
	for _, step := range remediesOf(r, r.Diagnosis.Problems[0].Root) {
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
