package advise

import (
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/setup"
)

func TestALinkedSettingIsRevertedFirst(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	snapshot := collectors.Collect(t.Context(), capture.NewScript(now, 0), now, 0, collectors.Options{}).Snapshot
	change := func(flag string, program condition.Program, age time.Duration, serves condition.Kind) checks.Finding {
		v := &checks.Verdict{Status: checks.Info, Target: collectors.Target{Component: collectors.Topology, Name: flag, Node: "cp-1"}}
		setup.Suspect{Setting: "--" + flag, At: now.Add(-age), Edit: setup.Added, Serves: []condition.Kind{serves}, Words: [][]string{{"--" + flag}}}.Mark(v)
		file := &edit.File{Kind: edit.Manifest, Name: string(program), Changes: []edit.Change{{Op: edit.RemoveFlag, Name: flag}}, Revert: &edit.Revert{}}
		return checks.Finding(*v.On(program, "cp-1").OnlyRemedy(checks.Remedy{Title: flag, Action: file, On: "cp-1", Risk: checks.Disruptive}))
	}
	profile := change("profile", condition.Scheduler, 2*time.Minute, condition.ScheduleFails)
	oldProfile := change("profile", condition.Scheduler, 40*time.Minute, condition.ScheduleFails)
	plugin := change("plugin", condition.APIServer, 2*time.Minute, condition.AdmitFails)
	policy := change("policy", condition.APIServer, 2*time.Minute, condition.AdmitFails)
	logs := change("logs", condition.APIServer, 2*time.Minute, condition.ReachKubeletsFails)
	for name, tt := range map[string]struct {
		changes []checks.Finding
		cause   condition.Kind
		quote   string
		command string // of the problem's own repair
		want    string
	}{
		"it serves the failing function":    {changes: []checks.Finding{plugin, profile}, want: "profile"},
		"the error names it":                {changes: []checks.Finding{profile, logs}, quote: "bad --logs", want: "logs"},
		"it is old":                         {changes: []checks.Finding{oldProfile}, want: "own"},
		"it is old, but named":              {changes: []checks.Finding{oldProfile}, quote: "bad --profile", want: "profile"},
		"it serves another function":        {changes: []checks.Finding{logs}, want: "own"},
		"it serves a needed function":       {changes: []checks.Finding{plugin}, want: "own"},
		"it is routine":                     {changes: []checks.Finding{change("v", condition.Scheduler, 2*time.Minute, condition.ScheduleFails)}, want: "own"},
		"two serve the failing function":    {changes: []checks.Finding{profile, change("master", condition.Scheduler, 2*time.Minute, condition.ScheduleFails)}, want: "own"},
		"two serve a needed function":       {changes: []checks.Finding{plugin, policy}, want: "own"},
		"the cause is known, and elsewhere": {changes: []checks.Finding{plugin}, cause: condition.DiskFull, want: "own"},
		"the own repair has a command":      {changes: []checks.Finding{profile}, command: "kubectl uncordon a", want: "own"},
	} {
		root := checks.Finding{Status: checks.Critical}
		root.Quotes = []checks.Quote{{Text: tt.quote}}
		root.Observation.Kind, root.Observation.During.From = condition.PodsNotScheduled, now.Add(-time.Minute)
		problem := diagnose.Problem{Root: root, Condition: root.Observation.Kind, Confidence: diagnose.Likely}
		if tt.cause != "" {
			problem.Condition, problem.Confidence = tt.cause, diagnose.Confirmed
		}
		own := advice.Step{What: "own", Role: checks.Repair}
		own.Line.Text = tt.command
		run := Run{Snapshot: snapshot, Findings: tt.changes, Drifts: judge.DriftsIn(tt.changes)}
		steps := weighed(newCase(run, problem), own)
		named := revertedSettings(newCase(run, problem).weigh(alone(own), situation.Refusals{}).ranked)
		if got := steps[0].What; got != tt.want || len(named) != len(steps)-1 {
			t.Errorf("%s: got %q first, and %d changes for %d steps; want %q", name, got, len(named), len(steps), tt.want)
		}
	}
}

func TestOneMistakeIsRevertedWhereverItFails(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	snapshot := collectors.Collect(t.Context(), capture.NewScript(now, 0), now, 0, collectors.Options{}).Snapshot
	const loopback = "https://127.0.0.1:6443"
	changed := func(node, server string) checks.Finding {
		v := &checks.Verdict{Status: checks.Info, Target: collectors.Target{Component: collectors.Topology, Name: node, Node: node}}
		file := &edit.File{Kind: edit.Kubeconfig, Name: "scheduler", Changes: []edit.Change{{Op: edit.SetServer, Name: "https://" + node}}}
		f := checks.Finding(*v.On(condition.Scheduler, node).OnlyRemedy(checks.Remedy{Title: node, Action: file, On: node, Risk: checks.Disruptive}))
		f.Check, f.Change = "drift", &condition.Change{Setting: "server", New: server, Words: [][]string{{server}}}
		f.Observation.Kind = condition.ConfigChanged
		return f
	}
	failing := func(node string, kind condition.Kind) checks.Finding {
		f := checks.Finding{Status: checks.Warning}
		f.Observation.Kind, f.Observation.Entity = kind, condition.Entity{Program: condition.Scheduler, Node: node}
		if node != "unnamed" {
			f.Quotes = []checks.Quote{{Text: `Get "https://127.0.0.1:6443/version": tls: failed to verify certificate`}}
		}
		return f
	}
	findings := []checks.Finding{
		changed("blamed", loopback), failing("blamed", condition.CertNameMismatch),
		changed("alike", loopback), failing("alike", condition.CertNameMismatch),
		changed("works", loopback),
		changed("unnamed", loopback), failing("unnamed", condition.CertNameMismatch),
		changed("other-failure", loopback), failing("other-failure", condition.DiskFull),
		changed("other-value", "proxy"), failing("other-value", condition.CertNameMismatch),
	}
	run := Run{Snapshot: snapshot, Findings: findings, Checks: []*checks.Check{{ID: "drift"}}}
	p := newCase(run, diagnose.Problem{Root: findings[0], Symptoms: []diagnose.Symptom{{Finding: findings[1]}}, Confidence: diagnose.Confirmed})
	var got []string
	for _, step := range advice.Flatten(p.cover(p.repairsOf(findings[0]))) {
		got = append(got, step.What)
	}
	if want := []string{"blamed", "alike"}; !slices.Equal(got, want) {
		t.Errorf("got the steps %q, want %q", got, want)
	}
}

func TestAWebhookKeepsItsRepairIfTheCauseHasNone(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	snapshot := collectors.Collect(t.Context(), capture.NewScript(now, 0), now, 0, collectors.Options{}).Snapshot
	node := checks.Finding{Check: "node", Status: checks.Critical}
	node.Observation.Kind = condition.NodeNotReady
	bypass := &edit.Object{Resource: "validatingwebhookconfiguration", Name: "guard", Changes: []edit.Change{{Op: edit.Set, Name: "webhooks[name=guard].failurePolicy", Value: "Ignore"}}}
	deletion := &edit.Object{Resource: bypass.Resource, Name: bypass.Name, Changes: []edit.Change{{Op: edit.Delete}}}
	v := &checks.Verdict{Check: "webhook", Status: checks.Critical}
	webhook := checks.Finding(*v.Observes(condition.WebhookBackendMissing).OnlyRemedy(
		checks.Remedy{Title: "bypass it", Action: bypass, Risk: checks.Disruptive}, checks.Remedy{Title: "delete it", Action: deletion, Risk: checks.Disruptive}))
	run := Run{Snapshot: snapshot, Findings: []checks.Finding{node, webhook}, Checks: []*checks.Check{{ID: "node"}, {ID: "webhook"}}}
	p := newCase(run, diagnose.Problem{Root: node, Symptoms: []diagnose.Symptom{{Finding: webhook}}})
	uncordon := advice.Step{What: "uncordon", Role: checks.Repair, Line: command.Line{Text: "kubectl uncordon a"}}
	if got := weighed(p, uncordon); len(got) != 1 || got[0].What != "uncordon" {
		t.Errorf("got %+v, want only the command for the cause", got)
	}
	if got := weighed(p); len(got) != 1 || got[0].What != "bypass it" || !got[0].Conditional() {
		t.Errorf("got %+v, want the bypass on a condition", got)
	}
}

func TestOneMistakeIsRevertedInEveryFileOfANode(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	snapshot := collectors.Collect(t.Context(), capture.NewScript(now, 0), now, 0, collectors.Options{}).Snapshot
	const loopback = "https://127.0.0.1:6443"
	var findings []checks.Finding
	var want []string
	for _, node := range []string{"cp-1", "cp-2", "cp-3"} {
		for name, program := range map[string]condition.Program{"scheduler": condition.Scheduler, "controller-manager": condition.Controllers} {
			title := name + " on " + node
			file := &edit.File{
				Kind: edit.Kubeconfig, Name: name, Changes: []edit.Change{{Op: edit.SetServer, Name: "https://" + node}},
				Revert: &edit.Revert{Found: []string{"server=" + loopback}},
			}
			v := &checks.Verdict{Check: "drift", Status: checks.Info, Target: collectors.Target{Component: collectors.Topology, Name: title, Node: node}}
			changed := checks.Finding(*v.On(program, node).OnlyRemedy(checks.Remedy{Title: title, Action: file, On: node, Risk: checks.Disruptive}))
			changed.Change = &condition.Change{Setting: "server", New: loopback, Words: [][]string{{loopback}}}
			changed.Observation.Kind = condition.ConfigChanged
			failing := checks.Finding{Status: checks.Warning}
			failing.Observation.Kind, failing.Observation.Entity = condition.CertNameMismatch, condition.Entity{Program: program, Node: node}
			failing.Quotes = []checks.Quote{{Text: `Get "` + loopback + `/version": tls: failed to verify certificate`}}
			findings, want = append(findings, changed, failing), append(want, title)
		}
	}
	run := Run{Snapshot: snapshot, Findings: findings, Checks: []*checks.Check{{ID: "drift"}}}
	p := newCase(run, diagnose.Problem{Root: findings[0], Symptoms: []diagnose.Symptom{{Finding: findings[1]}}, Confidence: diagnose.Confirmed})
	var got []string
	for i, step := range advice.Flatten(p.cover(p.repairsOf(findings[0]))) {
		if got = append(got, step.What); step.Then != (i > 0) {
			t.Errorf("%q is no part of the first repair", step.What)
		}
	}
	slices.Sort(got)
	if slices.Sort(want); !slices.Equal(got, want) {
		t.Errorf("got the steps %q, want %q", got, want)
	}
}
