package sequence

import (
	"context"
	"errors"
	"testing"

	"github.com/ktriage/ktriage/internal/edit"
)

// pausingPlan returns a plan whose first step is a pause, and a runner that refuses the second while refusal is set.
func (w *world) pausingPlan(refusal *error) (*Record, *Runner) {
	record, runner := w.plan(), w.runner()
	record.Steps[0].Fix = decoded("object", "value/a", "--set", "v=new", "--set", "metadata.labels[ktriage.dev/paused]=new")
	runner.Engine = func(ctx context.Context, call Call) (Result, error) {
		if e, isObject := call.Action.(*edit.Object); isObject && e.Name == "b" && *refusal != nil {
			return Refused, *refusal
		}
		return w.engine(ctx, call)
	}
	return record, runner
}

func TestNoPauseIsMadeForAnEditThatIsRefusedOrUnneeded(t *testing.T) {
	w, refusal := newWorld(t), errors.New("it is forbidden")
	record, runner := w.pausingPlan(&refusal)
	if _, err := runner.Preview(t.Context(), record); !errors.Is(err, refusal) {
		t.Errorf("got %v", err)
	}
	refusal, w.values["b"], w.values["c"] = nil, "new", "new"
	if _, err := runner.Preview(t.Context(), record); !errors.Is(err, ErrNothingToChange) {
		t.Errorf("got %v", err)
	}
}

func TestAPlanIsResumedOnlyWhileItsPauseIsInForce(t *testing.T) {
	w := newWorld(t)
	var refusal error
	record, runner := w.pausingPlan(&refusal)
	_, err := runner.Preview(t.Context(), record)
	w.must(err)
	refusal = errors.New("it is forbidden")
	if err := runner.Apply(t.Context(), record); !errors.Is(err, refusal) {
		t.Fatalf("got %v", err)
	}
	if previews, err := w.runner().Preview(t.Context(), w.saved()); err != nil || len(previews) != 2 {
		t.Errorf("while paused: got %d previews and %v", len(previews), err)
	}
	w.values["a"] = "old"
	if err := w.apply(); !errors.Is(err, errPauseEnded) {
		t.Errorf("after the lift: got %v", err)
	}
	w.want("old", "old", "old")
}
