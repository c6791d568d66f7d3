package dialogue

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/report/view/fixview"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/run"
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

// lookUp diagnoses the cluster, and returns the problem with an ID. It first looks without waiting for a window.
// That is enough if the plan is the same, and its problem is a state.
func (l *Loop) lookUp(ctx context.Context, id string) (report.Problem, error) {
	if !l.View.Source.WindowSet {
		glance := l.View
		glance.Source.Window, glance.Source.WindowSet = stateWindow, true
		glance.Source.WindowGrowsFor = func(checks.ID) bool { return false }
		glance.Source.Timeout = min(glance.Source.Timeout, glanceLimit)
		hasStatePlan := func(rep *report.Report, p report.Problem) bool {
			x := proof.Of(rep, p)
			mayLackTests := wasCutShort(rep, glance) && !x.IsOutage // the test of an outage is the canary
			return isNamed(p, id) && len(p.Plans) > 0 && !x.NeedsWindow && !mayLackTests
		}
		if p, isSettled, err := l.findInView(ctx, id, glance, hasStatePlan); isSettled || err != nil {
			return p, err
		}
		if l.View.Source.Etcd.ViaExec && wasCutShort(l.latest, glance) {
			if p, found := l.findWithoutExec(ctx, id); found {
				return p, nil
			}
		}
	}
	p, _, err := l.findInView(ctx, id, l.View, func(*report.Report, report.Problem) bool { return true })
	if err == nil && p.ID == "" {
		err = fmt.Errorf("no problem has the ID %s now, so nothing was changed", report.ParsePlanID(id).Problem)
		return p, usererr.Hint(err, "it has ended or changed, or this run cannot see it; ktriage doctor shows the present problems")
	}
	return p, err
}

// findWithoutExec looks for a plan while the API server is slow. Each run of etcdctl then takes so long that etcd's
// metrics are never read, so exec is kept for the plan alone. If requests are slow but the plan is missing, it
// samples once more with the longest window, because etcd measures the RTT to its peers only every 30 seconds.
func (l *Loop) findWithoutExec(ctx context.Context, id string) (report.Problem, bool) {
	view := l.View
	view.Source.Etcd.ViaExec = false
	longest := view
	longest.Source.Window, longest.Source.WindowSet = run.MaxWindow, true
	longest.Source.Timeout += run.MaxWindow
	for _, attempt := range []run.DoctorOptions{view, longest} {
		rep, err := l.see(ctx, attempt)
		if err != nil {
			break
		}
		if p, found := findNamed(rep, id); found && isNamed(p, id) {
			l.allowed, l.View, l.latest = l.View.Route(), view, rep
			return p, true
		}
		if !slices.ContainsFunc(rep.Problems, func(p report.Problem) bool { return p.Budget != nil }) {
			break
		}
	}
	return report.Problem{}, false
}

// glanceLimit keeps an API server that is slow from delaying the diagnosis that follows, which has a window.
const glanceLimit = 10 * time.Second

func wasCutShort(rep *report.Report, view run.DoctorOptions) bool {
	return view.Source.Timeout > 0 && rep.DurationSeconds >= view.Source.Timeout.Seconds()
}

// findInView returns the problem with an ID, or the zero value. A report's command has the routes that its plan needs,
// and a diagnosis with those may see more than the report did. So it is repeated without them if it lacks the plan,
// unless a person can choose from the plans that it has found for the same problem.
func (l *Loop) findInView(
	ctx context.Context, id string, view run.DoctorOptions, settles func(*report.Report, report.Problem) bool,
) (_ report.Problem, isSettled bool, _ error) {
	if err := l.diagnose(ctx, view); err != nil {
		return report.Problem{}, false, err
	}
	p, found := findNamed(l.latest, id)
	if found && (isNamed(p, id) || (l.Interactive && len(p.Plans) > 0)) {
		return p, settles(l.latest, p), nil
	}
	if view.Route().IsZero() || (view.Source.Timeout < l.View.Source.Timeout && wasCutShort(l.latest, view)) {
		return p, false, nil
	}
	rep, err := l.see(ctx, withoutRoutes(view))
	if err != nil { // the wider diagnosis stands
		return p, false, nil
	}
	other, found := findNamed(rep, id)
	if !found || !isNamed(other, id) || !settles(rep, other) {
		return p, false, nil
	}
	l.noteWiderDiagnosis()
	l.allowed = l.View.Route()
	l.View = withoutRoutes(l.View)
	l.latest = rep
	return other, true, nil
}

// noteWiderDiagnosis tells the operator of a diagnosis that has seen more than the report whose plan is applied.
func (l *Loop) noteWiderDiagnosis() {
	p, found := l.nextProblem(tour{})
	if !found {
		return
	}
	l.draw(func(s *layout.Screen) {
		s.Row("Note", "With more access than the report had, the diagnosis has another plan or cause: "+p.Root().Headline()+".")
		s.Command("", l.doctorCommand())
	})
}

// findNamed returns the problem that an ID begins with, or else one whose plan has the very same steps.
// A problem can get another ID while it develops, for example when a pod that was starting begins to crash.
func findNamed(rep *report.Report, id string) (report.Problem, bool) {
	own, found := findProblem(rep, report.ParsePlanID(id).Problem)
	if found {
		return own, true
	}
	i := slices.IndexFunc(rep.Problems, func(p report.Problem) bool { return isNamed(p, id) })
	if i < 0 {
		return report.Problem{}, false
	}
	return rep.Problems[i], true
}

// isNamed reports whether an ID is that of a problem, or names the steps of one of its plans.
func isNamed(p report.Problem, id string) bool {
	return p.ID == id || slices.ContainsFunc(p.Plans, func(plan report.Plan) bool { return plan.HasStepsOf(id) })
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
	case l.Yes:
		l.draw(func(s *layout.Screen) { fixview.Choices(s, p.Repairs(), true) })
		return proof.Result{}, errors.New("--yes needs the command of one plan, so nothing was changed")
	}
	return l.treat(ctx, p)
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
	result := l.prove(ctx, x, l.verificationView(p), l.Wait, false)
	l.draw(func(s *layout.Screen) { fixview.Verdict(s, x, result, l.latest, l.Verbose) })
	if result.Verdict == proof.Fixed {
		l.succeed(ctx, success{x, earlier, result.Repaired})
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
	var numbers []string
	for i := range repairs {
		numbers = append(numbers, strconv.Itoa(i+1))
	}
	i := slices.Index(numbers, l.Console.Prompt(ctx, "Which? ["+strings.Join(numbers, "/")+"/N]"))
	if i < 0 {
		return report.Repair{}, false
	}
	return repairs[i], true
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
		return
	}
	if i := slices.IndexFunc(l.latest.Problems, l.isCritical); i >= 0 {
		p = l.latest.Problems[i]
	}
	next := p.FixCommand
	if next == "" {
		next = l.doctorCommand()
	}
	l.draw(func(s *layout.Screen) {
		fixview.Headline(s, l.latest, p)
		s.Command("Next", next)
	})
}
