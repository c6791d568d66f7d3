package advise

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// A contest holds the repairs of a case that no veto has rejected yet.
type contest struct {
	Case
	ranked   ranking
	rejected []advice.Rejection
	// withheld has a clause for each reason that every report states.
	withheld []string
}

// A veto rejects repairs, or some of their steps.
type veto struct {
	// review returns what is left of a repair. The reason counts only if that is less than the repair.
	review func(contest, Repair) (left Repair, reason string)
	// instead, if set, returns what comes first once the veto has rejected something.
	instead func(contest) []Repair
	// notice, if set, returns the clause with which a report says that the veto has rejected something.
	notice func(contest) string
}

// vetoes apply in this order. Each sees the repairs that those above it have left.
var vetoes = []veto{
	// A repair is needless beside another.
	{review: whole(contest.whyCredentialDecides)},
	{review: whole(contest.whySnapshotIsOlder)},
	{review: whole(contest.whyConfigEditSuffices)},
	{review: whole(contest.whyObjectStays)},
	{review: whole(contest.whyAnotherObject)},
	{review: whole(contest.whyNoBypass)},
	{review: whole(contest.whyFlagStays)},
	{review: whole(contest.whyChangeStays)},
	{review: whole(contest.whyAnotherChange)},
	{review: whole(lastResort(advice.UsualValue))},
	{review: whole(contest.whyUsualValueSuffices)},
	{review: whole(lastResort(advice.Relief))},

	// It cannot work now.
	{review: contest.withoutQueriesToStoppedAPI},

	// The evidence does not justify it.
	{review: whole(contest.whyGuess), instead: contest.listSuspects},
	{review: whole(contest.whySchedulerStays)},
	{review: contest.withoutNeedlessRenewal},
	{review: contest.withoutReopening},
	{review: contest.withoutDanger, notice: contest.dangerNotice},
}

func (k *contest) apply(v veto) {
	before := len(k.rejected)
	left := advice.Revise(k.ranked, func(r Repair) Repair {
		left, reason := v.review(*k, r)
		if len(left.Steps) < len(r.Steps) {
			first := r.Without(func(s advice.Step) bool { return left.Has(s.IsSameAs) }).First()
			k.rejected = append(k.rejected, advice.Rejection{Step: first, Grounds: r.Grounds, Reason: reason})
		}
		return left
	})
	hasRejected := len(k.rejected) > before
	if hasRejected && v.instead != nil {
		left = append(v.instead(*k), left...)
	}
	if hasRejected && v.notice != nil {
		k.withheld = append(k.withheld, v.notice(*k))
	}
	k.ranked = left
}

// An objection says why a whole repair is rejected, or returns "".
type objection func(contest, Repair) string

func whole(why objection) func(contest, Repair) (Repair, string) {
	return func(k contest, r Repair) (Repair, string) {
		if reason := why(k, r); reason != "" {
			return Repair{}, reason
		}
		return r, ""
	}
}

// Reasons that several vetoes give.
const (
	hasOwnCommand = "the problem has a repair of its own with a ready command"
	hasSameChange = "a command makes the same change"
)

// lastResort objects to the repairs of a basis if the best of the others can be pasted. Relief is the very last one.
func lastResort(basis advice.Basis) objection {
	return func(k contest, r Repair) string {
		if r.Grounds.Basis != basis {
			return ""
		}
		if others := k.ranked.where(func(g advice.Grounds) bool { return g.Basis != basis && g.Basis != advice.Relief }); others.hasCommand() {
			return hasOwnCommand
		}
		return ""
	}
}

// whyGuess objects to every repair if the cause is one of several changes to a file, and nothing says which.
func (k contest) whyGuess(r Repair) string {
	if suspects := k.equalSuspects(); len(suspects) > 1 && r.IsChange() {
		return "there is as much evidence against each of " + checks.List(suspects, mostNamed)
	}
	return ""
}

// equalSuspects returns the blamed setting, and the equally likely ones that the best repair does not take back with it.
func (k contest) equalSuspects() []string {
	revert := edit.RevertOf(k.ranked.best().Action)
	if len(k.problem.EqualSuspects) == 0 || !k.ranked.hasCommand() || revert == nil {
		return nil
	}
	settings := []string{k.problem.Root.Change.Setting}
	for _, f := range k.problem.EqualSuspects {
		setting := f.Change.Setting
		isTakenBack := func(found string) bool { return strings.HasPrefix(found, setting+"=") }
		if !slices.ContainsFunc(revert.Found, isTakenBack) && !slices.Contains(settings, setting) {
			settings = append(settings, setting)
		}
	}
	return settings
}

// listSuspects returns the step that lists a revert for each equal suspect.
func (k contest) listSuspects() []Repair {
	listReverts := &command.Template{Action: new(edit.TakeBack)}
	for _, fix := range k.ranked.best().Line.Fixes {
		listReverts.Route = fix.Route
	}
	return k.propose(advice.Grounds{Basis: advice.SeveralChanges}, checks.Remedy{
		Title: "choose the change to take back, because nothing shows which is the mistake: " +
			checks.List(k.equalSuspects(), mostNamed) + "; this lists a command for each",
		Action: listReverts,
		Risk:   checks.ReadOnly,
	})
}

// withoutReopening rejects the revert of a cordon or a taint while the program that has cordoned or tainted the node is at work.
func (k contest) withoutReopening(r Repair) (Repair, string) {
	reopens := func(c edit.Change) bool {
		return c.Op == edit.Remove && (c.Name == "spec.unschedulable" || strings.HasPrefix(c.Name, "spec.taints"))
	}
	held := sync.OnceValue(func() map[string]placement.Hold {
		world, _ := placement.Seen.One(k.run.Snapshot)
		return world.HeldNodes()
	})
	return r.Without(func(s advice.Step) bool {
		o, isObject := s.Action.(*edit.Object)
		reopensNode := isObject && o.Resource == "node" && slices.ContainsFunc(o.Changes, reopens)
		return reopensNode && k.run.Snapshot != nil && held()[o.Name].Name != ""
	}), "the program that has closed the node is still at work"
}

// withoutQueriesToStoppedAPI rejects a look through kubectl if the problem is a message with which an API server exits.
// The steps of a message do not know of that exit.
func (k contest) withoutQueriesToStoppedAPI(r Repair) (Repair, string) {
	isFailedStart := func(f checks.Finding) bool {
		return f.Observation.Kind == condition.APINotReady && f.Has(condition.Fatal) && f.Status.Bad()
	}
	if !k.problem.Root.Observation.Logged || !slices.ContainsFunc(k.problem.Findings(), isFailedStart) || !k.run.readsFail() {
		return r, ""
	}
	return r.Without(func(s advice.Step) bool {
		return s.Risk == checks.ReadOnly && strings.HasPrefix(s.Line.Text, "kubectl ")
	}), "kubectl needs the API server, which does not start"
}

// withoutDanger ends a repair before its first dangerous step, unless the cause is confirmed and present.
func (k contest) withoutDanger(r Repair) (Repair, string) {
	switch {
	case k.subject.IsConfirmed:
		return r, ""
	case k.problem.Confidence == diagnose.Confirmed:
		return r.Before(isDangerous), "it is dangerous, and the cause may not be present now"
	}
	return r.Before(func(s advice.Step) bool {
		return isDangerous(s) && s.Line.Effect != effect.DeleteObjects // the run itself has found those objects
	}), "it is dangerous, and the cause is not confirmed"
}

func isDangerous(s advice.Step) bool { return s.Risk == checks.Dangerous }

func (k contest) dangerNotice() string {
	until := "until the cause is confirmed"
	if k.problem.Confidence == diagnose.Confirmed {
		until = "because the cause may not be present now"
	}
	return fmt.Sprintf("dangerous steps are withheld %s (ktriage explain %s has them)", until, k.subject.Finding.Check)
}
