package advise

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// MostSteps is how many steps are chosen at most. The parts of one repair count as one.
const MostSteps = 3

// Certainty is how well the cause of a problem is known.
type Certainty int

// The certainties.
const (
	Symptom Certainty = iota
	Likely
	Located
)

// CertaintyOf returns the certainty that a confidence of the diagnosis amounts to.
func CertaintyOf(c diagnose.Confidence) Certainty {
	switch c {
	case diagnose.Confirmed, diagnose.Risk:
		return Located
	case diagnose.SymptomOnly:
		return Symptom
	}
	return Likely
}

// A Choice is what the steps of a problem are chosen from.
type Choice struct {
	Certainty Certainty
	Options   []advice.Step // in order of preference
	Verify    advice.Step   // may be zero; an option with that role takes its place
	// Urgent says that work has stopped. A repair that can be pasted and undone then comes before one that is made by hand.
	Urgent bool
	// Seen, if set, reports whether a look would only show what the run saw.
	Seen func(advice.Step) bool
}

// Steps returns what to do, in order.
func (c Choice) Steps() []advice.Step {
	looks, repairs, end := c.sort()
	if len(repairs) == 0 {
		return first(looks, MostSteps)
	}
	if i := slices.IndexFunc(repairs, isQuick); c.Urgent && c.Certainty >= Likely && i > 0 && !advice.StartsWithCommand(repairs[0]) {
		return slices.Concat(repairs[i], alternative(repairs[0]), end)
	}
	best := repairs[0]
	// If the best repair has a condition, the second is for the case that it does not hold.
	hasOtherCondition := func(repair []advice.Step) bool { return !slices.Equal(repair[0].Needs, best[0].Needs) }
	if i := slices.IndexFunc(repairs, hasOtherCondition); best[0].Conditional() && i > 1 {
		repairs[1], repairs[i] = repairs[i], repairs[1]
	}
	decided := !slices.ContainsFunc(best, advice.Step.NeedsDecision)
	switch located := c.Certainty == Located; {
	case len(repairs) > 1 && best[0].Line.Text == "" && !best[0].Line.Effect.LosesData() && repairs[1][0].Line.Effect.LosesData():
		return slices.Concat(best, alternative(repairs[1]), end) // only a person can try the gentler repair
	case c.Certainty >= Likely && len(repairs) > 1 && !advice.StartsWithCommand(best) && isSecondChoice(repairs[1][0]):
		return slices.Concat(best, alternative(repairs[1]), end)
	case c.Certainty >= Likely && edit.RevertOf(best[0].Action) != nil: // it shows its diff, and asks
		if len(repairs) > 1 && keepsChange(repairs[1][0], best[0]) {
			return slices.Concat(best, alternative(repairs[1]), end)
		}
		return slices.Concat(best, end)
	case edit.RevertOf(best[0].Action) != nil:
		return slices.Concat(first(looks, 1), best, end)
	case c.Certainty >= Likely && len(repairs) > 1 && (raisesEtcdQuota(best) || raisesEtcdQuota(repairs[1])):
		return slices.Concat(best, alternative(repairs[1]), end)
	case c.Certainty >= Likely && len(repairs) > 1 && isRiskyChoice(best) && isRiskyChoice(repairs[1]):
		return slices.Concat(best, alternative(repairs[1]), end)
	case located && (decided || len(best) > 1 && len(best[0].Line.Blanks) == 0): // a look would fill in the blanks
		return slices.Concat(best, end)
	case located && len(repairs) > 1 && !isByHand(repairs[1][0], best[0]) && (len(looks) == 0 || best[0].Conditional() && repairs[1][0].Conditional()):
		return slices.Concat(best, alternative(repairs[1]), end)
	case located, c.Certainty == Likely && (decided || len(looks) < 2):
		return slices.Concat(first(looks, 1), best, end)
	case c.Certainty == Symptom && len(looks) >= MostSteps:
		return first(looks, MostSteps)
	}
	return slices.Concat(first(looks, MostSteps-1), best)
}

// sort separates the useful looks, the repairs with their parts, and the verification.
func (c Choice) sort() (looks []advice.Step, repairs [][]advice.Step, end []advice.Step) {
	verify := c.Verify
	for _, s := range c.Options {
		switch i := slices.IndexFunc(looks, func(x advice.Step) bool { return subjectOf(x) == subjectOf(s) }); {
		case s.Then && len(repairs) > 0:
			repairs[len(repairs)-1] = append(repairs[len(repairs)-1], s)
		case s.Role == checks.Repair:
			repairs = append(repairs, []advice.Step{s})
		case s.Role == checks.Verify:
			verify = s
		case i < 0:
			looks = append(looks, s)
		case s.Line.Status && !looks[i].Line.Status:
			looks[i] = s
		}
	}
	if verify.Line.Text != "" {
		end = []advice.Step{verify}
	}
	if len(repairs) > 0 && c.Certainty != Symptom {
		looks = slices.DeleteFunc(looks, func(look advice.Step) bool { return opens(repairs[0][0], look) || listsAllWarnings(look) })
	}
	if c.Seen == nil {
		return looks, repairs, end
	}
	if useful := slices.DeleteFunc(slices.Clone(looks), c.Seen); len(useful)+len(repairs) > 0 {
		return useful, repairs, end
	}
	return first(looks, 1), repairs, end
}

// isQuick reports whether a repair is one command that ktriage fix undo takes back, and that may come first.
func isQuick(repair []advice.Step) bool {
	head := repair[0]
	return advice.StartsWithCommand(repair) && head.Cost.Undo == effect.Journal && head.Risk != checks.Dangerous && !isSecondChoice(head)
}

// isRiskyChoice reports whether a repair is a dangerous command that is right only if its condition holds.
// The operator has to see the other choice beside it.
func isRiskyChoice(repair []advice.Step) bool {
	return repair[0].Risk == checks.Dangerous && repair[0].Conditional() && advice.StartsWithCommand(repair)
}

// raisesEtcdQuota reports whether a repair makes room in etcd without a deletion. Only the operator can choose between the two.
func raisesEtcdQuota(repair []advice.Step) bool {
	file, isFile := repair[0].Action.(*edit.File)
	setsQuota := func(c edit.Change) bool { return c.Op == edit.SetFlag && c.Name == "quota-backend-bytes" }
	return isFile && slices.ContainsFunc(file.Changes, setsQuota)
}

// keepsChange reports whether a repair is another way out than the revert of a file, for an operator who wants to keep the change.
func keepsChange(repair, revert advice.Step) bool {
	_, editsFile := revert.Action.(*edit.File)
	return editsFile && repair.Action == nil && repair.Risk != checks.Dangerous && !repair.Line.Editor
}

func alternative(repair []advice.Step) []advice.Step {
	repair[0].Alternative = true
	return repair
}

// isByHand reports whether a repair opens, in an editor, the manifest that ktriage fix would change in another.
func isByHand(repair, other advice.Step) bool {
	_, editsFile := other.Action.(*edit.File)
	return editsFile && repair.Action == nil && repair.Line.Effect == effect.EditManifest
}

// opens reports whether a repair starts by showing, in an editor, the object that a look would print.
func opens(repair, look advice.Step) bool {
	opened, got := repair.Line.Kubectl, look.Line.Kubectl
	return opened.Verb == command.Edit && got.Verb == command.Get && opened.Object == got.Object
}

// listsAllWarnings reports whether a look lists all warning Events of the cluster. That helps to find a cause, but not to repair a known one.
func listsAllWarnings(look advice.Step) bool {
	k := look.Line.Kubectl
	return k.Verb == command.Get && k.Object == command.Object{Resource: "events"} && k.FieldSelector == "type=Warning"
}

// subject names what a look shows, so that two ways to read one log count once.
func subjectOf(s advice.Step) string { return cmp.Or(s.Line.Log, s.Line.Text, s.What) }

func first(steps []advice.Step, n int) []advice.Step { return slices.Clip(steps[:min(n, len(steps))]) }
