package advise

import (
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

func TestASecondChoiceNeverComesFirst(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	run := Run{Snapshot: collectors.Collect(t.Context(), capture.NewScript(now, 0), now, 0, collectors.Options{}).Snapshot}
	p := newCase(run, diagnose.Problem{})
	byHand := checks.Remedy{Title: "comply", Risk: checks.Disruptive}
	relax := checks.Remedy{Title: "relax", Risk: checks.Disruptive, Cost: effect.Cost{Undo: effect.Journal}, Action: &edit.Object{
		Resource: "namespace", Name: "shop",
		Changes: []edit.Change{{Op: edit.Remove, Name: `metadata.labels["pod-security.kubernetes.io/enforce"]`}},
	}}
	release := checks.Remedy{Title: "release", Risk: checks.Disruptive, Action: &edit.Finalizers{Namespace: "shop", Names: []string{"example.com/a"}}}
	for name, tt := range map[string]struct {
		remedies []checks.Remedy
		want     []string
	}{
		"the first choice is manual": {[]checks.Remedy{byHand, relax}, []string{"comply", "relax"}},
		"it has the better evidence": {[]checks.Remedy{relax, byHand}, []string{"comply", "relax"}},
		"it is the only proposal":    {[]checks.Remedy{release}, []string{"get the controller that owns the finalizer running again", "release"}},
	} {
		options := p.withFirstChoice(fitRemedies(p.subject, advice.Grounds{}, tt.remedies...))
		steps := advice.Flatten(Choice{Certainty: Located, Urgent: true, Options: options}.Chosen())
		var got []string
		for _, s := range steps {
			got = append(got, s.What)
		}
		if !slices.Equal(got, tt.want) || !steps[1].Alternative {
			t.Errorf("%s: got %q, want %q with the second as an alternative", name, got, tt.want)
		}
	}
}
