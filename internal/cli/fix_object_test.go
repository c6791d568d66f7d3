package cli

import (
	"context"
	"testing"

	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/console"
)

// answering is a plan that was confirmed, and gives one answer to any other question.
type answering bool

func (answering) Confirm(context.Context) bool          { return true }
func (a answering) Decide(context.Context, string) bool { return bool(a) }

func TestARiskyRollbackNeedsAPerson(t *testing.T) {
	for _, tt := range []struct {
		name        string
		yes, dryRun bool
		plan        console.Proxy
		isRefused   bool
	}{
		{name: "the edit's own question follows"},
		{name: "--yes", yes: true, isRefused: true},
		{name: "--yes in a dry run", yes: true, dryRun: true},
		{name: "a plan without an answer", plan: answering(false), isRefused: true},
		{name: "a plan whose operator agrees", plan: answering(true)},
	} {
		a := &app{Env: new(run.Env)}
		a.Proxy, a.step.Proxy = tt.plan, tt.plan
		var f editFlags
		f.yes, f.dryRun = tt.yes, tt.dryRun
		if err := a.acceptRisk(t.Context(), &f, "web:2 may have run"); (err != nil) != tt.isRefused {
			t.Errorf("%s: got %v, want refused=%t", tt.name, err, tt.isRefused)
		}
	}
}
