package run

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/leases"
	"github.com/ktriage/ktriage/checks/pods"
	"github.com/ktriage/ktriage/checks/webhooks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

var operatorNow = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

const (
	operatorPod    = "op-5d4c9b7c6d-x2x7z"
	operatorLogURL = "kube:/api/v1/namespaces/db/pods/" + operatorPod + "/log?container=manager&limitBytes=524288&tailLines=200&timestamps=true"

	// The statuses of the operator's pod.
	podReady = `conditions: [{type: Ready, status: "True"}], containerStatuses: [{name: manager, ready: true, state: {running: {}}}]`
	podExits = `containerStatuses: [{name: manager, restartCount: 4, state: {waiting: {reason: CrashLoopBackOff}}, ` +
		`lastState: {terminated: {exitCode: %d, reason: %s, finishedAt: "2026-01-02T03:03:35Z"}}}]`

	deniedList = `W0102 03:03:00.000000       1 reflector.go:569] failed to list *v1.Backup: backups.db.example.com is forbidden: ` +
		`User "system:serviceaccount:db:%s" cannot list resource "backups" in API group "db.example.com" at the cluster scope`
)

// operatorLease has the Lease of an operator, and one that is renewed.
func operatorLease(holder string, acquired, renewed time.Duration) string {
	ago := func(d time.Duration) string { return operatorNow.Add(-d).Format("2006-01-02T15:04:05.000000Z") }
	return fmt.Sprintf(`-- list kube:/apis/coordination.k8s.io/v1/leases?fieldSelector=metadata.namespace%%21%%3Dkube-node-lease --
metadata: {name: op-lock, namespace: db}
spec: {holderIdentity: %q, leaseDurationSeconds: 15, leaseTransitions: 1, acquireTime: %q, renewTime: %q}
---
metadata: {name: other, namespace: tools}
spec: {holderIdentity: other, leaseDurationSeconds: 15, renewTime: %q}
`, holder, ago(acquired), ago(renewed), ago(time.Second))
}

// operatorWorkload has Deployment db/op and, unless its status is empty, one pod.
func operatorWorkload(replicas int, podStatus string) string {
	pod := ""
	if podStatus != "" {
		pod = fmt.Sprintf(`metadata: {name: %s, namespace: db, labels: {app: op}}
spec: {nodeName: w-1, serviceAccountName: op, containers: [{name: kube-rbac-proxy}, {name: manager, resources: {limits: {cpu: 50m, memory: 128Mi}}}]}
status: {phase: Running, %s}
`, operatorPod, podStatus)
	}
	return fmt.Sprintf(`-- list kube:/api/v1/nodes --
metadata: {name: w-1}
-- list kube:/apis/apps/v1/namespaces/db/deployments --
metadata: {name: op, namespace: db}
spec: {replicas: %d, selector: {matchLabels: {app: op}}, template: {metadata: {labels: {app: op}}}}
---
metadata: {name: op-ui, namespace: db}
spec: {replicas: 1, selector: {matchLabels: {app: ui}}, template: {metadata: {labels: {app: ui}}}}
-- list kube:/apis/apps/v1/namespaces/db/statefulsets --
-- list kube:/apis/apps/v1/namespaces/db/daemonsets --
-- list kube:/api/v1/pods --
%[2]s-- list kube:/api/v1/namespaces/db/pods?labelSelector=app%%3Dop --
%[2]s`, replicas, pod)
}

// operatorLog repeats a line every 10 seconds until now.
func operatorLog(times int, line string) string {
	text := "-- get " + operatorLogURL + " --\n"
	for i := times - 1; i >= 0; i-- {
		text += operatorNow.Add(-time.Duration(i)*10*time.Second).Format(time.RFC3339Nano) + " " + line + "\n"
	}
	return text
}

// afterWorking puts a line from an hour ago at the start of a log.
func afterWorking(log string) string {
	return strings.Replace(log, " --\n", " --\n2026-01-02T02:04:05Z I0102 02:04:05.000000       1 controller.go:1] \"Starting workers\"\n", 1)
}

const operatorThrottled = `-- scrape kube:/api/v1/nodes/w-1/proxy/metrics/cadvisor --
container_cpu_cfs_periods_total{container="manager",id="/a",namespace="db",pod="` + operatorPod + `"} 1000 1767323045000
container_cpu_cfs_throttled_periods_total{container="manager",id="/a",namespace="db",pod="` + operatorPod + `"} 900 1767323045000
`

// operatorService has a Service without endpoints, and no APIService.
const operatorService = `-- list kube:/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations --
-- list kube:/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations --
-- list kube:/apis/apiextensions.k8s.io/v1/customresourcedefinitions --
-- list kube:/apis/apiregistration.k8s.io/v1/apiservices --
-- list kube:/api/v1/namespaces --
metadata: {name: db}
-- list kube:/api/v1/namespaces/db/services?fieldSelector=metadata.name%3Dop --
metadata: {name: op, namespace: db}
spec: {selector: {app: op}, ports: [{port: 443}]}
-- list kube:/apis/discovery.k8s.io/v1/endpointslices?labelSelector=kubernetes.io%2Fservice-name+in+%28op%29 --
`

const operatorAPIService = operatorService + `-- list kube:/apis/apiregistration.k8s.io/v1/apiservices --
metadata: {name: v1.db.example.com}
spec: {group: db.example.com, version: v1, service: {namespace: db, name: op}}
status: {conditions: [{type: Available, status: "False", reason: MissingEndpoints, lastTransitionTime: "2026-01-02T03:00:00Z"}]}
`

func operatorWebhook(resource string) string {
	return operatorService + `-- list kube:/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations --
metadata: {name: guard}
webhooks:
- name: guard.example.com
  failurePolicy: Fail
  namespaceSelector: {}
  objectSelector: {}
  clientConfig: {service: {namespace: db, name: op, port: 443}}
  rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [` + resource + `]}]
`
}

func evaluateOperator(t *testing.T, script string) Result {
	t.Helper()
	return evaluateTwice(t, Spec{
		Source: capture.NewScript(operatorNow, 0, txtar.Parse([]byte(script))), Started: operatorNow, Timeout: time.Minute,
		Checks: []*checks.Check{leases.Expired, leases.Flapping, webhooks.BackendMissing, webhooks.APIServiceUnavailable},
	})
}

func commandOf(r checks.Remedy) string {
	if r.Action == nil {
		return r.Command
	}
	return strings.Join(r.Action.Args(), " ")
}

func TestAFindingIsFollowedToItsWorkload(t *testing.T) {
	const (
		scaleUp  = "fix object deployment/op -n db --set spec.replicas=1"
		setLimit = "fix object deployment/op -n db --set spec.template.spec.containers[name=manager].resources.limits."
		restart  = "fix restart-workload deployment/op -n db"
		readLog  = "kubectl -n db logs " + operatorPod + " -c manager --tail=50"
		lostCRD  = `E0102 03:03:00.000000       1 reflector.go:158] Failed to watch *v1.Backup: failed to list *v1.Backup: ` +
			`the server could not find the requested resource (get backups.db.example.com)`
		noCRD = `E0102 03:03:00.000000       1 kind.go:71] "if kind is a CRD, it should be installed before calling Start" ` +
			`err="no matches for kind \"Backup\" in version \"db.example.com/v1\""`
	)
	expired, justAcquired := operatorLease(operatorPod+"_1", time.Hour, 2*time.Minute), operatorLease(operatorPod+"_1", time.Minute, time.Second)
	settled := operatorLease(operatorPod+"_1", time.Hour, time.Second)
	running, oomKilled := operatorWorkload(1, podReady), operatorWorkload(1, fmt.Sprintf(podExits, 137, "OOMKilled"))
	for _, tt := range []struct {
		name, script   string
		cause, command string // the start of the summary after the Deployment's name, and the first remedy's command
		confidence     diagnose.Confidence
	}{
		{"scaled to zero", expired + operatorWorkload(0, ""),
			"is scaled to 0 replicas, so nothing renews Lease db/op-lock", scaleUp, diagnose.Confirmed},
		{"scaled to zero after it released its Lease", operatorLease("", time.Hour, 2*time.Minute) + operatorWorkload(0, ""),
			"is scaled to 0 replicas, and nothing renews Lease db/op-lock", scaleUp, diagnose.Likely},
		{"OOM-killed", expired + oomKilled, "was OOM-killed 30s ago at the 128 MiB memory limit of container manager, so nothing renews",
			setLimit + "memory=256Mi", diagnose.Confirmed},
		{"throttled", expired + running + operatorThrottled, "has been throttled by the 50m CPU limit of container manager in 90% of its CPU periods",
			setLimit + "cpu=500m", diagnose.Likely},
		{"hung", expired + running + operatorLog(1, "I0102 03:00:00.000000       1 main.go:1] reconciled"),
			"is Ready but appears to hang", restart, diagnose.Likely},
		{"its log is forbidden", expired + running + "-- get " + operatorLogURL + " --\ngap: forbidden: not allowed\n",
			"is Ready but hangs or cannot write", restart, diagnose.Likely},
		{"an error that the catalogue lacks", expired + running + operatorLog(3, "E0102 03:03:00.000000       1 main.go:1] the ledger is sealed"),
			`keeps logging an error, and nothing renews Lease db/op-lock: "the ledger is sealed"`, restart, diagnose.Likely},
		{"it exits", expired + operatorWorkload(1, fmt.Sprintf(podExits, 1, "Error")) + operatorLog(1, "E0102 03:03:00.000000       1 main.go:1] the ledger is sealed"),
			`keeps exiting with code 1 in container manager (4 restarts), and nothing renews Lease db/op-lock: "the ledger is sealed"`, readLog, diagnose.Likely},
		{"it renews its Lease and may not list", justAcquired + running + operatorLog(4, fmt.Sprintf(deniedList, "op")),
			"lacks the RBAC permission to list backups.db.example.com, so", "", diagnose.Confirmed},
		{"it renews its Lease and lacks a CRD", justAcquired + running + operatorLog(4, noCRD),
			"needs an API that the cluster does not serve, so", "", diagnose.Confirmed},
		{"its first holder may not list", strings.Replace(justAcquired, "leaseTransitions: 1", "leaseTransitions: 0", 1) + running + operatorLog(4, fmt.Sprintf(deniedList, "op")),
			"lacks the RBAC permission to list backups.db.example.com, so", "", diagnose.Confirmed},
		{"a settled leader loses a permission", settled + running + afterWorking(operatorLog(4, fmt.Sprintf(deniedList, "op"))),
			"lacks the RBAC permission to list backups.db.example.com, so", "", diagnose.Confirmed},
		{"a settled leader loses its CRD", settled + running + afterWorking(operatorLog(4, lostCRD)),
			"needs an API that the cluster does not serve, so", "", diagnose.Confirmed},
		{"an APIService", operatorAPIService + operatorWorkload(0, ""),
			"is scaled to 0 replicas, so APIService v1.db.example.com is unavailable", scaleUp, diagnose.Confirmed},
		{"a webhook", operatorWebhook("configmaps") + operatorWorkload(0, ""),
			"is scaled to 0 replicas, so calls to ValidatingWebhookConfiguration guard fail", scaleUp, diagnose.Confirmed},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := evaluateOperator(t, tt.script)
			problems := r.Diagnosis.Problems
			if len(problems) != 1 {
				t.Fatalf("got %d problems, want 1", len(problems))
			}
			p := problems[0]
			if want := "Deployment db/op " + tt.cause; !strings.HasPrefix(p.Root.Summary, want) {
				t.Errorf("got %q, want it to start with %q", p.Root.Summary, want)
			}
			if steps := remediesOf(r, p.Root); len(steps) == 0 || commandOf(steps[0]) != tt.command {
				t.Errorf("got remedies %+v, want %q first", steps, tt.command)
			}
			if p.Confidence != tt.confidence || len(p.Candidates) > 0 {
				t.Errorf("got %s with the suspects %v, want %s and none", p.Confidence, p.Candidates, tt.confidence)
			}
		})
	}
}

func TestAWorkingOperatorIsNoProblem(t *testing.T) {
	justAcquired := operatorLease(operatorPod+"_1", time.Minute, time.Second) + operatorWorkload(1, podReady)
	for name, script := range map[string]string{
		"a settled leader has always been denied": operatorLease(operatorPod+"_1", time.Hour, time.Second) + operatorWorkload(1, podReady) +
			operatorLog(60, fmt.Sprintf(deniedList, "op")),
		"it may list but not watch": justAcquired + operatorLog(5, strings.Replace(fmt.Sprintf(deniedList, "op"), "cannot list", "cannot watch", 1)),
		"a user's manifest has an unknown kind": justAcquired +
			operatorLog(5, `E0102 03:03:00.000000       1 controller.go:1] cannot apply: no matches for kind "Widget" in version "example.com/v1"`),
		"it released its Lease and restarts once": operatorLease("", time.Hour, 30*time.Second) +
			operatorWorkload(1, "containerStatuses: [{name: manager, state: {terminated: {exitCode: 0}}}]"),
		"its log cannot be read":       justAcquired,
		"reconciles fail":              justAcquired + operatorLog(5, `E0102 03:03:00.000000       1 controller.go:1] "Reconciler error" err="the ledger is sealed"`),
		"one denial":                   justAcquired + operatorLog(1, fmt.Sprintf(deniedList, "op")),
		"a tenant's account is denied": justAcquired + operatorLog(5, fmt.Sprintf(deniedList, "tenant")),
		"it began to work afterwards": justAcquired + operatorLog(5, fmt.Sprintf(deniedList, "op")) +
			"2026-01-02T03:04:05Z I0102 03:04:05.000000       1 controller.go:1] \"Starting workers\"\n",
		"its successor is starting": operatorLease("", time.Hour, 30*time.Second) +
			operatorWorkload(1, "containerStatuses: [{name: manager, state: {waiting: {reason: ContainerCreating}}}]"),
	} {
		if problems := evaluateOperator(t, script).Diagnosis.Problems; len(problems) > 0 {
			t.Errorf("%s: got %q, want no problem", name, problems[0].Root.Summary)
		}
	}
}

func TestALeadersRepeatedErrorIsNotable(t *testing.T) {
	const failed = `E0102 03:03:00.000000       1 controller.go:1] "Reconciler error" err="the ledger is sealed"`
	settled := operatorLease(operatorPod+"_1", time.Hour, time.Second) + operatorWorkload(1, podReady)
	for times, want := range map[int]string{
		1: "",
		5: `Deployment db/op renews its Lease, but keeps logging an error: "Reconciler error: the ledger is sealed"`,
	} {
		got := ""
		for _, f := range evaluateOperator(t, settled+operatorLog(times, failed)).Findings {
			if f.Has(condition.Notable) && f.Status == checks.Info {
				got = f.Summary
			}
		}
		if got != want {
			t.Errorf("%d lines: got %q, want %q", times, got, want)
		}
	}
}

func TestALogGetsNoPermissionGranted(t *testing.T) {
	// kubectl create role would resolve "secret" to Secrets.
	line := strings.NewReplacer(`"backups"`, `"secret"`, `"db.example.com"`, `""`).Replace(fmt.Sprintf(deniedList, "op"))
	r := evaluateOperator(t, operatorLease(operatorPod+"_1", time.Minute, time.Second)+operatorWorkload(1, podReady)+operatorLog(4, line))
	steps := remediesOf(r, first(t, r))
	if slices.ContainsFunc(steps, func(r checks.Remedy) bool { return r.Command != "" && r.Risk != checks.ReadOnly }) {
		t.Errorf("got %+v, want only commands that read", steps)
	}
	if !slices.ContainsFunc(steps, func(r checks.Remedy) bool {
		return strings.HasPrefix(r.Command, "kubectl auth can-i list secret --as=")
	}) {
		t.Errorf("got %+v, want an access review", steps)
	}
	if !slices.ContainsFunc(steps, func(r checks.Remedy) bool { return strings.Contains(r.If, "lack this permission") }) {
		t.Errorf("got %+v, want a step for manifests that lack the permission", steps)
	}
}

func TestAHoldersNamesakeIsNotFollowed(t *testing.T) {
	const namesake = "-- list kube:/api/v1/pods --\nmetadata: {name: op-0, namespace: tenant}\n"
	r := evaluateOperator(t, operatorLease("op-0_1", time.Hour, 2*time.Minute)+"-- list kube:/api/v1/nodes --\nmetadata: {name: w-1}\n"+namesake)
	if leads := (Spec{}).judge().OperatorLeads(r); len(leads) != 1 || leads[0].Namespace != "db" {
		t.Errorf("got %+v, want one lead in namespace db", leads)
	}
}

func TestTheRepairOfAGuessedWorkloadHasConditions(t *testing.T) {
	r := evaluateOperator(t, operatorLease("", time.Hour, 2*time.Minute)+operatorWorkload(0, ""))
	step := remediesOf(r, first(t, r))[0]
	if step.If != "Deployment db/op is the controller in question" || step.Unless != "it was stopped on purpose" {
		t.Errorf("got %+v, want both conditions", step)
	}
}

func TestAWebhookThatRejectsItsOwnPodsIsNarrowedFirst(t *testing.T) {
	r := evaluateOperator(t, operatorWebhook("pods")+operatorWorkload(0, ""))
	steps := remediesOf(r, r.Diagnosis.Problems[0].Root)
	repairs := slices.DeleteFunc(slices.Clone(steps), func(r checks.Remedy) bool { return r.Risk == checks.ReadOnly })
	if len(repairs) < 2 || !strings.Contains(commandOf(repairs[0]), `NotIn, values: ["db"]`) || !strings.HasSuffix(commandOf(repairs[1]), "replicas=1") || !repairs[1].Then {
		t.Errorf("got %+v, want the exemption and then the scale-up", repairs)
	}
}

func TestAnOperatorsLogIsRedactedBeforeItIsCaptured(t *testing.T) {
	const secret = "hunter2hunter2"
	script := operatorLog(1, "cannot connect to postgres://app:"+secret+"@db:5432/app")
	src := redactingLogs(capture.NewScript(operatorNow, 0, txtar.Parse([]byte(script))))
	reply, err := src.Fetch(t.Context(), collectors.Request{Verb: collectors.Get, URL: operatorLogURL})
	if err != nil {
		t.Fatal(err)
	}
	if body, _ := io.ReadAll(reply.Body); strings.Contains(string(body), secret) || !strings.Contains(string(body), "cannot connect") {
		t.Errorf("got %q, want the line without its password", body)
	}
}

func TestAllThatOneWorkloadBreaksIsOneProblem(t *testing.T) {
	script := operatorWebhook("configmaps") + strings.TrimPrefix(operatorAPIService, operatorService) +
		operatorLease(operatorPod+"_1", time.Hour, 2*time.Minute) + operatorWorkload(1, fmt.Sprintf(podExits, 137, "OOMKilled"))
	problems := evaluateOperator(t, script).Diagnosis.Problems
	if len(problems) != 1 || len(problems[0].Symptoms) != 2 {
		t.Fatalf("got %+v, want one problem with two symptoms", problems)
	}
}

func TestWorkThatAQueueCannotAdmitIsAWarning(t *testing.T) {
	const script = `-- get kube:/version --
{"major": "1", "minor": "34", "gitVersion": "v1.34.3"}
-- list kube:/api/v1/pods?fieldSelector=status.phase%%3DPending --
metadata: {name: train, namespace: db, creationTimestamp: "2026-01-02T02:00:00Z"}
spec: {schedulingGates: [{name: kueue.x-k8s.io/admission}]}
status: {phase: Pending}
-- get kube:/apis/kueue.x-k8s.io/v1beta2/namespaces/db/workloads?limit=100 --
{"items": [{"metadata": {"name": "pod-train", "namespace": "db"}, "status": {"conditions": [
  {"type": "QuotaReserved", "status": "False", "reason": %q, "message": %q, "lastTransitionTime": %q}]}}]}
`
	for _, tt := range []struct {
		reason, message, since string
		want                   checks.Status
	}{
		{"Inadmissible", "LocalQueue batch doesn't exist", "2026-01-02T02:00:00Z", checks.Warning},
		{"Inadmissible", "LocalQueue batch doesn't exist", "2026-01-02T03:04:00Z", checks.Info},
		{"Pending", "insufficient unused quota for cpu", "2026-01-02T02:00:00Z", checks.Info},
	} {
		source := capture.NewScript(operatorNow, 0, txtar.Parse(fmt.Appendf(nil, script, tt.reason, tt.message, tt.since)))
		f := evaluateTwice(t, Spec{Source: source, Started: operatorNow, Timeout: time.Minute, Checks: []*checks.Check{pods.Gated}}).Findings[0]
		if f.Status != tt.want || !strings.Contains(f.Summary, tt.message) {
			t.Errorf("%s since %s: got %s %q, want %s with the condition's message", tt.reason, tt.since, f.Status, f.Summary, tt.want)
		}
	}
}

func TestYoungWorkIsAProblemOnlyIfItsControllerIsDown(t *testing.T) {
	young := strings.Replace(operatorAPIService, "03:00:00Z", "03:03:50Z", 1)
	starting := `containerStatuses: [{name: manager, state: {waiting: {reason: ContainerCreating}}}]`
	for _, tt := range []struct{ name, workload, want string }{
		{"it is scaled to zero", operatorWorkload(0, ""), "Deployment db/op is scaled to 0 replicas"},
		{"it crashes", operatorWorkload(1, fmt.Sprintf(podExits, 1, "Error")), "Deployment db/op keeps exiting with code 1"},
		{"its new pod is starting", operatorWorkload(1, starting), ""},
		{"its pod is being replaced", operatorWorkload(1, ""), ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got := ""
			for _, p := range evaluateOperator(t, young+tt.workload).Diagnosis.Problems {
				got += p.Root.Summary
			}
			if !strings.HasPrefix(got, tt.want) || (tt.want == "" && got != "") {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
