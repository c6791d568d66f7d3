package advise

import (
	"slices"

	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/advice"
)

// An Outcome says what became of a proposed repair.
type Outcome string

// The outcomes.
const (
	Chosen    Outcome = "chosen"
	Outranked Outcome = "outranked"
	Rejected  Outcome = "rejected"
)

// A Candidate is a repair that was proposed for a problem, and what became of it.
type Candidate struct {
	// Step is the first part of the repair.
	Step advice.Step
	// Evidence is a clause that says why it was proposed.
	Evidence string
	Outcome  Outcome
	// Reason is a clause that says why it was not chosen.
	Reason string
}

// advantages says of each basis why its repair ranks above those with a weaker one.
// Each clause follows "another repair".
var advantages = map[advice.Basis]string{
	advice.OfCheck:           "ends the cause",
	advice.UsualValue:        "corrects the setting that the error points to",
	advice.FaultInConfig:     "corrects the fault in the component's configuration file",
	advice.TightenedRule:     "loosens the rule that was changed",
	advice.TracedObject:      "takes back the change of the object",
	advice.EditedService:     "takes back the edit after which the service failed",
	advice.FaultyCredential:  "replaces the faulty credential",
	advice.MissingSigningKey: "makes the API server accept the tokens in use",
	advice.FaultInFile:       "corrects the fault in the node's file",
	advice.ChangedObject:     "takes back the change of the object",
	advice.Bypass:            "keeps the object",
	advice.SurvivingMember:   "keeps the data of a surviving member",
	advice.BlamedFlag:        "corrects the fault in the blamed flag",
	advice.LinkedChange:      "takes back a change that is linked to the problem",
}

// explain lists the repairs of a contest in its order, and then the rejected ones.
func (k contest) explain(chosen ranking) (all []Candidate) {
	add := func(s advice.Step, g advice.Grounds, outcome Outcome, reason string) {
		isListed := slices.ContainsFunc(all, func(c Candidate) bool {
			wouldContradict := outcome == Rejected && c.Outcome != Rejected && c.Step.What == s.What
			return wouldContradict || c.Step.IsSameAs(s)
		})
		if isRepair(s) && !isListed {
			all = append(all, Candidate{Step: s, Evidence: k.evidenceFor(g), Outcome: outcome, Reason: reason})
		}
	}
	for _, r := range k.ranked {
		if chosen.has(r.First().IsSameAs) {
			add(r.First(), r.Grounds, Chosen, "")
		} else {
			add(r.First(), r.Grounds, Outranked, whyOutranked(r, chosen.leader()))
		}
	}
	for _, r := range k.rejected {
		add(r.Step, r.Grounds, Rejected, r.Reason)
	}
	return all
}

// evidenceFor says why a repair was proposed. The subject itself is the evidence for the repairs of its check.
func (c Case) evidenceFor(g advice.Grounds) string {
	if g.Evidence != "" {
		return g.Evidence
	}
	if d, found := c.run.Drifts.ReportedBy(c.subject.Finding); found {
		return d.String() + ", and the diagnosis blames that"
	}
	return "the check " + string(c.subject.Finding.Check) + " offers it"
}

// whyOutranked says why a repair that nothing speaks against is not chosen. The winner is empty if no repair is.
func whyOutranked(r, winner Repair) string {
	switch best := winner.First(); {
	case winner.IsEmpty():
		return "the cause is not known, so read-only steps come first"
	case r.Grounds.IsSecondary && isOfCredential(r.Grounds):
		return "another repair may undo the change that has made the credential wrong"
	case r.Grounds.IsSecondary:
		return "another repair makes the workload comply with the changed rule"
	case winner.Grounds.Basis > r.Grounds.Basis:
		return "another repair " + advantages[winner.Grounds.Basis]
	case best.Cost.Undo == effect.Journal && best.CanBePasted() && !r.First().CanBePasted():
		return "it has no ready command, and another repair has one that can be undone"
	}
	return "another repair comes before it in their order of preference"
}
