package advise

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/filecopy"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/baseline"
)

// withFilesRestored returns the steps of a problem that has one of its own, in a run with some changed files.
func withFilesRestored(s *collectors.Snapshot, p diagnose.Problem, own advice.Step, files ...filecopy.Change) []advice.Step {
	run := Run{Snapshot: s}
	for _, f := range files {
		run.Drifts = append(run.Drifts, drift.OfFile(f))
	}
	return weighed(newCase(run, p), own)
}

func TestALinkedFileIsRestoredFirst(t *testing.T) {
	const file = "/etc/containerd/config.toml"
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	snapshot := collectors.Collect(t.Context(), capture.NewScript(now, 0), now, 0, collectors.Options{}).Snapshot
	changed := func(node string, age time.Duration, isInvalid bool) filecopy.Change {
		return filecopy.Change{
			Node: node, Unit: "containerd.service", Good: filecopy.Copy{Source: baseline.Backup, Digest: "good", Description: file + ".bak"},
			Version: host.Version{Role: host.Runtime, Type: host.RuntimeFile, Path: file, Digest: "bad", Modified: now.Add(-age), Invalid: isInvalid},
		}
	}
	pending := changed("cp-1", 2*time.Minute, true)
	pending.IsPending = true
	for name, tt := range map[string]struct {
		files   []filecopy.Change
		command string   // of the problem's own repair
		want    []string // the nodes on which the file is restored first
	}{
		"it was just edited":                {files: []filecopy.Change{changed("cp-1", 2*time.Minute, false)}, want: []string{"cp-1"}},
		"the edit is old":                   {files: []filecopy.Change{changed("cp-1", 5*time.Hour, false)}},
		"the edit is old, and invalid":      {files: []filecopy.Change{changed("cp-1", 5*time.Hour, true)}, want: []string{"cp-1"}},
		"it is on another node":             {files: []filecopy.Change{changed("cp-2", 2*time.Minute, true)}},
		"another node has the same edit":    {files: []filecopy.Change{changed("cp-1", 2*time.Minute, true), changed("cp-2", time.Minute, true)}, want: []string{"cp-1", "cp-2"}},
		"it has not been loaded":            {files: []filecopy.Change{pending}},
		"the own repair has a command":      {files: []filecopy.Change{changed("cp-1", 2*time.Minute, false)}, command: "systemctl restart containerd"},
		"a restart cannot load it, however": {files: []filecopy.Change{changed("cp-1", 2*time.Minute, true)}, command: "systemctl restart containerd", want: []string{"cp-1"}},
	} {
		v := (&checks.Verdict{Status: checks.Critical}).Observes(condition.RuntimeDown).On(condition.Runtime, "cp-1").During(now.Add(-time.Minute), time.Time{})
		problem := diagnose.Problem{Root: checks.Finding(*v), Condition: condition.RuntimeDown, Confidence: diagnose.Likely}
		own := advice.Step{What: "own", Role: checks.Repair}
		own.Line.Text = tt.command
		steps := withFilesRestored(snapshot, problem, own, tt.files...)
		if first := steps[0]; !slices.Equal(first.Place.Nodes, tt.want) || strings.HasPrefix(first.What, "restore the faulty lines of "+file) != (tt.want != nil) {
			t.Errorf("%s: got %q on %v first, want a restore on %v", name, first.What, first.Place.Nodes, tt.want)
		}
	}
}

func TestAnOutdatedCopyIsNamedButNotRestored(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	snapshot := collectors.Collect(t.Context(), capture.NewScript(now, 0), now, 0, collectors.Options{}).Snapshot
	lost := filecopy.Change{
		Node: "cp-1", Version: host.Version{Role: host.Kubelet, Type: host.KubeletFile, Path: "/config.yaml", Missing: true},
		Good: filecopy.Copy{Source: baseline.Backup, Description: "/config.yaml.bak"}, Outdated: &host.Trace{Kind: host.RestartTrace, At: now},
	}
	v := (&checks.Verdict{Status: checks.Critical}).Observes(condition.ProcessDown).On(condition.Kubelet, "cp-1")
	problem := diagnose.Problem{Root: checks.Finding(*v), Condition: condition.ProcessDown}
	restart := advice.Step{Role: checks.Repair}
	restart.Line.Text = "systemctl restart kubelet"
	steps := withFilesRestored(snapshot, problem, restart, lost)
	const want = "write /config.yaml again by hand; its latest copy, /config.yaml.bak, may lack a later change, because its program was restarted at 2026-03-01 12:00:00 UTC"
	if got := steps[0]; got.What != want || got.CanBePasted() {
		t.Errorf("got %q with the command %q", got.What, got.Line.Text)
	}
}
