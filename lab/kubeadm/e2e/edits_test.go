//go:build kubeadm

package e2e

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
	"github.com/ktriage/ktriage/lab/repair"
)

// Exit codes of ktriage fix.
const editRefused, editFailed = 4, 5

// A wrongEdit breaks what works.
type wrongEdit struct {
	view view
	args string
	// content is a script that prints all that must be the same in the end.
	content string
}

func files(pattern string) string {
	return "stat -c '%n %a %U:%G' " + pattern + "; sha256sum " + pattern
}

var (
	allManifests = files("$(find /etc/kubernetes/manifests -type f | sort)")

	wrongManifest   = wrongEdit{node, "manifest kube-scheduler --set-flag leader-elect=perhaps", allManifests}
	wrongKubeconfig = wrongEdit{node, "kubeconfig scheduler --set-server https://10.88.0.11:6444", files("/etc/kubernetes/scheduler.conf")}
	wrongKubelet    = wrongEdit{node, "kubelet-config --set authorization.mode=Nobody", files("/var/lib/kubelet/config.yaml")}
	wrongObject     = wrongEdit{
		workstation, "object service/kube-dns -n kube-system --set spec.selector.k8s-app=typo",
		"kubectl -n kube-system get service kube-dns -o json | jq 'del(.metadata.resourceVersion)'",
	}
)

// TestEdits makes wrong edits of each kind on a customised cluster.
func TestEdits(t *testing.T) {
	long(t)
	lab := up(t, kubeadm.Options{Nodes: 1, Customised: true})
	t.Run("healthy", func(t *testing.T) {
		wantHealthy(t, lab, kubeadm.Fault{})
		testViews(t, lab, "healthy-customised", "A kubeadm cluster with customised manifests and backup copies.", node, workstation)
	})
	ofFiles := []wrongEdit{wrongManifest, wrongKubeconfig, wrongKubelet}
	t.Run("rollback", func(t *testing.T) {
		for _, e := range append(ofFiles, wrongObject) {
			t.Run(e.kind(), func(t *testing.T) { e.testRollback(t, lab) })
		}
	})
	t.Run("functions", func(t *testing.T) { testEditedFunctions(t, lab) })
	t.Run("kill", func(t *testing.T) {
		for _, e := range append(ofFiles, wrongObject) {
			for _, stage := range []string{"saved", "applied", "verifying", "restoring", "restored"} {
				t.Run(e.kind()+" "+stage, func(t *testing.T) { e.testKill(t, lab, stage) })
			}
		}
		wantHealthy(t, lab, kubeadm.Fault{})
	})
	t.Run("backup", func(t *testing.T) { testDifferingBackup(t, lab) })
}

func (e wrongEdit) kind() string { return strings.Fields(e.args)[0] }

func (e wrongEdit) command(timeout string) []string {
	return strings.Fields("fix " + e.args + " --yes --timeout=" + timeout)
}

func (e wrongEdit) machine(lab *kubeadm.Lab) kubeadm.Machine {
	if e.view.onNode {
		return lab.Nodes[0]
	}
	return lab.Workstation
}

// testRollback gives the edit long enough for a right one to be verified.
func (e wrongEdit) testRollback(t *testing.T, lab *kubeadm.Lab) {
	m := e.machine(lab)
	wantSame := remember(t, m, e.content)
	out, err := m.Ktriage(t.Context(), e.command("30s")...)
	must(t, err)
	t.Log(out.Stdout, out.Stderr)
	if want := "the previous content was restored"; out.Exit != editFailed || !strings.Contains(out.Stderr, want) {
		t.Errorf("got exit code %d, want %d and %q", out.Exit, editFailed, want)
	}
	wantSame()
	wantFinished(t, m)
	wantHealthy(t, lab, kubeadm.Fault{})
}

// atStage runs ktriage as $pid, and a script as soon as ktriage names the stage.
func atStage(t *testing.T, m kubeadm.Machine, stage, script string, args ...string) (id string) {
	t.Helper()
	out, err := m.Command(t.Context(), append([]string{"bash", "-ec", `exec 3< <(exec ktriage "$@" 2>&1); pid=$!
		while IFS= read -r line <&3; do
			echo "$line"
			if [[ $line == *": $0: "* ]]; then ` + script + `; cat <&3; exit; fi
		done; exit 1`, stage}, args...)...).CombinedOutput()
	t.Logf("%s$ ktriage %s\n%s", m.Name, strings.Join(args, " "), out)
	match := regexp.MustCompile(`edit (\w+): ` + stage).FindSubmatch(out)
	if err != nil || match == nil {
		t.Fatalf("the edit was not stopped at the stage %q: %v", stage, err)
	}
	return string(match[1])
}

// testKill wants doctor to name the killed edit, and its first step to restore the content.
func (e wrongEdit) testKill(t *testing.T, lab *kubeadm.Lab, stage string) {
	m := e.machine(lab)
	wantSame := remember(t, m, e.content)
	// No edit is verified within this time, so the restore follows at once.
	id := atStage(t, m, stage, "kill -KILL $pid", e.command("3s")...)

	report, err := m.Doctor(t.Context(), "--window=1s")
	must(t, err)
	i := slices.IndexFunc(report.Problems, func(p matrix.Problem) bool { return strings.Contains(p.Summary, id) })
	if i < 0 {
		t.Errorf("doctor does not name edit %s:\n%s", id, report)
		ktriage(t, m, 0, "fix", "undo", id, "--yes") // for the tests that follow
		return
	}
	t.Log(report.Problems[i].Finding)
	steps := repairs(report.Problems[i])
	if len(steps) == 0 {
		t.Fatal("doctor prints no step that ends it")
	}
	paste(t, m, steps[0])
	wantSame()
	wantFinished(t, m)
}

// testDifferingBackup gives up what the kubelet runs, so that the operator's edit takes effect.
func testDifferingBackup(t *testing.T, lab *kubeadm.Lab) {
	f, err := kubeadm.FindFault("manifest-backup")
	must(t, err)
	must(t, lab.Inject(t.Context(), f))
	m := lab.Nodes[0]
	wantSame := remember(t, m, files("/etc/kubernetes/manifests/*.yaml"))
	report := doctor(t, lab, node)
	i := slices.IndexFunc(report.Problems, func(p matrix.Problem) bool { return f.Cause.Matches(p.Check, p.Target, p.Summary) })
	if i < 0 {
		t.Fatalf("doctor does not name the backup:\n%s", report)
	}
	steps := repairs(report.Problems[i])
	if len(steps) != 1 || !strings.Contains(steps[0].Command, "--remove-copy kube-scheduler.yaml.bak") || steps[0].GivesUp == "" {
		t.Fatalf("got %+v, want the removal of the backup, with what it gives up", steps)
	}
	paste(t, m, steps[0])
	wantSame()
	wantHealthy(t, lab, f)
}

func repairs(p matrix.Problem) []matrix.Remedy {
	return slices.DeleteFunc(slices.Clone(p.Steps), func(s matrix.Remedy) bool { return s.Role != matrix.Repair })
}

// paste follows a step of a report that was made on m.
func paste(t *testing.T, m kubeadm.Machine, step matrix.Remedy) {
	t.Helper()
	if got := step.Machines(); len(got) != 1 || got[0] != "" && got[0] != m.Name {
		t.Fatalf("the step is for %q, want %s: %s", got, m.Name, step.Title)
	}
	must(t, repair.Operator{Log: t.Output()}.PasteOn(t.Context(), m.Command, step))
}

// remember runs a script, and returns a test that it prints the same again.
func remember(t *testing.T, m kubeadm.Machine, script string) (wantSame func()) {
	t.Helper()
	want, err := m.Output(t.Context(), script)
	must(t, err)
	return func() {
		t.Helper()
		if got, err := m.Output(t.Context(), script); err != nil || got != want {
			t.Errorf("on %s, got %v\n%s\nwant\n%s", m.Name, err, got, want)
		}
	}
}

func wantFinished(t *testing.T, m kubeadm.Machine) {
	t.Helper()
	out, err := m.Output(t.Context(), "ktriage fix undo --list")
	if err != nil || strings.Contains(out, "unfinished") || strings.Contains(out, "running") {
		t.Errorf("an edit has not ended: %v\n%s", err, out)
	}
}

// wantHealthy waits for the lab's own probes, and those of a fault.
func wantHealthy(t *testing.T, lab *kubeadm.Lab, f kubeadm.Fault) {
	t.Helper()
	for deadline := time.Now().Add(3 * time.Minute); ; time.Sleep(time.Second) {
		if err := lab.Probes(t.Context(), f).Err(); err == nil || time.Now().After(deadline) {
			must(t, err)
			return
		}
	}
}
