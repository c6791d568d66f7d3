package run

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/controllers"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/checks/namespaces"
	"github.com/ktriage/ktriage/checks/pods"
	"github.com/ktriage/ktriage/collectors/capture"
)

const (
	nodesAreClosed = "node(s) had untolerated taint(s)"
	cpuIsShort     = "Insufficient cpu"
	labelIsMissing = "node(s) didn't match Pod's node affinity/selector"
)

func requesting(cpu string) string {
	return `containers: [{name: app, image: shop, resources: {requests: {cpu: "` + cpu + `"}}}]`
}

// byName has each pod as the tracer asks for it.
func byName(pending ...string) (script string) {
	for _, pod := range pending {
		name, _, _ := strings.Cut(strings.TrimPrefix(pod, "metadata: {name: "), ",")
		script += "-- list kube:/api/v1/namespaces/shop/pods?fieldSelector=metadata.name%3D" + name + " --\n" + pod
	}
	return script
}

// revisionsOf returns the ReplicaSets of a Deployment, the oldest first. The last has the pods of pendingPod.
func revisionsOf(deployment string, lastAge time.Duration, readyBefore int, specs ...string) (sets []string) {
	for i, spec := range specs {
		hash, age, ready := fmt.Sprint("old", i), aMonth, readyBefore
		if i == len(specs)-1 {
			hash, age, ready = "5d4c9b7c6d", lastAge, 0
		}
		sets = append(sets, fmt.Sprintf(`metadata: {name: %[1]s-%[2]s, namespace: shop, creationTimestamp: %[3]q,
  annotations: {deployment.kubernetes.io/revision: "%[4]d"}, ownerReferences: [{kind: Deployment, name: %[1]s, controller: true}]}
spec: {template: {spec: {%[5]s}}}
status: {readyReplicas: %[6]d}
`, deployment, hash, stampAgo(age), i+1, spec, ready))
	}
	return sets
}

func replicaSets(sets ...[]string) string {
	return "-- list kube:/apis/apps/v1/namespaces/shop/replicasets --\n" + strings.Join(slices.Concat(sets...), "---\n")
}

func progressing(deployment, reason string) string {
	return fmt.Sprintf(`-- list kube:/apis/apps/v1/namespaces/shop/deployments?fieldSelector=metadata.name%%3D%[1]s --
metadata: {name: %[1]s, namespace: shop}
status: {conditions: [{type: Progressing, reason: %[2]s}]}
`, deployment, reason)
}

// inEveryOrder calls a test with the pods in each rotation, forwards and backwards.
func inEveryOrder(pending []string, test func([]string)) {
	for i := range pending {
		rotated := slices.Concat(pending[i:], pending[:i])
		test(rotated)
		slices.Reverse(rotated)
		test(rotated)
	}
}

func allRemedies(t *testing.T, script string, list ...*checks.Check) (text string) {
	t.Helper()
	r := Evaluate(t.Context(), Spec{
		Source: capture.NewScript(operatorNow, 0, txtar.Parse([]byte(script))), Started: operatorNow, Timeout: time.Minute, Checks: list,
	})
	for _, problem := range r.Diagnosis.Problems {
		for _, step := range remediesOf(r, problem.Root) {
			text += step.Title + " $ " + commandOf(step) + "\n"
		}
	}
	return text
}

func TestANodeStaysCordonedWhenTheOthersAreTainted(t *testing.T) {
	web := pendingPod("web", smallPod, nodesAreClosed, 2*time.Minute)
	for _, ago := range []time.Duration{time.Minute, 5 * time.Minute, 30 * time.Minute, 5 * time.Hour, aMonth} {
		for _, own := range [][]string{{cordonTaint}, {cordonTaint, "{key: fault, effect: NoSchedule}"}} {
			cluster := clusterOf(append(twoWorkers(maintenanceTaint), taintedNode("a-bad", ago, own...)), web)
			if got, want := firstRepair(t, cluster), "fix nodes w-1 w-2 --remove spec.taints[key=maintenance]"; got != want {
				t.Errorf("%s, %s ago: got %q, want %q", own, ago, got, want)
			}
			if got := allRemedies(t, cluster, pods.Unschedulable); strings.Contains(got, "fix object node/a-bad") {
				t.Errorf("%s, %s ago: a plan reopens the cordoned node:\n%s", own, ago, got)
			}
		}
	}
	twoNodes := []string{taintedNode("a-bad", 5*time.Hour, cordonTaint), taintedNode("w-1", 3*time.Minute, maintenanceTaint)}
	if got, want := firstRepair(t, clusterOf(twoNodes, web)), "fix object node/w-1 --remove spec.taints[key=maintenance]"; got != want {
		t.Errorf("two nodes: got %q, want %q", got, want)
	}
}

func TestAnEarlierDrainIsNotTakenBack(t *testing.T) {
	const onDrained = "nodeSelector: {kubernetes.io/hostname: a-bad}, " + smallPod
	web := pendingPod("web", smallPod, nodesAreClosed, 2*time.Minute)
	for want, workers := range map[string][]string{
		"fix object node/w-1 --remove spec.taints[key=maintenance]": twoWorkers(maintenanceTaint)[:1],
		"fix nodes w-1 w-2 --remove spec.taints[key=maintenance]":   twoWorkers(maintenanceTaint),
	} {
		for _, ago := range []time.Duration{5 * time.Minute, 30 * time.Minute} {
			pending := []string{web, pendingPod("db", onDrained, nodesAreClosed, ago), pendingPod("queue", onDrained, nodesAreClosed, ago)}
			for stranded := range pending {
				cluster := clusterOf(append(workers, taintedNode("a-bad", ago, cordonTaint)), pending[:1+stranded]...)
				if got := firstRepair(t, cluster); got != want {
					t.Errorf("drained %s ago, which left %d pods Pending: got %q, want %q", ago, stranded, got, want)
				}
			}
		}
	}
}

func TestThePoolsTaintStaysWhenTheOtherWorkersAreCordoned(t *testing.T) {
	const uncordon = "fix nodes w-1 w-2 --remove spec.unschedulable"
	web := pendingPod("web", smallPod, nodesAreClosed, 2*time.Minute)
	for _, ago := range []time.Duration{5 * time.Minute, 20 * time.Minute} {
		var pool []string
		for _, name := range []string{"ml-1", "ml-2", "ml-3"} {
			pool = append(pool, taintedNode(name, ago, "{key: team, value: ml, effect: NoSchedule}"))
		}
		for _, pending := range [][]string{{web}, {web, pendingPod("trainer", hugePod, nodesAreClosed, 4*time.Minute)}} {
			if got := firstRepair(t, clusterOf(append(twoWorkers(cordonTaint), pool...), pending...)); got != uncordon {
				t.Errorf("tainted %s ago, %d pods: got %q, want %q", ago, len(pending), got, uncordon)
			}
		}
		rebooting := strings.Replace(taintedNode("w-1", 6*time.Minute, cordonTaint), "manager: kubectl", "manager: kured", 1)
		if got := allRemedies(t, clusterOf(append(pool, rebooting), web), pods.Unschedulable); !strings.Contains(got, "wait for kured") || strings.Contains(got, "key=team") {
			t.Errorf("tainted %s ago, beside a node that reboots: got\n%s", ago, got)
		}
	}
}

func TestAToleratedTaintIsNoReasonToTakeBackAnEarlierCordon(t *testing.T) {
	web := pendingPod("web", smallPod, nodesAreClosed, 2*time.Minute)
	tolerant := pendingPod("trainer", "tolerations: [{key: maintenance, operator: Exists}], "+hugePod, "Insufficient memory", aMonth)
	for _, ago := range []time.Duration{5 * time.Minute, 30 * time.Minute, 5 * time.Hour} {
		cluster := clusterOf(append(twoWorkers(maintenanceTaint), taintedNode("a-bad", ago, cordonTaint)), web, tolerant)
		got := allRemedies(t, cluster, pods.Unschedulable)
		if got == "" || strings.Contains(got, "fix object node/a-bad") || strings.Contains(firstRepair(t, cluster), "a-bad") {
			t.Errorf("cordoned %s ago: got\n%s", ago, got)
		}
	}
}

func TestTheRepairNamesTheVictimsThatItFrees(t *testing.T) {
	const want = "remove taint maintenance from nodes w-1 and w-2; this frees Deployment shop/cart and Deployment shop/web $"
	for _, bystander := range []string{"aaa", "zzz"} {
		for _, waited := range []time.Duration{time.Minute, 3 * time.Minute, 6 * time.Minute, aMonth} {
			inEveryOrder([]string{
				pendingPod(bystander, hugePod, nodesAreClosed, waited),
				pendingPod("web", smallPod, nodesAreClosed, 2*time.Minute), pendingPod("cart", smallPod, nodesAreClosed, 2*time.Minute),
			}, func(pending []string) {
				got := allRemedies(t, clusterOf(twoWorkers(maintenanceTaint), pending...), pods.Unschedulable)
				if !strings.HasPrefix(got, want) || strings.Contains(got, bystander) {
					t.Errorf("beside %s, which has waited for %s: got\n%swant %q", bystander, waited, got, want)
				}
			})
		}
	}
}

func TestTheClosureThatFreesMostIsTakenBack(t *testing.T) {
	small := strings.Replace(taintedNode("w-1", 3*time.Minute, cordonTaint), `cpu: "4"`, `cpu: "1"`, 1)
	nodes := []string{small, taintedNode("w-2", 3*time.Minute, maintenanceTaint)}
	inEveryOrder([]string{
		pendingPod("tiny", smallPod, nodesAreClosed, 3*time.Minute), pendingPod("web", requesting("2"), nodesAreClosed, 2*time.Minute),
	}, func(pending []string) {
		if got, want := firstRepair(t, clusterOf(nodes, pending...)), "fix object node/w-2 --remove spec.taints[key=maintenance]"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestARaisedRequestIsTakenBack(t *testing.T) {
	const want = "fix object deployment/web -n shop --set spec.template.spec.containers[name=app].resources.requests.cpu=3"
	raised := strings.Replace(requesting("6"), "image: shop", "image: shop-2", 1)
	web := pendingPod("web", raised, cpuIsShort, 3*time.Minute)
	rollout := replicaSets(revisionsOf("web", 3*time.Minute, 2, requesting("3"), raised))

	for _, bystander := range []string{"aaa", "zzz"} {
		inEveryOrder([]string{web, pendingPod(bystander, requesting("7"), cpuIsShort, 4*time.Minute)}, func(pending []string) {
			if got := firstRepair(t, clusterOf(twoWorkers(), pending...)+byName(pending...)+rollout); got != want {
				t.Errorf("beside %s: got %q, want %q", bystander, got, want)
			}
		})
	}

	inEveryOrder([]string{
		web, pendingPod("aaa", requesting("7"), cpuIsShort, 4*time.Minute), pendingPod("zzz", requesting("7"), cpuIsShort, 2*time.Minute),
	}, func(pending []string) {
		if got := firstRepair(t, clusterOf(twoWorkers(), pending...)+byName(pending...)+rollout); got != want {
			t.Errorf("beside two others: got %q, want %q", got, want)
		}
	})

	running := func(node string) string {
		return fmt.Sprintf("---\nmetadata: {name: web-old0-%[1]s, namespace: shop}\nspec: {nodeName: %[1]s, %[2]s}\nstatus: {phase: Running}\n", node, requesting("3"))
	}
	alone := clusterOf(twoWorkers(), web) + byName(web)
	recreated := alone + replicaSets(revisionsOf("web", time.Hour, 0, requesting("3"), raised))
	for name, tc := range map[string]struct{ cluster, want string }{
		"the old pods fill the nodes":                   {alone + rollout + "-- list kube:/api/v1/pods --\n" + web + running("w-1") + running("w-2"), want},
		"the pod was replaced since":                    {recreated + progressing("web", "ProgressDeadlineExceeded"), want},
		"the revision once ran, on a node that is gone": {recreated + progressing("web", "NewReplicaSetAvailable"), ""},
	} {
		if got := firstRepair(t, tc.cluster); got != tc.want {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func TestAPodOfACorrectedStatefulSetIsReplaced(t *testing.T) {
	db := strings.NewReplacer("db-5d4c9b7c6d-x2x7z", "db-0", "pod-template-hash: 5d4c9b7c6d", "controller-revision-hash: db-bad",
		"kind: ReplicaSet, name: db-5d4c9b7c6d", "kind: StatefulSet, name: db").Replace(pendingPod("db", requesting("64"), cpuIsShort, 5*time.Minute))
	for name, tc := range map[string]struct {
		revision, cpu string
		selector      string
		partition     int
		unready       int
		isReplaced    bool
	}{
		"its selector matches no node":                {revision: "db-good", cpu: "1", selector: "pool: none"},
		"the template fits":                           {revision: "db-good", cpu: "1", isReplaced: true},
		"it is too large as well":                     {revision: "db-good", cpu: "32"},
		"it has no request, so admission may add one": {revision: "db-good"},
		"the pod has that template":                   {revision: "db-bad", cpu: "1"},
		"a partition keeps that one":                  {revision: "db-good", cpu: "1", partition: 1},
		"another pod holds up its creation":           {revision: "db-good", cpu: "1", unready: 1},
	} {
		set := fmt.Sprintf(`-- list kube:/apis/apps/v1/namespaces/shop/statefulsets?fieldSelector=metadata.name%%3Ddb --
metadata: {name: db, namespace: shop}
spec: {updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: %d}}, template: {spec: {nodeSelector: {%s}, %s}}}
status: {updateRevision: %s, replicas: 3, readyReplicas: %d}
`, tc.partition, tc.selector, strings.Replace(requesting(tc.cpu), `cpu: ""`, "", 1), tc.revision, 2-tc.unready)
		got := allRemedies(t, clusterOf(twoWorkers(), db)+byName(db)+set, pods.Unschedulable)
		if strings.HasPrefix(got, "delete the Pending pod db-0, so that StatefulSet db creates it") != tc.isReplaced {
			t.Errorf("%s: got\n%s", name, got)
		}
	}
}

func TestANewImageOnAPodsClaimIsADecision(t *testing.T) {
	const spec = `containers: [{name: app, image: %s, resources: {requests: {cpu: "%s"}}}], volumes: [{name: data, persistentVolumeClaim: {claimName: data-db-0}}]`
	db := strings.NewReplacer("db-5d4c9b7c6d-x2x7z", "db-0", "pod-template-hash: 5d4c9b7c6d", "controller-revision-hash: db-bad",
		"kind: ReplicaSet, name: db-5d4c9b7c6d", "kind: StatefulSet, name: db").Replace(pendingPod("db", fmt.Sprintf(spec, "db:1", "64"), cpuIsShort, 5*time.Minute))
	const claim = `-- list kube:/api/v1/persistentvolumeclaims --
metadata: {name: data-db-0, namespace: shop, annotations: {pv.kubernetes.io/bind-completed: "yes"}}
spec: {volumeName: data}
status: {phase: Bound}
-- list kube:/api/v1/persistentvolumes --
metadata: {name: data}
`
	for image, isDecision := range map[string]bool{"db:1": false, "db:2": true} {
		set := `-- list kube:/apis/apps/v1/namespaces/shop/statefulsets?fieldSelector=metadata.name%3Ddb --
metadata: {name: db, namespace: shop}
spec: {updateStrategy: {type: RollingUpdate, rollingUpdate: {}}, template: {spec: {` + fmt.Sprintf(spec, image, "1") + `}}}
status: {updateRevision: db-good}
`
		script := txtar.Parse([]byte(clusterOf(twoWorkers(), db) + byName(db) + claim + set))
		r := Evaluate(t.Context(), Spec{
			Source: capture.NewScript(operatorNow, 0, script), Started: operatorNow, Timeout: time.Minute, Checks: []*checks.Check{pods.Unschedulable},
		})
		step := remediesOf(r, first(t, r))[0]
		if !strings.HasPrefix(step.Title, "delete the Pending pod db-0") || step.Cost.NeedsDecision() != isDecision {
			t.Errorf("%s: got %+v", image, step)
		}
	}
}

func TestOneRepairTakesBackSeveralRollouts(t *testing.T) {
	const set = " -n shop --set spec.template.spec.containers[name=app].resources.requests.cpu="
	rollouts := replicaSets(
		revisionsOf("web", 3*time.Minute, 1, requesting("1"), requesting("6")), revisionsOf("cart", 3*time.Minute, 1, requesting("2"), requesting("6")),
	)
	inEveryOrder([]string{
		pendingPod("web", requesting("6"), cpuIsShort, 3*time.Minute), pendingPod("cart", requesting("6"), cpuIsShort, 3*time.Minute),
		pendingPod("batch", requesting("6"), cpuIsShort, 4*time.Minute),
	}, func(pending []string) {
		cluster := clusterOf(twoWorkers(), pending...) + byName(pending...) + rollouts
		if got, want := firstRepair(t, cluster), "fix object deployment/cart"+set+"2\nfix object deployment/web"+set+"1"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := allRemedies(t, cluster, pods.Unschedulable); !strings.Contains(got, "these steps free Deployment shop/cart and Deployment shop/web") {
			t.Errorf("the freed workloads are not named:\n%s", got)
		}
	})
}

func TestOnlyANodeThatHasRegisteredAgainIsLabelled(t *testing.T) {
	const onSSD, anyNode = "nodeSelector: {disk: ssd}, " + smallPod, "kubectl label node {node} disk=ssd"
	registered := func(name, labels string) string {
		node := strings.Replace(taintedNode(name, time.Minute), "labels: {", "labels: {"+labels, 1)
		return strings.Replace(node, "metadata: {", fmt.Sprintf("metadata: {creationTimestamp: %q, ", stampAgo(time.Minute)), 1)
	}
	deleted := func(names ...string) string {
		var events []string
		for _, name := range names {
			events = append(events, fmt.Sprintf("metadata: {name: %[1]s.1, namespace: default}\ninvolvedObject: {kind: Node, name: %[1]s}\n"+
				"reason: RemovingNode\nlastTimestamp: %[2]q\n", name, stampAgo(4*time.Minute)))
		}
		return "-- list kube:/api/v1/namespaces/default/events?fieldSelector=reason%3DRemovingNode --\n" + strings.Join(events, "---\n")
	}
	cluster := func(waited, templateAge time.Duration, nodes ...string) string {
		web := pendingPod("web", onSSD, labelIsMissing, waited)
		return clusterOf(append(twoWorkers(), nodes...), web) + byName(web) + replicaSets(revisionsOf("web", templateAge, 0, onSSD))
	}
	const waited = 3 * time.Minute
	back := registered("x-1", "")
	drained := strings.Replace(taintedNode("s-1", waited, cordonTaint), "labels: {", "labels: {disk: ssd, ", 1)
	for name, tc := range map[string]struct{ cluster, want string }{
		"it has registered again":     {cluster(waited, aMonth, back) + deleted("x-1"), "fix object node/x-1 --set metadata.labels.disk=ssd"},
		"only an Event says which":    {cluster(waited, aMonth, registered("a-new", ""), back) + deleted("x-1"), anyNode},
		"the pod's node is deleted":   {cluster(waited, aMonth, back) + deleted("x-1", "s-1"), anyNode},
		"the pod's node is drained":   {cluster(waited, aMonth, back, drained) + deleted("x-1"), "fix object node/s-1 --remove spec.unschedulable"},
		"the label is restricted":     {strings.ReplaceAll(cluster(waited, aMonth, back), "disk:", "node-restriction.kubernetes.io/disk:") + deleted("x-1"), ""},
		"another node was deleted":    {cluster(waited, aMonth, back) + deleted("x-0"), anyNode},
		"two have registered again":   {cluster(waited, aMonth, back, registered("x-2", "")) + deleted("x-1", "x-2"), anyNode},
		"the workload is new":         {cluster(waited, waited, back) + deleted("x-1"), anyNode},
		"the pod waited before":       {cluster(time.Hour, aMonth, back) + deleted("x-1"), anyNode},
		"no node is new":              {cluster(waited, aMonth), anyNode},
		"the node is in another pool": {cluster(waited, aMonth, registered("x-1", "disk: hdd, ")) + deleted("x-1"), ""},
	} {
		got := firstRepair(t, tc.cluster)
		if isRight := got == tc.want || tc.want == "" && !strings.Contains(got, "x-1"); !isRight {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func TestAQuotaIsNotRaisedForARecentWorkloadThatNeverFitted(t *testing.T) {
	inEveryOrder([]string{
		rejectedByQuota("trainer", "4Ti", 8*time.Minute), rejectedByQuota("web", "1Gi", 3*time.Minute), rejectedByQuota("cart", "1Gi", 2*time.Minute),
	}, func(sets []string) {
		got := allRemedies(t, fullQuota+strings.Join(sets, "---\n"), controllers.FailedCreate)
		want := `this frees Deployment shop/cart and Deployment shop/web $ fix object resourcequota/small -n shop --set spec.hard["requests.memory"]=6Gi`
		if !strings.Contains(got, want) || strings.Contains(got, "trainer") {
			t.Errorf("got\n%swant %q", got, want)
		}
	})
}

func TestAQuotaIsNotRaisedForAMisfitBetweenTwoVictims(t *testing.T) {
	inEveryOrder([]string{
		rejectedByQuota("api", "1Gi", 10*time.Minute), rejectedByQuota("trainer", "4Ti", 8*time.Minute), rejectedByQuota("web", "1Gi", 3*time.Minute),
	}, func(sets []string) {
		got := firstRepair(t, fullQuota+strings.Join(sets, "---\n"), controllers.FailedCreate)
		if want := `fix object resourcequota/small -n shop --set spec.hard["requests.memory"]=6Gi`; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestAStuckFinalizerStartsNoRetiredOperator(t *testing.T) {
	terminating := fmt.Sprintf(`-- list kube:/api/v1/namespaces --
metadata: {name: old, deletionTimestamp: %[1]q}
spec: {finalizers: [kubernetes]}
status: {conditions: [{type: NamespaceFinalizersRemaining, status: "True", lastTransitionTime: %[1]q,
  message: "Some content in the namespace has finalizers remaining: cache.example.com/cleanup in 1 resource instances"}]}
`, stampAgo(20*time.Minute))
	for stopped, want := range map[time.Duration]bool{30 * time.Minute: true, 5 * time.Hour: false, aMonth: false} {
		lease := strings.Replace(operatorLease(operatorPod+"_1", 2*aMonth, stopped), "op-lock", "80807133.example.com", 1)
		got := allRemedies(t, lease+operatorWorkload(0, "")+terminating, namespaces.Stuck, leases.Flapping)
		if strings.Contains(got, "spec.replicas=1") != want || !strings.Contains(got, "cache.example.com/cleanup") {
			t.Errorf("stopped %s ago: got\n%s", stopped, got)
		}
	}
}
