package dialogue

import (
	"context"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/model/workload"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// A success is a plan whose proof has passed.
type success struct {
	proof  proof.Proof
	before *report.Report
	at     time.Time // the end of the plan
	// look is the report of the proof's last look, if the problems that are left come from it.
	look *report.Report
}

// isOver reports whether a problem of the latest report is only what an outage or the last repair has left behind.
func (l *Loop) isOver(p report.Problem) bool {
	if proof.IsAftermath(p) {
		return true
	}
	return l.success != nil && l.success.proof.IsLeftover(l.success.before, l.latest, p, l.success.at)
}

// addLateSymptom says so if a warning was a symptom of the problem that has just been fixed. For example, a kubelet renews its Lease
// only some seconds after writes work again.
func (l *Loop) addLateSymptom(s *layout.Screen, p report.Problem) {
	if !l.isLastLook() || p.Status != checks.Warning || hasID(l.success.before.Problems, p.ID) {
		return
	}
	repaired, _ := findProblem(l.success.before, l.success.proof.ID)
	if slices.ContainsFunc(repaired.Symptoms, func(symptom report.Symptom) bool { return symptom.Check == p.Check && symptom.Status.Bad() }) {
		s.Row("Note", "This was a symptom of the problem that is fixed, and may clear within a minute.")
	}
}

// succeed takes the problems that are left from the proof's last look. That look is too short for a rate: it may miss one,
// or take the burst of work after the repair for one. So the rates are those of the report before the repair, unless the
// look has seen them end. Only a critical rate, which decides the exit code, is worth a diagnosis with a whole window.
func (l *Loop) succeed(ctx context.Context, s success) {
	l.success, l.View.Workload = &s, workload.Ref{}
	earlier, later := otherRates(s.before, s.proof), otherRates(l.latest, s.proof)
	isCritical := func(p report.Problem) bool { return p.Status == checks.Critical }
	hasLeftOutProblems := s.before.Scope != nil && s.before.Scope.Workload != nil && s.before.Scope.OthersStatus == checks.Critical
	if l.View.Source.Probe.On || hasLeftOutProblems || slices.ContainsFunc(slices.Concat(earlier, later), isCritical) {
		l.refresh(ctx)
		return
	}
	left := slices.DeleteFunc(slices.Clone(l.latest.Problems), func(p report.Problem) bool { return hasID(later, p.ID) && !hasID(earlier, p.ID) })
	for _, p := range earlier {
		if !hasID(left, p.ID) && !l.latest.Recheck(s.before.BasisOf(p)).HasEnded() {
			left = append(left, p)
		}
	}
	l.latest.Problems = left
	l.success.look = l.latest
}

// otherRates returns the problems of a report that show only over a whole window, without the repaired one.
func otherRates(rep *report.Report, repaired proof.Proof) []report.Problem {
	return slices.DeleteFunc(slices.Clone(rep.Problems), func(p report.Problem) bool { return p.ID == repaired.ID || !proof.Of(rep, p).NeedsWindow })
}

func hasID(problems []report.Problem, id string) bool {
	return slices.ContainsFunc(problems, func(p report.Problem) bool { return p.ID == id })
}

// hasSettledPlans reports whether a whole diagnosis would give a problem of the latest report the plans that it has there.
func (l *Loop) hasSettledPlans(p report.Problem) bool {
	return len(p.Plans) > 0 && !(l.isLastLook() && hasID(otherRates(l.success.before, l.success.proof), p.ID))
}

// isLastLook reports whether the latest report is the last look of a proof.
func (l *Loop) isLastLook() bool { return l.success != nil && l.success.look == l.latest }

// settle returns a problem that the operator has asked to see. A rate, or a problem without a plan, gets a whole window first.
func (l *Loop) settle(ctx context.Context, p report.Problem) (_ report.Problem, isStillThere bool) {
	if !l.isLastLook() || l.hasSettledPlans(p) {
		return p, true
	}
	l.refresh(ctx)
	p, found := findProblem(l.latest, p.ID)
	return p, found
}

// refresh diagnoses the cluster again. If that fails, the latest report stays.
func (l *Loop) refresh(ctx context.Context) {
	l.Console.ProgressNote("diagnosing the cluster again")
	err := l.diagnose(ctx, l.View)
	l.Console.EraseProgress()
	if err != nil {
		l.printError(err)
	}
}
