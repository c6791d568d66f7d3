package answer

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

func TestHeadlineSaysWhatUsersNotice(t *testing.T) {
	type states = map[function.Function]function.State
	const fails, impaired = function.Fails, function.Impaired
	for _, tt := range []struct {
		states    states
		failingOn string
		want      string
	}{
		{states{function.Read: fails, function.Write: fails, function.Schedule: fails}, "", "The Kubernetes API is unavailable"},
		{states{function.Read: impaired, function.Write: impaired}, "", "Some API requests are slow or fail"},
		{states{function.Read: impaired, function.Write: impaired}, "cp-2", "The Kubernetes API is unavailable through cp-2"},
		{states{function.Read: impaired, function.Write: fails}, "", "The cluster accepts no changes"},
		{states{function.Write: fails, function.Admit: fails}, "", "An admission webhook or policy blocks changes"},
		{states{function.Schedule: fails}, "", "New pods are not scheduled"},
		{states{function.Schedule: impaired}, "cp-2", "Some pods are scheduled late or not at all"},
		{states{function.StartPods: impaired}, "w-1", "New pods do not start on w-1"},
		{states{function.Redundancy: fails, function.DNS: impaired}, "", "Some cluster DNS lookups fail"},
		{states{function.Redundancy: fails}, "", "The control plane has lost its redundancy"},
		{states{function.Read: function.Works, function.DNS: function.Unknown}, "", "etcd has a slow disk"},
	} {
		p := report.Problem{Check: "cause", Target: collectors.Target{Component: collectors.Etcd}, Status: checks.Critical, Summary: "slow disk"}
		r := &report.Report{Problems: []report.Problem{p}}
		for _, name := range function.All {
			if state, ok := tt.states[name]; ok {
				f := function.Status{Name: name, State: state, Evidence: []function.Sign{{Check: p.Check, Target: p.Target, State: state}}}
				if tt.failingOn != "" {
					f.Nodes = []function.NodeStatus{{Node: tt.failingOn, State: fails}}
				}
				r.Functions = append(r.Functions, f)
			}
		}
		if got := Of(r, Brief).Headline; got != tt.want {
			t.Errorf("%v: got %q, want %q", tt.states, got, tt.want)
		}
	}
}

func TestEveryFunctionHasWords(t *testing.T) {
	for _, f := range function.All {
		if w := wordings[f]; w.fails == "" || w.impaired == "" {
			t.Errorf("%s has only %+v", f, w)
		}
	}
}

func TestAComponentIsOKOnlyIfAllOfItWasChecked(t *testing.T) {
	for _, tt := range []struct {
		status checks.Status
		second report.InstanceState
		want   string
	}{
		{checks.OK, report.Responding, "ok"},
		{checks.OK, report.Unreached, "not checked on cp-2"},
		{checks.Suppressed, report.Unreached, "not checked on cp-2"},
		{checks.Unknown, report.Down, "down on cp-2"},
		{checks.Unknown, report.Responding, "not fully checked"},
		{checks.OutOfScope, report.Responding, "not checked"},
		{checks.Warning, report.Unreached, "not checked on cp-2"},
		{checks.Warning, report.Responding, "not fully checked"},
	} {
		r := &report.Report{Components: []report.ComponentStatus{{Component: collectors.Scheduler, Status: tt.status,
			Instances: []report.Instance{{Node: "cp-1", State: report.Responding}, {Node: "cp-2", State: tt.second}}}}}
		if got := Of(r, Brief).Components[0]; got.State != tt.want || (got.Status == checks.OK) != (tt.want == "ok") {
			t.Errorf("%+v: got %+v", tt, got)
		}
	}
}

func TestAComponentsStateSaysItsPartInTheProblems(t *testing.T) {
	for _, tt := range []struct {
		subject   condition.RefKind
		explained bool
		want      string
	}{
		{condition.RefPod, false, "ok"},
		{condition.RefProcess, false, "has a problem"},
		{condition.RefLease, true, "has a problem"},
	} {
		f := report.Finding{Component: collectors.Scheduler, Status: checks.Warning, Explained: tt.explained}
		f.Subject.Kind = tt.subject
		r := &report.Report{Findings: []report.Finding{f}, Components: []report.ComponentStatus{
			{Component: collectors.Scheduler, Status: checks.Warning, Totals: report.Totals{OK: 3, Warning: 1}},
		}}
		if got := Of(r, Brief).Components[0].State; got != tt.want {
			t.Errorf("%+v: got %q", tt, got)
		}
	}
}

func TestTheAPIServerIsNotOKWhileAWebhookBlocksIt(t *testing.T) {
	for kind, want := range map[condition.Kind][2]string{
		condition.WebhookBackendMissing: {"Some changes are delayed or rejected at admission", "delays or rejects some changes"},
		condition.WebhookSkipped:        {"Changes are admitted without the checks of a failing webhook", "skips a webhook"},
	} {
		p := report.Problem{Check: "cause", Status: checks.Warning, Symptoms: []report.Symptom{{Condition: kind, Status: checks.Warning}}}
		a := Of(&report.Report{
			Problems:   []report.Problem{p},
			Functions:  []function.Status{{Name: function.Admit, State: function.Impaired, Evidence: []function.Sign{{Check: p.Check, State: function.Impaired}}}},
			Components: []report.ComponentStatus{{Component: collectors.APIServer, Status: checks.OK, Endpoint: report.Responding}},
		}, Brief)
		if got := [2]string{a.Headline, a.Components[0].State}; got != want {
			t.Errorf("%s: got %q, want %q", kind, got, want)
		}
	}
}

func TestACauseInTheHeadlineHasNoRowThatPointsBackToIt(t *testing.T) {
	for confidence, want := range map[diagnose.Confidence]Rows{
		diagnose.Confirmed:   {Certainty: {{Text: "The diagnosis is confirmed. Also check for a full disk."}}},
		diagnose.Likely:      {Certainty: {{Text: "The diagnosis is likely, but not confirmed. Also check for a full disk."}}},
		diagnose.SymptomOnly: {Cause: {{Text: "The root cause is not known. Check for a full disk."}}},
		diagnose.Risk:        {Impact: {{Text: "No effect on users has been seen so far. Also check for a full disk."}}},
	} {
		p := report.Problem{Summary: "is slow", Confidence: confidence, Chosen: []report.Remedy{}}
		p.Candidates = []report.Candidate{{Condition: condition.DiskFull, Description: "a full disk"}}
		if diff := cmp.Diff(want, OfProblem(new(report.Report), p, Brief).Rows); diff != "" {
			t.Errorf("%s (-want +got):\n%s", confidence, diff)
		}
	}
}

func TestAStepStartsWithItsVerbAndStatesItsCost(t *testing.T) {
	const caution = "Review the command first, because it changes a running system."
	for want, step := range map[string]report.Remedy{
		"Read the log:":                 {Parts: &advice.Parts{Action: "read the log"}},
		"Or stop it (as root on cp-1):": {Alternative: true, Place: effect.Node, Parts: &advice.Parts{Action: "stop it", Where: "cp-1"}},
		"Restore it. In the command, fill in FILE. DANGER: this can lose data or cause an outage.": {
			Risk: checks.Dangerous, Placeholders: []string{"FILE"}, Parts: &advice.Parts{Action: "restore it"}},
		"Undo it. Skip this if it is wanted. This restarts etcd. You lose auditing.": {
			Risk: checks.Disruptive, Decision: true, Restarts: "etcd", GivesUp: "auditing", Parts: &advice.Parts{Action: "undo it", Unless: "it is wanted"}},
		"Restart the API server:": {
			Risk: checks.Disruptive, Decision: true, Restarts: "kube-apiserver", Parts: &advice.Parts{Action: "restart the API server", NamesRestart: true}},
		"Stop it. Do this only if it hangs. " + caution: {
			Risk: checks.Disruptive, Decision: true, Parts: &advice.Parts{Action: "stop it", If: "it hangs"}},
		"Start it (as root on cp-1). Skip this if it is drained. Its pods return.": {
			Risk: checks.Disruptive, Decision: true, Place: effect.Node,
			Parts: &advice.Parts{Action: "start it; its pods return", Where: "cp-1", Unless: "it is drained", Confined: true}},
		"Follow an old report. Run it as root on cp-1. " + caution: {
			Title: "follow an old report", On: "cp-1", Risk: checks.Disruptive},
	} {
		step.Command = "true"
		if got := OfStep(step); got.Prose() != want || got.Command != step.Command {
			t.Errorf("got %+v, want %q", got, want)
		}
	}
}

func TestWithheldStepsAreNamed(t *testing.T) {
	p := report.Problem{Because: "likely cause; not ruled out: a full disk; not suggested: a restore, because etcd has quorum; dangerous steps are withheld for now"}
	want := Rows{Next: {{Text: "Not suggested: a restore, because etcd has quorum."}, {Text: "Dangerous steps are withheld for now."}}}
	if diff := cmp.Diff(want, Steps(p)); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestThePartsOfAStepAreRedactedLikeItsTitle(t *testing.T) {
	const text = "connect to https://admin:sesame-4711@db.example.com"
	partsOf := func(s string) *advice.Parts {
		return &advice.Parts{Action: s, Where: s, If: s, Unless: s, SideEffect: s, Source: s}
	}
	r := redact.Output(&report.Report{Problems: []report.Problem{{Chosen: []report.Remedy{{Title: text, Parts: partsOf(text)}}}}})
	if got := r.Problems[0].Chosen[0]; got.Title == text || *got.Parts != *partsOf(got.Title) {
		t.Errorf("got the title %q and %+v", got.Title, got.Parts)
	}
}

func TestOnlyProseGetsAFullStop(t *testing.T) {
	for hint, want := range map[string]Line{
		"run ktriage as root":                    {Text: "Run ktriage as root."},
		"run ktriage load from another machine":  {Text: "Run ktriage load from another machine."},
		"read its page: ktriage explain a-check": {Text: "Read its page:", Command: "ktriage explain a-check"},
		"on each node, run: sudo ktriage certs":  {Text: "On each node, run: sudo ktriage certs"},
		"run it again with --window 30s":         {Text: "Run it again with --window 30s"},
	} {
		if diff := cmp.Diff(want, OfHint(hint)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", hint, diff)
		}
	}
}
