package repair

import (
	"errors"
	"fmt"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/matrix"
)

// Outcome is what came of following the steps.
type Outcome string

const (
	// Repaired means that every probe passes, and one did not before.
	Repaired Outcome = "repaired"
	// Decision means that a repair is left to the operator, and those before it did not suffice.
	Decision Outcome = "needs a decision"
	// NoRepair means that the steps only inspect, or that no problem was found.
	NoRepair Outcome = "no repair printed"
	// Failed means that a command failed, or that the cluster stayed unhealthy.
	Failed Outcome = "failed"
	// MadeWorse means that a probe that passed before the repair fails after it, or that data is lost.
	MadeWorse Outcome = "made worse"
	// NotExecutable means that the repair needs what this lab only simulates.
	NotExecutable Outcome = "not executable in this lab"
	// Unmeasured means that the repair ran and did no harm, but no probe had shown the fault.
	Unmeasured Outcome = "ran, but the lab cannot measure the effect"
)

// Verification is how the printed verify step ended on a healthy cluster. It is empty if none ran.
type Verification string

const (
	Passes Verification = "passes"
	Fails  Verification = "fails"
)

// Result is one row of the table.
type Result struct {
	Name string `json:"name"`
	// Replayed is set if the report is of a recording, and had nothing to run.
	Replayed bool `json:"replayed,omitempty"`

	// Check, Confidence and Grade are those of the first problem.
	Check      string       `json:"check,omitempty"`
	Confidence string       `json:"confidence,omitempty"`
	Grade      matrix.Grade `json:"grade"`

	Commands     []string     `json:"commands,omitempty"`
	Outcome      Outcome      `json:"outcome"`
	Detail       string       `json:"detail,omitempty"`
	Verification Verification `json:"verification,omitempty"`
}

// Err is set for a result that fails a test.
func (r Result) Err() error {
	if r.Outcome == Failed || r.Outcome == MadeWorse {
		return fmt.Errorf("%s: %s: %s", r.Name, r.Outcome, r.Detail)
	}
	return nil
}

// judge sets the outcome of repairs that ran. One that the plan has set stays if they were not enough.
func (r *Result) judge(before, after cluster.Probes, failed error) {
	switch harm := worse(before, after); {
	case harm != nil:
		r.Outcome, r.Detail = MadeWorse, harm.Error()
	case failed != nil:
		r.Outcome, r.Detail = Failed, failed.Error()
	case r.Verification == Fails: // the probes can miss what is left, such as a storm on a starved machine
		r.Outcome, r.Detail = Failed, "the lab's probes pass, but the printed verify step does not"
	case after.Err() == nil && before.Err() == nil:
		r.Outcome, r.Detail = Unmeasured, ""
	case after.Err() == nil:
		r.Outcome, r.Detail = Repaired, ""
	case r.Outcome == "":
		r.Outcome, r.Detail = Failed, after.Err().Error()
	}
}

// worse lists what the repair broke. An object that is gone counts unless it was seen to be gone before.
func worse(before, after cluster.Probes) error {
	harm := cluster.Probes{}
	for name, err := range after {
		if before[name] == nil || errors.Is(err, errLost) && !errors.Is(before[name], errLost) {
			harm[name] = err
		}
	}
	return harm.Err()
}
