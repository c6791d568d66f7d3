package kubeadm

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestForeignDirectoryIsKept(t *testing.T) {
	dir := t.TempDir()
	if _, err := Up(t.Context(), dir, Options{Nodes: 1}, io.Discard); err == nil || !strings.Contains(err.Error(), "exists") {
		t.Errorf("Up: got %v, want a refusal", err)
	}
	if err := Down(t.Context(), dir); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(dir); err != nil {
		t.Errorf("Down removed a directory that is no lab: %v", err)
	}
}

// A fault's script must never run on the host because a dead machine's PID was reused.
func TestReusedPIDIsNoMachine(t *testing.T) {
	m := Machine{Name: "cp-1", dir: t.TempDir()}
	if err := os.Mkdir(m.path("root"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(m.path("pid"), []byte(strconv.Itoa(os.Getpid())), 0o644); err != nil {
		t.Fatal(err)
	}
	if err := m.Command(t.Context(), "true").Err; err == nil || !strings.Contains(err.Error(), "not running") {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestCgroupDirs(t *testing.T) {
	got := cgroupDirs("3:cpu,cpuacct:/user.slice\n1:name=systemd:/a:b\n0::/\n")
	want := []string{"cpu,cpuacct/user.slice", "systemd/a:b", "unified"}
	if !slices.EqualFunc(got, want, func(g, w string) bool { return g == filepath.Join(cgroupRoot, w) }) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFaultsAreComplete(t *testing.T) {
	for _, f := range append(Faults(), LayoutFaults()...) {
		if _, err := output(exec.Command("bash", "-nc", faultHelpers+f.Inject+"\n"+f.Effect+"\n"+f.Gone)); err != nil {
			t.Errorf("%s: %v", f.Name, err)
		}
		if f.Effect == "" || f.Pending == nil && (f.Cause.Target == "" || f.Cause.Says == "") {
			t.Errorf("%s lacks an effect, a cause or a target", f.Name)
		}
	}
}

// TestCausesMatchTheRecordings finds an expectation that a reworded summary has outdated, without a cluster.
func TestCausesMatchTheRecordings(t *testing.T) {
	firstProblem := regexp.MustCompile(`(?m)^problem \S+ (\S+) (.+?): (.*)`)
	recorded := 0
	for _, f := range append(Faults(), LayoutFaults()...) {
		names := []string{f.Name}
		if !f.NodeOnly {
			names = append(names, f.Name+"-workstation")
		}
		for _, name := range names {
			golden, err := os.ReadFile("../../internal/integration/testdata/golden/kubeadm/" + name + ".txt")
			if errors.Is(err, os.ErrNotExist) {
				continue
			} else if err != nil {
				t.Fatal(err)
			}
			recorded++
			if m := firstProblem.FindStringSubmatch(string(golden)); m == nil || !f.Cause.Matches(m[1], m[2], m[3]) {
				t.Errorf("%s: got %q, want %s", name, firstProblem.Find(golden), f.Cause)
			}
		}
	}
	if recorded == 0 {
		t.Error("no fault has a golden file")
	}
}

func TestProductionExcludesOtherOptions(t *testing.T) {
	for _, o := range []Options{{Nodes: 3}, {Nodes: 1, Kubernetes: "1.30"}, {Nodes: 1, NoCNI: true}, {Nodes: 1, Customised: true}} {
		o.Production = true
		if _, err := newLab(t.TempDir(), o); err == nil || !strings.Contains(err.Error(), "production") {
			t.Errorf("%+v: got %v, want a refusal", o, err)
		}
	}
}
