package dialogue

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// failureCountsFor is how long a plan that has not helped is refused in the same state.
const failureCountsFor = 30 * time.Minute

// An attempt is a plan in one state of its problem.
type attempt struct {
	plan  report.PlanID
	state string
}

// planOf leaves the cluster out of a plan's ID. That part is shorter while the API server is down.
func planOf(id string) report.PlanID {
	plan := report.ParsePlanID(id)
	plan.Cluster = ""
	return plan
}

// stateOf returns a digest of a problem's identity and status. Its symptoms are left out, because they depend on how long
// a run has sampled.
func stateOf(p report.Problem) string {
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, p.ID, p.Status)))
}

// openRepairs returns a problem's repairs without the plans that this run has tried in the same state, or that cannot work.
func (l *Loop) openRepairs(p report.Problem) []report.Repair {
	return slices.DeleteFunc(p.Repairs(), func(repair report.Repair) bool {
		if !hasPlan(repair) {
			return false
		}
		plan := planOf(repair.Plan.ID)
		return l.blocked[plan.Steps] || l.tried[attempt{plan: plan, state: stateOf(p)}]
	})
}

func (l *Loop) markTried(planID string, states ...string) {
	if l.tried == nil {
		l.tried = map[attempt]bool{}
	}
	for _, state := range states {
		l.tried[attempt{planOf(planID), state}] = true
	}
}

// refuseRepeat returns an error if an earlier run has just applied the plan in the same state, and it did not help.
func (l *Loop) refuseRepeat(record *sequence.Record, state string) error {
	if l.Again {
		return nil
	}
	earlier, _ := l.Store.Records() // ktriage fix undo --list reports an unreadable one
	for _, e := range earlier {
		age := l.Console.Now().Sub(e.FailedAt)
		if e.Cluster != record.Cluster || age >= failureCountsFor {
			continue
		}
		var err error
		switch plan, ago := planOf(record.Plan), checks.Span(age.Round(time.Second)); {
		case e.Obstacle != "" && planOf(e.Plan).Steps == plan.Steps:
			err = fmt.Errorf("this plan failed %s ago, because %s, so nothing was changed", ago, e.Obstacle)
		case planOf(e.Plan) == plan && slices.Contains(e.FailedIn, state):
			err = fmt.Errorf("this plan did not end the problem %s ago, and the problem is the same, so nothing was changed", ago)
		default:
			continue
		}
		again := l.fixCommand(record.Route(), "--problem", record.Plan, "--again")
		return usererr.Hint(err, "if you have removed what made it fail:\n  "+again)
	}
	return nil
}

// statesOf returns the state of a plan's problem in the latest report, if that has the problem.
func (l *Loop) statesOf(record *sequence.Record) []string {
	if p, found := findProblem(l.latest, record.Problem.ID); found {
		return []string{stateOf(p)}
	}
	return nil
}

// recordVerdict saves how a plan has ended. If it has not helped, that holds for the problem's states before and after it.
func (l *Loop) recordVerdict(record *sequence.Record, result proof.Result, statesBefore []string) {
	record.Verdict = result.Verdict
	record.FailedIn = nil
	states := slices.Concat(statesBefore, l.statesOf(record))
	l.markTried(record.Plan, states...)
	if record.Obstacle != "" {
		if l.blocked == nil {
			l.blocked = map[string]bool{}
		}
		l.blocked[planOf(record.Plan).Steps] = true
	}
	wasTriedInFull := record.Stage == sequence.Applied || record.Stage == sequence.Failed
	if result.Verdict == proof.NotFixed && wasTriedInFull {
		record.FailedIn = states
		record.FailedAt = l.Console.Now().UTC()
	}
	if err := l.Store.Save(record); err != nil {
		l.Console.Note("%v", err)
	}
}
