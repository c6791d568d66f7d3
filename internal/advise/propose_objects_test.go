package advise

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

func TestARecentChangeIsTakenBackFirst(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	snapshot := collectors.Collect(t.Context(), capture.NewScript(now, 0), now, 0, collectors.Options{}).Snapshot
	set, remove := edit.Change{Op: edit.Set, Name: "spec.a", Value: "1"}, edit.Change{Op: edit.Delete}
	for _, tt := range []struct {
		kind     string
		action   origin.Action
		age      time.Duration
		recorded edit.Change
		repaired string // the resource that another step edits, or "" if that step opens an editor
		want     string
	}{
		{"ResourceQuota", origin.Written, time.Minute, set, "resourcequota", "fix object resourcequota/a --set spec.a=1"},
		{"ResourceQuota", origin.Written, time.Minute, edit.Change{}, "deployment", "kubectl edit resourcequota a"},
		{"LimitRange", origin.Created, time.Minute, edit.Change{}, "deployment", "fix object limitrange/a --delete"},
		{"APIService", origin.Written, time.Minute, set, "apiservice", "fix object apiservice/a --set spec.a=1"},
		{"APIService", origin.Written, time.Hour, set, "apiservice", "other"},
		{"MutatingWebhookConfiguration", origin.Created, time.Minute, remove, "mutatingwebhookconfiguration", "other"},
		{"APIService", origin.Created, time.Minute, edit.Change{}, "", "fix object apiservice/a --delete"},
		{"APIService", origin.Created, time.Minute, edit.Change{}, "deployment", "other"},
		{"APIService", origin.Created, time.Hour, edit.Change{}, "", "other"},
		{policyBinding, origin.Created, time.Minute, edit.Change{}, "", `validationActions=["Warn","Audit"]'`},
		{policyBinding, origin.Created, time.Minute, remove, "deployment", `validationActions=["Warn","Audit"]'`},
		{"FlowSchema", origin.Created, time.Minute, remove, "deployment", "other"},
	} {
		changed := origin.Origin{Kind: tt.kind, Name: "a", Action: tt.action, Time: now.Add(-tt.age)}
		run := Run{Snapshot: snapshot, Origins: map[diagnose.Hop][]origin.Origin{{}: {changed}}}
		root := checks.Finding{Status: checks.Critical}
		root.Observation.Kind = condition.PodsRejected
		if tt.recorded.Op != "" {
			o := &edit.Object{Resource: strings.ToLower(tt.kind), Name: "a", Changes: []edit.Change{tt.recorded}, Revert: &edit.Revert{Source: healthy.Source}}
			run.Findings = []checks.Finding{{Remedies: []checks.Remedy{{Title: "revert", Action: o, Risk: checks.Disruptive}}}}
		}
		other := advice.Step{Role: checks.Repair, Action: &edit.Object{Resource: tt.repaired}}
		other.Line.Text, other.Line.Editor = "other", tt.repaired == ""
		if got := weighed(newCase(run, diagnose.Problem{Root: root}), other)[0].Line.Text; !strings.HasSuffix(got, tt.want) {
			t.Errorf("%+v: got %q", tt, got)
		}
	}
}

func TestAnEventAloneRemovesNoAdmissionControl(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	snapshot := collectors.Collect(t.Context(), capture.NewScript(now, 0), now, 0, collectors.Options{}).Snapshot
	rejected := func(fact collectors.Any) checks.Finding {
		f := checks.Finding{Status: checks.Critical, Marks: []string{condition.Webhook.Mark("a.example.com")}, Evidence: []checks.Evidence{{Fact: fact.Name()}}}
		f.Observation.Kind = condition.PodsRejected
		return f
	}
	event, status := rejected(controllers.RefusedPods), rejected(controllers.Refused)
	for _, kind := range []string{"ValidatingWebhookConfiguration", policyBinding} {
		for name, tt := range map[string]struct {
			problem diagnose.Problem
			want    bool
		}{
			"an Event about pods":          {diagnose.Problem{Root: event}, false},
			"an Event about another write": {diagnose.Problem{Root: rejected(controllers.RejectedWrites)}, false},
			"the status of a ReplicaSet":   {diagnose.Problem{Root: status}, true},
			"both":                         {diagnose.Problem{Root: event, Siblings: []checks.Finding{status}}, true},
		} {
			created := origin.Origin{Kind: kind, Name: "a", Action: origin.Created, Time: now.Add(-time.Minute)}
			run := Run{Snapshot: snapshot, Origins: map[diagnose.Hop][]origin.Origin{{}: {created}}}
			if got := len(weighed(newCase(run, tt.problem))) > 0; got != tt.want {
				t.Errorf("%s, %s: got a repair: %v, want %v", kind, name, got, tt.want)
			}
		}
	}
}

func TestARevertCoversTheOtherObjectsOfItsProblem(t *testing.T) {
	const kind = "ValidatingWebhookConfiguration"
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	run := Run{Snapshot: collectors.Collect(t.Context(), capture.NewScript(now, 0), now, 0, collectors.Options{}).Snapshot}
	var failures []checks.Finding
	for _, name := range []string{"a", "b"} {
		revert := &edit.Object{
			Resource: strings.ToLower(kind),
			Name:     name,
			Changes:  []edit.Change{{Op: edit.Set, Name: "port", Value: "443"}},
			Revert:   &edit.Revert{Source: healthy.Source},
		}
		run.Findings = append(run.Findings, checks.Finding{Remedies: []checks.Remedy{{Title: "revert", Action: revert, Risk: checks.Disruptive}}})
		failure := checks.Finding{Status: checks.Critical, Target: collectors.Target{Name: name}}
		failure.Subject = condition.Ref{Kind: kind, Name: name}
		failures = append(failures, failure)
	}
	hop := diagnose.Hop{Target: failures[0].Target}
	run.Origins = map[diagnose.Hop][]origin.Origin{hop: {{Kind: kind, Name: "a", Action: origin.Written, Time: now.Add(-time.Minute)}}}
	steps := weighed(newCase(run, diagnose.Problem{Root: failures[0], Siblings: failures[1:]}))
	if len(steps) != 2 || !steps[1].Then || !strings.HasSuffix(steps[1].Line.Text, "configuration/b --set port=443") {
		t.Errorf("got %+v, want the reverts of a and b as one repair", steps)
	}
}
