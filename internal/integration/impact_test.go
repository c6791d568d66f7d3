package integration

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/cli"
	"github.com/ktriage/ktriage/internal/report"
)

const (
	allTainted = "0/4 nodes are available: 3 node(s) had untolerated taint {maintenance: true}, " +
		"1 node(s) had untolerated taint {node-role.kubernetes.io/control-plane: }."
	noSuchNode = "0/4 nodes are available: 4 node(s) didn't match Pod's node affinity/selector."
	noCPU      = "0/4 nodes are available: 4 Insufficient cpu."
	threeDays  = 72 * time.Hour
)

// finishedWorkloads lets pending see that no other kind of workload lacks pods.
const finishedWorkloads = `---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: idle, namespace: ops, generation: 1}
spec: {replicas: 0}
status: {observedGeneration: 1}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: idle, namespace: ops, generation: 1}
status: {observedGeneration: 1}
---
apiVersion: batch/v1
kind: Job
metadata: {name: done, namespace: ops, generation: 1}
status: {succeeded: 1, conditions: [{type: Complete, status: "True"}]}
`

func timeAgo(d time.Duration) string {
	return time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC).Add(-d).Format(time.RFC3339)
}

// waitingPods writes n unschedulable pods, spread over the namespaces.
func waitingPods(n int, app, message string, age time.Duration, namespaces ...string) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, `---
apiVersion: v1
kind: Pod
metadata: {name: %s-%d, namespace: %s, creationTimestamp: %q}
spec: {containers: [{name: app, image: app}]}
status:
  phase: Pending
  conditions:
  - {type: PodScheduled, status: "False", reason: Unschedulable, message: %q, lastTransitionTime: %[4]q}
`, app, i, namespaces[i%len(namespaces)], timeAgo(age), message)
	}
	return b.String()
}

// overQuota writes a ReplicaSet in each namespace whose pods a quota rejects.
func overQuota(pods int, age time.Duration, namespaces ...string) string {
	var b strings.Builder
	for _, ns := range namespaces {
		fmt.Fprintf(&b, `---
apiVersion: apps/v1
kind: Deployment
metadata: {name: try, namespace: %s, creationTimestamp: %q, generation: 1}
spec: {replicas: %d}
status: {observedGeneration: 1, unavailableReplicas: %[3]d}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  name: try-5d8f
  namespace: %[1]s
  creationTimestamp: %[2]q
  ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: try, uid: a, controller: true}]
spec: {replicas: %[3]d, selector: {matchLabels: {app: try}}}
status:
  replicas: 0
  conditions:
  - type: ReplicaFailure
    status: "True"
    reason: FailedCreate
    lastTransitionTime: %[2]q
    message: 'pods "try-5d8f-x" is forbidden: exceeded quota: team, requested: pods=1, used: pods=4, limited: pods=4'
`, ns, timeAgo(age), pods)
	}
	return b.String()
}

// onObjects runs a command on some objects, beside a Lease that dates them.
func onObjects(t *testing.T, objects string, args ...string) (stdout string, exit int) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "objects.yaml")
	clock := fmt.Sprintf("apiVersion: coordination.k8s.io/v1\nkind: Lease\nmetadata: {name: n1, namespace: kube-node-lease}\n"+
		"spec: {holderIdentity: n1, leaseDurationSeconds: 40, renewTime: %q}\n", strings.Replace(timeAgo(0), "Z", ".000000Z", 1))
	objects += finishedWorkloads
	if err := os.WriteFile(file, []byte(clock+objects), 0o600); err != nil {
		t.Fatal(err)
	}
	var out, errs bytes.Buffer
	exit = cli.Main(cli.Invocation{
		Args:  append(append([]string{"ktriage"}, args...), "--from", file),
		Stdin: strings.NewReader(""), Stdout: &out, Stderr: &errs,
		Getenv: func(string) string { return "" }, Now: time.Now,
	})
	if out.Len() == 0 {
		t.Fatalf("%v printed nothing: %s", args, errs.String())
	}
	return out.String(), exit
}

func TestImpactOrdersWorkloadTrouble(t *testing.T) {
	t.Parallel()
	everywhere := []string{"shop", "pay", "search", "mail", "web"}
	for _, tt := range []struct {
		name, objects string
		headline      string // matches the first problem of doctor
		cause         string // in the first cause of pending
		impact        impact.Level
		affected      impact.Affected
	}{
		{
			"a taint that evicted every workload precedes a quota",
			overQuota(2, time.Minute, "dev") + waitingPods(1, "gpu", noSuchNode, threeDays, "dev") +
				waitingPods(61, "web", allTainted, 4*time.Minute, everywhere...),
			`61 pods, such as \S+, have been unschedulable for up to 4m: .* the untolerated taint \{maintenance`, "maintenance",
			impact.Blocking, impact.Affected{Pods: 61, Namespaces: 5},
		},
		{
			"closed nodes block the cluster even if its pods are in one namespace",
			overQuota(2, time.Minute, "dev") + waitingPods(61, "web", allTainted, 4*time.Minute, "shop"),
			`61 pods, such as \S+, have been unschedulable`, "maintenance", impact.Blocking, impact.Affected{Pods: 61, Namespaces: 1, Namespace: "shop"},
		},
		{
			"one workload without a toleration does not",
			waitingPods(2, "web", allTainted, 4*time.Minute, "shop"),
			`2 pods, such as \S+, have been unschedulable`, "maintenance", impact.Limited, impact.Affected{Pods: 2, Namespaces: 1, Namespace: "shop"},
		},
		{
			"a full cluster blocks workloads",
			waitingPods(12, "web", noCPU, 10*time.Minute, everywhere...),
			"insufficient cpu", "cpu", impact.Blocking, impact.Affected{Pods: 12, Namespaces: 5},
		},
		{
			"quotas of one name in many namespaces are each their own",
			overQuota(5, time.Hour, everywhere...),
			`quota "team"`, "team", impact.Limited, impact.Affected{Pods: 5, Namespaces: 1, Namespace: "mail"},
		},
		{
			"a new quota failure is not filed under a chronic one",
			overQuota(3, threeDays, "dev") + overQuota(2, time.Minute, "shop"),
			`cannot create 2 pods because quota "team" is used up`, "team", impact.Limited, impact.Affected{Pods: 2, Namespaces: 1, Namespace: "shop"},
		},
		{
			"DNS precedes a larger application",
			waitingPods(8, "web", noSuchNode, 10*time.Minute, "shop") + waitingPods(2, "coredns", noCPU, time.Hour, "kube-system"),
			`2 pods, such as \S+, have been unschedulable for up to 1h: .* insufficient cpu`, "cpu",
			impact.Degraded, impact.Affected{Pods: 2, Namespaces: 1, Namespace: "kube-system"},
		},
		{
			"new trouble precedes larger chronic trouble in another namespace",
			overQuota(20, threeDays, "dev") + waitingPods(5, "gpu", noSuchNode, threeDays, "dev") +
				waitingPods(2, "web", noCPU, 10*time.Minute, "shop"),
			`2 pods, such as \S+, have been unschedulable for up to 10m: .* insufficient cpu`, "cpu",
			impact.Limited, impact.Affected{Pods: 2, Namespaces: 1, Namespace: "shop"},
		},
		{
			"and trouble that is only somewhat older",
			overQuota(3, 40*time.Minute, "dev") + waitingPods(2, "web", noCPU, 10*time.Minute, "shop"),
			"insufficient cpu", "cpu", impact.Limited, impact.Affected{Pods: 2, Namespaces: 1, Namespace: "shop"},
		},
		{
			"but not much larger trouble",
			waitingPods(6, "web", noCPU, time.Hour, "shop") + waitingPods(1, "gpu", noSuchNode, time.Minute, "dev"),
			`6 pods, such as \S+, have been unschedulable`, "cpu", impact.Limited, impact.Affected{Pods: 6, Namespaces: 1, Namespace: "shop"},
		},
		{
			"many pods of one namespace precede a few of another",
			overQuota(2, time.Minute, "dev") + waitingPods(30, "web", noCPU, time.Hour, "shop"),
			`30 pods, such as \S+, have been unschedulable`, "cpu", impact.Limited, impact.Affected{Pods: 30, Namespaces: 1, Namespace: "shop"},
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			text, exit := onObjects(t, tt.objects, "doctor", "-o", "json", "--fail-on", "critical")
			r, err := report.Read(strings.NewReader(text))
			if err != nil || len(r.Problems) == 0 {
				t.Fatalf("got no problem (%v):\n%s", err, text)
			}
			p := r.Problems[0]
			if !regexp.MustCompile(tt.headline).MatchString(p.Summary) || p.Impact != tt.impact {
				t.Errorf("got %s %q first, want %s %q", p.Impact, p.Summary, tt.impact, tt.headline)
			}
			if d := cmp.Diff(tt.affected, p.Affected); d != "" {
				t.Errorf("affected (-want +got):\n%s", d)
			}
			critical := tt.impact == impact.Blocking
			if (p.Status == checks.Critical) != critical || (exit == 2) != critical || (r.Totals.Critical > 0) != critical {
				t.Errorf("got status %s, exit code %d and %+v, want critical: %v", p.Status, exit, r.Totals, critical)
			}

			var table struct{ Groups []struct{ Cause string } }
			text, _ = onObjects(t, tt.objects, "pending", "-o", "json")
			if err := json.Unmarshal([]byte(text), &table); err != nil || len(table.Groups) == 0 {
				t.Fatalf("pending has no cause (%v):\n%s", err, text)
			}
			if got := table.Groups[0].Cause; !strings.Contains(got, tt.cause) {
				t.Errorf("pending: got %q first, want %q", got, tt.cause)
			}
		})
	}
}

func TestTheLargestGroupOfEventsHeadsTheirFinding(t *testing.T) {
	t.Parallel()
	event := func(namespace, pod, message string, age time.Duration) string {
		return fmt.Sprintf(`---
apiVersion: v1
kind: Event
metadata: {name: %[2]s.1, namespace: %[1]s}
involvedObject: {kind: Pod, namespace: %[1]s, name: %[2]s}
type: Warning
reason: Failed
message: %[3]q
count: 40
firstTimestamp: %[4]q
lastTimestamp: %[5]q
`, namespace, pod, message, timeAgo(age), timeAgo(5*time.Second))
	}
	objects := event("dev", "old", `Error: secret "token" not found`, threeDays)
	for i := range 4 {
		objects += event("shop", fmt.Sprint("web-", i), "Error: container has runAsNonRoot and image will run as root", 10*time.Minute)
	}
	text, _ := onObjects(t, objects, "doctor", "-ojson")
	r, err := report.Read(strings.NewReader(text))
	if err != nil || len(r.Problems) == 0 {
		t.Fatalf("got no problem (%v):\n%s", err, text)
	}
	want := impact.Affected{Pods: 4, Namespaces: 1, Namespace: "shop"}
	if p := r.Problems[0]; !cmp.Equal(p.Affected, want) {
		t.Errorf("got %q with %+v, want %+v", p.Summary, p.Affected, want)
	}
}

func TestSmallProblemsBelowAWorseOneAreOnlyHeadlines(t *testing.T) {
	t.Parallel()
	quota := overQuota(2, threeDays, "dev")
	both := quota + waitingPods(61, "web", allTainted, 4*time.Minute, "shop", "pay", "mail")
	const details = "ktriage explain replicaset-failedcreate"
	for _, tt := range []struct {
		objects, flag string
		want, not     []string
	}{
		{both, "-otext", []string{"61 pods in 3 namespaces cannot be scheduled",
			"Also WARNING ReplicaSet dev/try-5d8f cannot create 2 pods"}, []string{details}},
		{both, "-v", []string{details, "Impact: limited: 2 pods in namespace dev"}, nil},
		{overQuota(2, time.Hour, "a", "b", "c", "d", "e"), "-otext", []string{"ReplicaSet a/", "WARNING ReplicaSet b/", "WARNING ReplicaSet c/", "WARNING ReplicaSet d/", "ReplicaSet e/"}, nil},
		{both, "--full", []string{details, "Impact: limited: 2 pods in namespace dev"}, nil},
		{quota, "-otext", []string{details}, nil},
		{both, "-vomarkdown", []string{"## 1 smaller problem", "<summary>Details</summary>", details}, nil},
		{both, "-ohtml", []string{`<details class="minor">`, "61 pods in 3 namespaces cannot be scheduled"}, nil},
	} {
		got, _ := onObjects(t, tt.objects, "doctor", tt.flag)
		got = unwrapped(got)
		for _, s := range tt.want {
			if !strings.Contains(got, s) {
				t.Errorf("%s: no %q in:\n%s", tt.flag, s, got)
			}
		}
		for _, s := range tt.not {
			if strings.Contains(got, s) {
				t.Errorf("%s: got %q in:\n%s", tt.flag, s, got)
			}
		}
	}
}

func TestASuppressionForWarningsLapsesWithTheImpact(t *testing.T) {
	t.Parallel()
	config := filepath.Join(t.TempDir(), "config.yaml")
	rule := "suppressions:\n- {check: scheduler-unschedulable-pods, at-most: warning, reason: batch jobs queue, expires: 2099-01-01}\n"
	if err := os.WriteFile(config, []byte(rule), 0o600); err != nil {
		t.Fatal(err)
	}
	for pods, want := range map[int]int{2: 0, 61: 1} {
		text, _ := onObjects(t, waitingPods(pods, "web", allTainted, time.Hour, "shop"), "doctor", "-ojson", "--config", config)
		r, err := report.Read(strings.NewReader(text))
		if err != nil {
			t.Fatal(err)
		}
		if len(r.Problems) != want || r.Totals.Suppressed != 1-want {
			t.Errorf("%d pods: got %d problems and %d suppressed findings, want %d and %d", pods, len(r.Problems), r.Totals.Suppressed, want, 1-want)
		}
	}
}

func TestAComponentHasTheStatusOfTheProblemThatItCauses(t *testing.T) {
	t.Parallel()
	var r report.Report
	judgeRecording(t, recordingsDir+"slow-fsync-150ms.tar.gz", &r)
	p := r.Problems[0]
	if own := r.StatusOf(p.Check, p.Target); own != checks.Warning || p.Status != checks.Critical {
		t.Fatalf("got a %s cause of a %s problem, want a warning that causes a critical one", own, p.Status)
	}
	for _, c := range r.Components {
		if c.Component == p.Component && c.Status != checks.Critical {
			t.Errorf("got %s for %s, want critical", c.Status, c.Component)
		}
	}
}
