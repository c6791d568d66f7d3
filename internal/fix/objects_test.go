package fix

import (
	"context"
	"testing"

	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/remediate/txn"
)

// answering is a plan that was confirmed, and gives one answer to any other question.
type answering bool

func (answering) Show(txn.Shown) error                  { return nil }
func (answering) Confirm(context.Context) bool          { return true }
func (a answering) Decide(context.Context, string) bool { return bool(a) }

func TestARiskyRollbackNeedsAPerson(t *testing.T) {
	for _, tt := range []struct {
		name        string
		yes, dryRun bool
		plan        txn.Operator
		isRefused   bool
	}{
		{name: "the edit's own question follows"},
		{name: "--yes", yes: true, isRefused: true},
		{name: "--yes in a dry run", yes: true, dryRun: true},
		{name: "a plan without an answer", plan: answering(false), isRefused: true},
		{name: "a plan whose operator agrees", plan: answering(true)},
	} {
		x := &Fixer{Env: new(run.Env), Options: Options{Yes: tt.yes, DryRun: tt.dryRun}, step: sequence.Call{Operator: tt.plan}}
		if err := x.acceptRisk(t.Context(), "web:2 may have run"); (err != nil) != tt.isRefused {
			t.Errorf("%s: got %v, want refused=%t", tt.name, err, tt.isRefused)
		}
	}
}
