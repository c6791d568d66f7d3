package dialogue

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/report/view/fixview"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

var (
	validID = lazyregexp.New(`^[0-9a-f]+(-[0-9a-f]+(-([0-9a-f]{6}){1,2})?)?$`)

	errNoPlan      = errors.New("ktriage has no plan that it can apply to this problem, so nothing was changed")
	errInterrupted = errors.New("interrupted")
)

// Problem repairs the problem with an ID. If that is the ID of one of its plans, it applies that plan.
func (l *Loop) Problem(ctx context.Context, id string) (proof.Verdict, error) {
	if !validID().MatchString(id) {
		return "", usererr.Hint(usererr.Usagef("--problem %q is not an ID", id), "ktriage doctor prints the command for a problem")
	}
	if l.Yes && l.hasStored(id) {
		if stored, _ := findProblem(l.Stored.Report, id); hasOneReversiblePlan(stored) {
			id = stored.Plans[0].ID
			if l.Wanted.IsZero() { // another cluster at the same address can have a problem with the same ID
				l.Wanted, _ = clusterid.Parse(l.Stored.Report.Cluster.ID)
			}
		}
	}
	p, err := l.lookUp(ctx, id)
	if err != nil {
		return "", err
	}
	l.drawProblem(p)
	result, err := l.treatNamed(ctx, p, id)
	result, err = l.persist(ctx, p, result, err)
	if result.Verdict == proof.Fixed {
		l.nameNextProblem()
	}
	return result.Verdict, err
}

func (l *Loop) treatNamed(ctx context.Context, p report.Problem, id string) (proof.Result, error) {
	for _, repair := range p.Repairs() {
		if hasPlan(repair) && repair.Plan.HasStepsOf(id) {
			return l.applyRepair(ctx, p, repair)
		}
	}
	isStale := id != p.ID
	switch {
	case len(p.Plans) == 0:
		l.draw(func(s *layout.Screen) { part.Repair(s, p) })
		return proof.Result{}, errNoPlan
	case isStale && l.Interactive:
		l.draw(func(s *layout.Screen) { s.Row("Note", "The plan has changed since the report.") })
	case isStale:
		l.draw(func(s *layout.Screen) { fixview.Choices(s, p.Repairs(), true) })
		return proof.Result{}, errors.New("the plan has changed since the report, so nothing was changed")
	case l.Yes && (l.hasStored(p.ID) || !isSafeUnseen(p)):
		l.draw(func(s *layout.Screen) { fixview.Choices(s, p.Repairs(), true) })
		return proof.Result{}, errors.New("--yes needs the command of one plan, so nothing was changed")
	}
	return l.treat(ctx, p)
}

// hasStored reports whether a report on this machine has shown a problem, and so decides which plan its ID stands for.
func (l *Loop) hasStored(id string) bool {
	return l.Stored.Report != nil && hasID(l.Stored.Report.Problems, id)
}

// hasOneReversiblePlan reports whether the ID of a stored problem may stand for its plan. The operator may have read an
// earlier report than the stored one, so any other plan needs its own ID.
func hasOneReversiblePlan(p report.Problem) bool {
	isFinal := func(step report.Remedy) bool { return step.Undo == "" || step.Risk == checks.Dangerous }
	return len(p.Plans) == 1 && hasPlan(p.Repairs()[0]) && !slices.ContainsFunc(p.Repairs()[0].Planned(), isFinal)
}

// isSafeUnseen reports whether --yes may confirm a problem's plan although no report on this machine has shown it.
// That must be the only repair, reversible, and confined to what is broken.
func isSafeUnseen(p report.Problem) bool {
	repairs := p.Repairs()
	needsDecision := func(step report.Remedy) bool { return step.Decision }
	return len(repairs) == 1 && hasPlan(repairs[0]) && !slices.ContainsFunc(repairs[0].Planned(), needsDecision)
}

// treat lets the operator choose among a problem's repairs, and carries that one out.
func (l *Loop) treat(ctx context.Context, p report.Problem) (proof.Result, error) {
	repairs := l.openRepairs(p)
	if len(repairs) == 0 {
		l.draw(func(s *layout.Screen) { part.Repair(s, p) })
		return proof.Result{}, errNoPlan
	}
	repair, chosen := l.choose(ctx, repairs)
	switch {
	case !chosen:
		return proof.Result{}, txn.ErrNotConfirmed
	case hasPlan(repair):
		return l.applyRepair(ctx, p, repair)
	}
	earlier, x := l.latest, proof.Of(l.latest, p)
	asks := l.Interactive && !l.DryRun
	l.draw(func(s *layout.Screen) {
		fixview.ByHand(s, "By hand", slices.Concat(preparations(p), repair.Steps))
		if asks && l.Wait > 0 {
			fixview.Tests(s, nil, l.triedStages(x), l.View.Source.Probe.Namespace)
		}
	})
	if !asks || !l.Console.Ask(ctx, "Have you done that, and should ktriage check the result?") {
		return proof.Result{}, errNoPlan
	}
	result := l.newWatch(x, l.verificationView(p)).prove(ctx, l.Wait)
	l.draw(func(s *layout.Screen) { fixview.Verdict(s, x, result, l.latest, l.Verbose) })
	if result.Verdict == proof.Fixed {
		l.succeed(ctx, success{proof: x, before: earlier, at: result.Repaired})
	}
	return result, nil
}

// preparations returns the steps that a report lists before its first repair, such as a look or a backup.
func preparations(p report.Problem) []report.Remedy { return p.Steps()[:p.Repairs()[0].First] }

func hasPlan(repair report.Repair) bool { return repair.Plan != nil }

func (l *Loop) choose(ctx context.Context, repairs []report.Repair) (report.Repair, bool) {
	if len(repairs) == 1 {
		return repairs[0], true
	}
	l.draw(func(s *layout.Screen) { fixview.Choices(s, repairs, !l.Interactive) })
	i, isChosen := l.askWhich(ctx, len(repairs))
	if !isChosen {
		return report.Repair{}, false
	}
	return repairs[i], true
}

// askWhich asks for one of some numbered items, and returns its index.
func (l *Loop) askWhich(ctx context.Context, count int) (_ int, isChosen bool) {
	var numbers []string
	for i := range count {
		numbers = append(numbers, strconv.Itoa(i+1))
	}
	i := l.Console.Choose(ctx, "Which? ["+strings.Join(numbers, "/")+"/N]", numbers...)
	return i, i >= 0
}

// HasCriticalProblem reports whether the latest diagnosis has one.
func (l *Loop) HasCriticalProblem() bool {
	return l.latest != nil && slices.ContainsFunc(l.latest.Problems, l.isCritical)
}

// ReachedNothing reports whether the latest diagnosis got no data from any component.
func (l *Loop) ReachedNothing() bool { return l.latest != nil && l.latest.ReachedNothing() }

func (l *Loop) isCritical(p report.Problem) bool { return p.Status == checks.Critical && !l.isOver(p) }

// nameNextProblem keeps a fixed problem from passing for a healthy cluster.
func (l *Loop) nameNextProblem() {
	p, found := l.nextProblem(tour{})
	if !found {
		l.draw(l.addNothingLeft)
		return
	}
	if i := slices.IndexFunc(l.latest.Problems, l.isCritical); i >= 0 {
		p = l.latest.Problems[i]
	}
	next := l.doctorCommand()
	if l.hasSettledPlans(p) {
		next = p.FixCommand
	}
	l.draw(func(s *layout.Screen) {
		l.addHeadline(s, p)
		l.addLateSymptom(s, p)
		s.Command("Next", next)
	})
}

// addHeadline names a problem. Its headline alone may seem to deny the last result, as "Some new pods do not start" does
// after "New pods start". It then gets its cause.
func (l *Loop) addHeadline(s *layout.Screen, p report.Problem) {
	fixview.Headline(s, l.latest, p)
	isOfProved := func(f function.Status) bool {
		return p.Impairs(f) && slices.Contains(l.success.proof.Functions, f.Name)
	}
	if l.success != nil && slices.ContainsFunc(l.latest.Functions, isOfProved) {
		s.Row("Cause", layout.Sentence(p.Root().Headline()))
	}
}
