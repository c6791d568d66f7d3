package dialogue

import (
	"context"
	"errors"
	"testing"

	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/run"
)

func TestAnInterruptedPlanSaysWhatItHasChanged(t *testing.T) {
	for interrupted, want := range map[string][]string{
		"object a/1 --delete": {"INTERRUPTED", "nothing is changed"},
		"object a/2 --delete": {"INTERRUPTED", "has done 1 of 2 steps", "Done", "a/1", "ktriage fix --resume"},
	} {
		c := newCluster(t, fault{id: "aa", steps: []report.Remedy{step("object a/1 --delete"), then("object a/2 --delete")}, cure: "object a/2 --delete"})
		ctx, interrupt := context.WithCancel(t.Context())
		s := c.session(t, false)
		s.Engine = func(ctx context.Context, call sequence.Call) (sequence.Result, error) {
			if call.DryRun || call.Args().String() != "ktriage fix "+interrupted {
				return c.engine(ctx, call)
			}
			interrupt()
			return sequence.Restored, errors.New("interrupted")
		}
		s.Diagnose = func(ctx context.Context, view run.DoctorOptions) (*report.Report, error) {
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			return c.diagnose(ctx, view)
		}
		s.expect(proof.CannotTell, false, want...)(s.Problem(ctx, c.planID()))
		interrupt()
	}
}
