//go:build kubeadm

package e2e

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

var upgradeCaptures = flag.String("upgrade-captures", "", "save the captures of TestReadiness in this `directory`")

// TestReadiness compares the answer of doctor --upgrade-to with what a real upgrade does.
func TestReadiness(t *testing.T) {
	long(t)
	remote := view{"ssh", false, []string{"--ssh", "--probe"}}
	for _, c := range []struct {
		view       view
		to33, to34 hop
	}{
		{remote, cleanHop, cleanHop},
		{withProbe, apiServerFlag, kubeletFlag},
		{remote, kubeletGate, schedulerGate},
		{withProbe, strictBudget, staticPodReference},
	} {
		t.Run(c.to33.name+","+c.to34.name, func(t *testing.T) {
			lab := up(t, kubeadm.Options{Nodes: 1, Kubernetes: "1.32"})
			t.Run("1.33", hopRun{c.to33, lab, c.view, "1.33"}.test)
			if lab.Options.Kubernetes != "1.32" {
				t.Run("1.34", hopRun{c.to34, lab, c.view, "1.34"}.test)
			}
		})
	}
}

type hopRun struct {
	hop
	lab  *kubeadm.Lab
	view view
	to   string
}

// test has a subtest for each part, so that -resume with -skip continues after a failure.
func (h hopRun) test(t *testing.T) {
	part := func(name string, f func(*testing.T)) {
		if !t.Run(name, f) {
			t.FailNow()
		}
	}
	part("plant", h.setUp)
	u, err := h.lab.PrepareUpgrade(t.Context(), h.to, t.Output())
	must(t, err)
	u.ManifestTimeout = 3 * time.Minute
	t.Run("check", h.check) // after a wrong answer, the upgrade still shows the right one

	for _, stage := range kubeadm.Stages() {
		repeat := true
		if stage == h.breaks {
			part("break", func(t *testing.T) { repeat = h.wantBroken(t, u) })
			part("change", h.change)
		}
		if repeat {
			part(string(stage), func(t *testing.T) {
				if stage == h.breaks && stage == kubeadm.RunKubeadm { // its preflight check runs a Job
					wantHealthy(t, h.lab, kubeadm.Fault{})
				}
				must(t, u.Run(t.Context(), h.lab.Nodes[0], stage))
			})
		}
	}
	must(t, u.Finish(t.Context()))
	wantHealthy(t, h.lab, kubeadm.Fault{Name: h.name, Gone: h.works})
	wantRelease(t, h.lab, h.to)
	if h.manualFlag != "" {
		args, err := h.lab.Nodes[0].Output(t.Context(), "pgrep -af '^kube-controller-manager '")
		if err != nil || strings.Contains(args, h.manualFlag) {
			t.Errorf("got %q and %v, want no %s", args, err, h.manualFlag)
		}
	}
}

// script runs one script with the helpers of faults and hops, then waits for another to succeed.
func (h hopRun) script(ctx context.Context, do, until string) error {
	return h.lab.Inject(ctx, kubeadm.Fault{Name: h.name, Inject: hopHelpers + do, Effect: hopHelpers + until})
}

// setUp also shows that the blocker is harmless on the running version.
func (h hopRun) setUp(t *testing.T) {
	must(t, h.script(t.Context(), h.plant, h.planted))
	if h.manualFlag != "" {
		must(t, h.script(t.Context(), "add kube-controller-manager "+h.manualFlag+"=100", "mirrored kube-controller-manager "+h.manualFlag))
	}
	wantHealthy(t, h.lab, kubeadm.Fault{})
}

func (h hopRun) operator() kubeadm.Machine {
	if h.view.onNode {
		return h.lab.Nodes[0]
	}
	return h.lab.Workstation
}

// check gives the restarts of the planting, or of the previous hop, as long to clear as a repaired fault.
func (h hopRun) check(t *testing.T) {
	for deadline := time.Now().Add(matrix.ClearWithin); ; {
		last := time.Now().After(deadline)
		err := h.judge(h.ask(t))
		if err == nil || last {
			must(t, err)
			return
		}
		t.Logf("repeating the check: %v", err)
	}
}

// upgradeReport is the shared file with the latest answer.
const upgradeReport = "upgrade.json"

func (h hopRun) ask(t *testing.T) (result string, r matrix.Report) {
	name := fmt.Sprintf("upgrade-%s-%s-%d.tar.gz", h.to, h.name, time.Now().Unix())
	out, err := h.operator().Ktriage(t.Context(),
		append([]string{"doctor", "--output=json", "--upgrade-to=" + h.to, "--record=/shared/" + name}, h.view.flags...)...)
	must(t, err)
	r, err = matrix.ParseReport([]byte(out.Stdout), out.Stderr, out.Exit)
	must(t, err)
	var answer struct{ Upgrade struct{ Result string } }
	must(t, json.Unmarshal([]byte(out.Stdout), &answer))
	t.Logf("%s, %s", answer.Upgrade.Result, r)
	must(t, os.WriteFile(h.lab.Shared(upgradeReport), []byte(out.Stdout), 0o644))
	if *upgradeCaptures != "" {
		capture, err := os.ReadFile(h.lab.Shared(name))
		must(t, err)
		must(t, os.MkdirAll(*upgradeCaptures, 0o755))
		must(t, os.WriteFile(filepath.Join(*upgradeCaptures, name), capture, 0o644))
	}
	return answer.Upgrade.Result, r
}

func (h hopRun) judge(result string, r matrix.Report) error {
	var blockers, edits []string
	for _, p := range r.Problems {
		if p.Status == "critical" {
			blockers = append(blockers, p.Summary)
		} else if p.Check == "upgrade-manual-edits" {
			edits = append(edits, p.Summary)
		}
	}
	only := func(got []string, want string) bool {
		return want == "" && len(got) == 0 || want != "" && len(got) == 1 && strings.Contains(got[0], want)
	}
	want, exits := "go", []int{0, 1}
	if h.blocker != "" {
		want, exits = "no-go", []int{2}
	}
	switch {
	case result != want || !slices.Contains(exits, r.Exit):
		return fmt.Errorf("got %q with exit code %d, want %q with %v", result, r.Exit, want, exits)
	case !only(blockers, h.blocker):
		return fmt.Errorf("got the blockers %q, want %q", blockers, h.blocker)
	case !only(edits, h.manualFlag):
		return fmt.Errorf("got the manual edits %q, want %q", edits, h.manualFlag)
	}
	return nil
}

// wantBroken runs the stage despite the blocker, and reports whether its command failed.
// It looks for the damage meanwhile, since a rollback deletes the failed pod's log.
func (h hopRun) wantBroken(t *testing.T, u *kubeadm.Upgrade) (failed bool) {
	shown := make(chan error)
	go func() { shown <- h.script(t.Context(), "", "exec >/shared/broken.log\n"+h.broken) }()
	err := u.Run(t.Context(), h.lab.Nodes[0], h.breaks)
	t.Logf("%s: error %v", h.breaks, err)
	must(t, <-shown)
	logged, readErr := os.ReadFile(h.lab.Shared("broken.log"))
	must(t, readErr)
	t.Logf("%s", logged)
	if h.failure != "" && (err == nil || !strings.Contains(err.Error(), h.failure)) {
		t.Fatalf("want an error with %q", h.failure)
	}
	return err != nil
}

// change follows the steps that were printed before the upgrade.
func (h hopRun) change(t *testing.T) {
	saved, err := os.ReadFile(h.lab.Shared(upgradeReport))
	must(t, err)
	var r matrix.Report
	must(t, json.Unmarshal(saved, &r))
	var steps []matrix.Remedy
	for _, p := range r.Problems {
		if strings.Contains(p.Summary, h.blocker) {
			steps = slices.DeleteFunc(p.Steps, func(s matrix.Remedy) bool { return s.Risk == "read-only" })
		}
	}
	if !slices.EqualFunc(steps, h.changes, func(s matrix.Remedy, c printedChange) bool {
		return strings.Contains(s.Title, c.title) && (s.Command == "") == (c.manual != "")
	}) {
		t.Fatalf("got the steps %+v, want %+v", steps, h.changes)
	}
	must(t, h.script(t.Context(), "", "k get --raw /readyz")) // kubeadm does not wait for its rollback
	for i, step := range steps {
		t.Log(step.Title)
		m, c := h.operator(), h.changes[i]
		if step.OnNode() {
			m = h.lab.Nodes[0]
		}
		if c.manual != "" {
			must(t, h.script(t.Context(), c.manual, ""))
			continue
		}
		if c.editor != "" {
			step.Command = fmt.Sprintf(`KUBE_EDITOR="sed -i '%s'" %s`, c.editor, step.Command)
		}
		paste(t, m, step)
	}
}
