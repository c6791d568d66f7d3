package situation

import (
	"slices"

	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/advice"
)

// A withheldStep is a step that the evidence speaks against.
type withheldStep struct {
	step advice.Step
	veto recovery.Veto
}

// sameRepair reports whether two steps are forms of one repair, such as a recipe and its manual procedure. The other
// effects each cover several different repairs.
func sameRepair(a, b advice.Step) bool {
	return a.Line.Effect == b.Line.Effect && a.Line.Effect.LosesData()
}

// isManualForm reports whether a step would make a withheld repair without its guards.
func isManualForm(s advice.Step, withheld []withheldStep) bool {
	return len(s.Line.Calls) == 0 && slices.ContainsFunc(withheld, func(w withheldStep) bool { return sameRepair(s, w.step) })
}

// withoutManualForms ends each repair before such a step.
func withoutManualForms(repairs []advice.Repair, withheld []withheldStep) []advice.Repair {
	return advice.Revise(repairs, func(r advice.Repair) advice.Repair {
		return r.Before(func(s advice.Step) bool { return isManualForm(s, withheld) })
	})
}

// withoutBareRestore removes the advice to restore a snapshot if it has no command, and a step with the same conditions has one.
func withoutBareRestore(repairs []advice.Repair) []advice.Repair {
	isRedundant := func(bare advice.Step) bool {
		hasCommand := func(s advice.Step) bool {
			return s.Line.Text != "" && sameRepair(s, bare) && slices.Equal(s.Needs, bare.Needs)
		}
		return bare.Line.Effect == effect.Restore && bare.Line.Text == "" && slices.ContainsFunc(advice.Flatten(repairs), hasCommand)
	}
	return advice.Revise(repairs, func(r advice.Repair) advice.Repair { return r.Before(isRedundant) })
}

// vetoesToReport lists each veto once. It leaves out one against the manual form of a repair whose recipe is suggested,
// which would read as advice against that step. It also leaves out those that the operator has no use for.
func vetoesToReport(steps []advice.Step, withheld []withheldStep) (vetoes []recovery.Veto) {
	for _, w := range withheld {
		replaced := w.veto.OnlyByHand && slices.ContainsFunc(steps, func(s advice.Step) bool { return sameRepair(s, w.step) })
		isUnjustifiedPreview := w.veto.Loss != nil && !isRepair(w.step)
		isUnproven := w.veto.Loss != nil && w.veto.Loss.Unproven
		isNeedlessRestore := w.step.Line.Effect == effect.Restore && !isUnproven && slices.ContainsFunc(steps, rebuildsMember)
		isListed := slices.ContainsFunc(vetoes, func(v recovery.Veto) bool { return v.What == w.veto.What && v.Why == w.veto.Why })
		if !replaced && !isUnjustifiedPreview && !isNeedlessRestore && !isListed {
			vetoes = append(vetoes, w.veto)
		}
	}
	return vetoes
}

func rebuildsMember(s advice.Step) bool { return s.Line.Effect == effect.RebuildMember }
