package dialogue

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

const (
	// glanceWindow is that of a look at a state. It only keeps the counts since a process's start from being judged.
	glanceWindow = 250 * time.Millisecond
	// glanceLimit keeps an API server that is slow from delaying the diagnosis that follows, which has a window.
	glanceLimit = 10 * time.Second
)

// lookUp returns the problem with an ID. If a short look confirms its stored plan, there is no diagnosis.
func (l *Loop) lookUp(ctx context.Context, id string) (report.Problem, error) {
	wanted := func(rep *report.Report) (report.Problem, bool) {
		p, found := findNamed(rep, id)
		return p, found && isNamed(p, id)
	}
	stored, isStored := l.storedProblem(id)
	if isStored {
		l.useRoute(l.Stored.Route)
		if !l.View.Source.WindowSet { // a diagnosis, if it comes to that, samples for as long as the report has
			l.View.Source.Window = max(l.View.Source.Window, min(time.Duration(l.Stored.Report.WindowSeconds)*time.Second, run.MaxWindow))
		}
		if p, isConfirmed, err := l.confirmStored(ctx, stored, id); isConfirmed || err != nil {
			return p, err
		}
		if proof.Of(l.Stored.Report, stored).NeedsWindow {
			wanted = nil
		}
	}
	view := l.View
	view.Reuse.For = view.Checks
	if err := l.diagnoseStatesFirst(ctx, view, wanted); err != nil {
		return report.Problem{}, err
	}
	p, found := findNamed(l.latest, id)
	hasChoice := found && (isNamed(p, id) || (l.Interactive && len(p.Plans) > 0))
	if !hasChoice && !isStored && !view.Route().IsZero() {
		if narrow, hasPlan := l.findWithoutRoutes(ctx, view, id); hasPlan {
			return narrow, nil
		}
	}
	if !found {
		err := fmt.Errorf("no problem has the ID %s now, so nothing was changed", report.ParsePlanID(id).Problem)
		return p, usererr.Hint(err, "it has ended or changed, or this run cannot see it; ktriage doctor shows the present problems")
	}
	return p, nil
}

// storedProblem returns the problem of the stored report that has an ID, if this run has the routes of its printed command.
// An operator who adds a route wants a diagnosis that sees more.
func (l *Loop) storedProblem(id string) (report.Problem, bool) {
	if l.Stored.Report == nil {
		return report.Problem{}, false
	}
	p, found := findNamed(l.Stored.Report, id)
	printed, own := l.Stored.Route.Join(routeOf(p)), l.View.Route()
	hasPrintedRoutes := l.Stored.Route.Beyond(own).IsZero() && own.Beyond(printed).IsZero()
	return p, found && isNamed(p, id) && len(p.Plans) > 0 && hasPrintedRoutes
}

// routeOf returns the routes that the steps of a problem take.
func routeOf(p report.Problem) (route command.Route) {
	for _, step := range p.Steps() {
		for _, fix := range step.Fixes {
			route = route.Join(fix.Route)
		}
	}
	return route
}

// useRoute narrows the view to the route of a report. The other routes of the command are then only for the plan.
func (l *Loop) useRoute(route command.Route) {
	l.allowed = l.View.Route()
	l.View = l.View.WithRoute(route)
}

// confirmStored repeats only the checks of a stored problem. Its plans hold if those checks lead to them again, so a plan is
// not applied after somebody has changed its object or begun a drain. A short window cannot repeat the diagnosis of a rate,
// so some of its plans hold for as long as their proof fails.
func (l *Loop) confirmStored(ctx context.Context, p report.Problem, id string) (_ report.Problem, isConfirmed bool, _ error) {
	before := l.Stored.Report
	x := proof.Of(before, p)
	view := watchingView(l.verificationView(p), x)
	view.Node.SSH.On = view.Node.SSH.On && (x.ConcernsNodes(p) || routeOf(p).SSH)
	view.Node.SSH.Revisit = before.Viewpoints // together, and not one group after another as the diagnosis has found them
	if view.Checks = x.ChecksBefore(view.Checks, p); !x.NeedsWindow {
		view = glanceView(view)
	}
	rep, err := l.see(ctx, view)
	if err != nil {
		return p, false, err
	}
	now, _ := findNamed(rep, id)
	switch {
	case !isSameCluster(before, rep):
		return p, false, nil
	case hasPlansOf(now, p, id) && routeOf(now).Beyond(routeOf(p).Join(l.allowed)).IsZero(): // or the printed command would be refused
		p.Chosen, p.Plans = now.Chosen, now.Plans
		before.Problems[slices.IndexFunc(before.Problems, func(stored report.Problem) bool { return stored.ID == p.ID })] = p
	case !x.NeedsWindow || !holdsUnrepeated(p, now) || !x.StillFails(rep):
		return p, false, nil
	}
	l.latest = before
	before.StartedAt = rep.StartedAt // a proof takes what has worked since then for a success
	return p, true, nil
}

// holdsUnrepeated reports whether the stored plans of a rate may be applied although a look has not led to them.
// A recipe has its own guards. A setting may have been changed by a colleague, whose value the plan would overwrite.
func holdsUnrepeated(stored, now report.Problem) bool {
	for _, repair := range stored.Repairs() {
		for _, step := range repair.Planned() {
			for _, fix := range step.Fixes {
				_, isRecipe := fix.Action.(*edit.Recipe)
				if !isRecipe && (len(now.Plans) > 0 || !overwritesNothing(fix.Action)) {
					return false
				}
			}
		}
	}
	return true
}

func overwritesNothing(action checks.Action) bool {
	switch action := action.(type) {
	case *edit.Throttle, *edit.Pruning, *edit.HelmHistory, *edit.Retry:
		return true
	case *edit.File:
		return action.Kind == edit.Unit
	}
	return false
}

func isSameCluster(a, b *report.Report) bool {
	first, _ := clusterid.Parse(a.Cluster.ID)
	second, _ := clusterid.Parse(b.Cluster.ID)
	return a.Cluster.ID == b.Cluster.ID || first.Is(second)
}

// hasPlansOf reports whether a problem has the plan with an ID. For the ID of an earlier problem, it needs just the plans of that.
func hasPlansOf(now, earlier report.Problem, id string) bool {
	if id != earlier.ID {
		return isNamed(now, id)
	}
	isSame := func(a, b report.Plan) bool { return a.HasStepsOf(b.ID) }
	return len(now.Plans) > 0 && slices.EqualFunc(now.Plans, earlier.Plans, isSame)
}

func glanceView(view run.DoctorOptions) run.DoctorOptions {
	view.Source.Window, view.Source.WindowSet = glanceWindow, true
	view.Source.WindowGrowsFor = func(checks.ID) bool { return false }
	view.Source.Timeout = min(view.Source.Timeout, glanceLimit)
	return view
}

// diagnoseStatesFirst samples a whole window only if a short one does not give the wanted problem a plan, or if that
// problem is a rate. The second step adds to the facts of the first. Without a wanted function, there is no short window.
func (l *Loop) diagnoseStatesFirst(ctx context.Context, view run.DoctorOptions, wanted func(*report.Report) (report.Problem, bool)) error {
	if wanted == nil || view.Source.WindowSet {
		return l.diagnose(ctx, view)
	}
	short := glanceView(view)
	short.Source.Window = stateWindow
	if err := l.diagnose(ctx, short); err != nil {
		return err
	}
	if p, found := wanted(l.latest); found && len(p.Plans) > 0 {
		x := proof.Of(l.latest, p)
		wasCutShort := short.Source.Timeout > 0 && l.latest.DurationSeconds >= short.Source.Timeout.Seconds()
		mayLackTests := wasCutShort && !x.IsOutage // the test of an outage is the canary
		if !x.NeedsWindow && !mayLackTests {
			return nil
		}
	}
	view.Reuse.For = view.Checks
	return l.diagnose(ctx, view)
}

// diagnoseUnknown is for a diagnosis that looks for no particular problem. It ends early if a critical cause is certain.
// A run can tell that from its first sample, but not while it waits for nodes.
func (l *Loop) diagnoseUnknown(ctx context.Context, view run.DoctorOptions) error {
	if !view.Node.SSH.On {
		view.Quick = true
		return l.diagnose(ctx, view)
	}
	return l.diagnoseStatesFirst(ctx, view, func(rep *report.Report) (report.Problem, bool) {
		if len(rep.Problems) == 0 {
			return report.Problem{}, false
		}
		first := rep.Problems[0]
		return first, first.Status == checks.Critical && first.Confidence == diagnose.Confirmed
	})
}

// findWithoutRoutes is for a report from another machine. Its command has the routes that its plan needs, and a diagnosis
// with those may see more than the report did.
func (l *Loop) findWithoutRoutes(ctx context.Context, view run.DoctorOptions, id string) (report.Problem, bool) {
	rep, err := l.see(ctx, view.WithRoute(command.Route{}))
	if err != nil { // the wider diagnosis stands
		return report.Problem{}, false
	}
	p, found := findNamed(rep, id)
	if !found || !isNamed(p, id) {
		return report.Problem{}, false
	}
	if other, found := l.nextProblem(tour{}); found {
		l.draw(func(s *layout.Screen) {
			s.Row("Note", "With more access than the report had, the diagnosis has another plan or cause: "+other.Root().Headline()+".")
			s.Command("", l.doctorCommand())
		})
	}
	l.useRoute(command.Route{})
	l.latest = rep
	return p, true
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
