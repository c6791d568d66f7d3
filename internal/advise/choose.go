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
	Options   []Repair    // in order of preference
	Verify    advice.Step // may be zero; an option with that role takes its place
	// Urgent says that work has stopped. A repair that can be pasted and undone then comes before one that is made by hand.
	Urgent bool
	// Seen, if set, reports whether a look would only show what the run saw.
	Seen func(advice.Step) bool
}

// Chosen returns what to do, in order.
func (c Choice) Chosen() []Repair {
	looks, repairs, verify := c.sort()
	if len(repairs) == 0 {
		return first(looks, MostSteps)
	}
	best, step := repairs[:1], repairs[0].First()
	isCauseKnown, isLocated := c.Certainty >= Likely, c.Certainty == Located
	if quick := slices.IndexFunc(repairs, isQuick); c.Urgent && isCauseKnown && quick > 0 && !step.CanBePasted() {
		return slices.Concat(either(repairs[quick], repairs[0]), verify)
	}
	if len(repairs) > 1 && c.needsBoth(repairs[0], runnerUp(repairs), looks) {
		return slices.Concat(either(repairs[0], runnerUp(repairs)), verify)
	}
	isRevert := edit.RevertOf(step.Action) != nil // it shows its diff, and asks
	switch {
	case isCauseKnown && isRevert, isLocated && needsNoLook(repairs[0]):
		return slices.Concat(best, verify)
	case isRevert, isLocated, isCauseKnown && (!repairs[0].Has(advice.Step.NeedsDecision) || len(looks) < 2):
		return slices.Concat(first(looks, 1), best, verify)
	case !isCauseKnown && len(looks) >= MostSteps:
		return first(looks, MostSteps)
	}
	return slices.Concat(first(looks, MostSteps-1), best)
}

// runnerUp returns the second of several repairs. If the best has a condition, it is one for the case that this does not hold.
func runnerUp(repairs []Repair) Repair {
	best := repairs[0].First()
	i := slices.IndexFunc(repairs, func(r Repair) bool { return !slices.Equal(r.First().Needs, best.Needs) })
	if i > 0 && best.Conditional() {
		return repairs[i]
	}
	return repairs[1]
}

// needsBoth reports whether the operator has to see the second repair beside the best.
func (c Choice) needsBoth(best, second Repair, looks []Repair) bool {
	a, b := best.First(), second.First()
	isGentlerByHand := a.Line.Text == "" && !a.Line.Effect.LosesData() && b.Line.Effect.LosesData()
	switch {
	case isGentlerByHand: // only a person can try it
		return true
	case c.Certainty == Symptom:
		return false
	case !a.CanBePasted() && isSecondChoice(b):
		return true
	case edit.RevertOf(a.Action) != nil:
		return keepsChange(b, a)
	case raisesEtcdQuota(a), raisesEtcdQuota(b), isRiskyChoice(a) && isRiskyChoice(b):
		return true
	case c.Certainty != Located, needsNoLook(best), isByHand(b, a):
		return false
	}
	return len(looks) == 0 || (a.Conditional() && b.Conditional())
}

// needsNoLook reports whether a repair needs no decision, or has several steps and no blank that a look would fill in.
func needsNoLook(r Repair) bool {
	return !r.Has(advice.Step.NeedsDecision) || (len(r.Steps) > 1 && len(r.First().Line.Blanks) == 0)
}

// sort separates the useful looks, the repairs and the verification.
func (c Choice) sort() (looks, repairs, verify []Repair) {
	verification := c.Verify
	for _, r := range c.Options {
		s := r.First()
		switch i := slices.IndexFunc(looks, func(look Repair) bool { return subjectOf(look.First()) == subjectOf(s) }); {
		case r.IsChange():
			repairs = append(repairs, r)
		case s.Role == checks.Verify:
			verification = s
		case i < 0:
			looks = append(looks, r)
		case s.Line.Status && !looks[i].First().Line.Status:
			looks[i] = r
		}
	}
	if verification.Line.Text != "" {
		verify = alone(verification)
	}
	if len(repairs) > 0 && c.Certainty != Symptom {
		looks = slices.DeleteFunc(looks, func(look Repair) bool {
			return opens(repairs[0].First(), look.First()) || listsAllWarnings(look.First())
		})
	}
	isSeen := func(look Repair) bool { return c.Seen != nil && c.Seen(look.First()) }
	if useful := slices.DeleteFunc(slices.Clone(looks), isSeen); len(useful)+len(repairs) > 0 {
		return useful, repairs, verify
	}
	return first(looks, 1), repairs, verify
}

// isQuick reports whether a repair begins with a command that ktriage fix undo takes back, and that may come first.
func isQuick(r Repair) bool {
	s := r.First()
	return s.CanBePasted() && s.Cost.Undo == effect.Journal && !isDangerous(s) && !isSecondChoice(s)
}

// isRiskyChoice reports whether a step is a dangerous command that is right only if its condition holds.
func isRiskyChoice(s advice.Step) bool { return isDangerous(s) && s.Conditional() && s.CanBePasted() }

// raisesEtcdQuota reports whether a step makes room in etcd without a deletion. Only the operator can choose between the two.
func raisesEtcdQuota(s advice.Step) bool {
	file, isFile := s.Action.(*edit.File)
	setsQuota := func(c edit.Change) bool { return c.Op == edit.SetFlag && c.Name == "quota-backend-bytes" }
	return isFile && slices.ContainsFunc(file.Changes, setsQuota)
}

// keepsChange reports whether a repair is another way out than the revert of a file, for an operator who wants to keep the change.
func keepsChange(repair, revert advice.Step) bool {
	_, editsFile := revert.Action.(*edit.File)
	return editsFile && repair.Action == nil && repair.Risk != checks.Dangerous && !repair.Line.Editor
}

func either(r, alternative Repair) []Repair {
	alternative.IsAlternative = true
	return []Repair{r, alternative}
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

// subjectOf names what a look shows, so that two ways to read one log count once.
func subjectOf(s advice.Step) string { return cmp.Or(s.Line.Log, s.Line.Text, s.What) }

func first(looks []Repair, n int) []Repair { return slices.Clip(looks[:min(n, len(looks))]) }
