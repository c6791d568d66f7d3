package advise

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

const (
	validating = "ValidatingWebhookConfiguration"
	mutating   = "MutatingWebhookConfiguration"
)

func findingAbout(kind string, status checks.Status, observed condition.Kind, remedies ...checks.Remedy) checks.Finding {
	f := checks.Finding{Status: status, Remedies: remedies}
	f.Subject = condition.Ref{Kind: condition.RefKind(kind), Name: "a"}
	f.Observation.Kind = observed
	return f
}

func editing(kind string, revert *edit.Revert, change edit.Change) checks.Remedy {
	o := &edit.Object{Resource: strings.ToLower(kind), Name: "a", Changes: []edit.Change{change}, Revert: revert}
	return checks.Remedy{Title: "edit it", Action: o, Risk: checks.Disruptive}
}

func emptyRun(t *testing.T, findings ...checks.Finding) Run {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	return Run{Snapshot: collectors.Collect(t.Context(), capture.NewScript(now, 0), now, 0, collectors.Options{}).Snapshot, Findings: findings}
}

func TestOnlyTheDifferenceWithEvidenceIsReverted(t *testing.T) {
	var attached []any
	revert := func(field string, isOnly bool, word string) checks.Remedy {
		path := "webhooks[name=w]." + field
		r := &edit.Revert{Source: healthy.Source}
		attached = append(attached, &drift.Difference{
			Setting: path, Summary: field, IsUnrivaled: isOnly, Words: [][]string{{word}}, Reverts: []*edit.Revert{r},
		})
		return editing(validating, r, edit.Change{Op: edit.Set, Name: path, Value: "1"})
	}
	several := []checks.Remedy{
		revert("failurePolicy", false, ""), revert("clientConfig.service.name", false, "typo"), revert("clientConfig.service.path", false, "/v2"),
	}
	only := []checks.Remedy{revert("failurePolicy", true, "")}
	const editor = "kubectl edit validatingwebhookconfiguration a"
	for _, tt := range []struct {
		name    string
		reverts []checks.Remedy
		failure condition.Kind
		message string
		want    string
	}{
		{"the error names one", several, condition.WebhookFailing, `service "typo" not found`, "service.name=1"},
		{"the error names two", several, condition.WebhookFailing, `service "typo" has no path "/v2"`, editor},
		{"the error names none", several, condition.WebhookFailing, "EOF", editor},
		{"a reference does not resolve", several[:2], condition.WebhookBackendMissing, "", "service.name=1"},
		{"the only difference", only, condition.WebhookFailing, "EOF", "failurePolicy=1"},
		{"hardening before the backend was lost", only, condition.WebhookBackendMissing, "", editor},
	} {
		changed := findingAbout(validating, checks.Info, condition.ConfigChanged, tt.reverts...)
		changed.Attached = attached
		failure := findingAbout(validating, checks.Critical, tt.failure)
		failure.Quotes = []checks.Quote{{Text: tt.message}}
		steps := emptyRun(t, changed, failure).StepsFor(changed, changed.Remedies)
		if len(steps) != 1 || !strings.Contains(steps[0].Line.Text, tt.want) {
			t.Errorf("%s: got %+v, want only %s", tt.name, steps, tt.want)
			continue
		}
		if tt.want == editor && (steps[0].CanBePasted() || !strings.Contains(steps[0].Title(), "failurePolicy")) {
			t.Errorf("%s: got %q, want an editor and the differences", tt.name, steps[0].Title())
		}
	}
}

func TestTheRepairIsOfTheWebhookThatTheCauseNames(t *testing.T) {
	deletion := func(kind string) checks.Finding {
		return findingAbout(kind, checks.Info, condition.ConfigChanged, editing(kind, &edit.Revert{Source: healthy.Source}, edit.Change{Op: edit.Delete}))
	}
	shorten := editing(mutating, nil, edit.Change{Op: edit.Set, Name: "webhooks[name=w].timeoutSeconds", Value: "1"})
	hangs := findingAbout(mutating, checks.Warning, condition.WebhookSkipped, shorten)
	run := emptyRun(t, hangs, deletion(mutating), deletion(validating))
	var origins []origin.Origin
	for _, kind := range []string{validating, mutating} {
		origins = append(origins, origin.Origin{Kind: kind, Name: "a", Action: origin.Created, Time: run.Snapshot.At})
	}
	run.Origins = map[diagnose.Hop][]origin.Origin{{}: origins}
	outage := diagnose.Symptom{Finding: checks.Finding{Status: checks.Critical}}
	p := newCase(run, diagnose.Problem{Root: hangs, Symptoms: []diagnose.Symptom{outage}})
	own := run.StepsFor(hangs, hangs.Remedies)
	for _, steps := range [][]advice.Step{own, nil} {
		got := weighed(p, steps...)[0].Line.Text
		if !strings.Contains(got, "mutatingwebhookconfiguration/a --set") {
			t.Errorf("with %d steps: got %q, want the shorter timeout", len(steps), got)
		}
	}
}

// weighed returns the steps that are left in a case whose check offers some, the best first.
func weighed(c Case, ofCheck ...advice.Step) []advice.Step {
	return advice.Flatten(c.weigh(advice.Group(ofCheck), situation.Refusals{}).ranked)
}
