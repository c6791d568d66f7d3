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
	advice.OfCheck:           "may undo the change that has made the credential wrong",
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

// explain lists the repairs of a ranking in its order, and then the rejected ones. chosen are the steps of the plan.
func (p planner) explain(r *ranking, chosen []advice.Step) []Candidate {
	var all []Candidate
	add := func(s advice.Step, outcome Outcome, reason string) {
		isListed := slices.ContainsFunc(all, func(c Candidate) bool { return c.Step.IsSameAs(s) })
		if !isRepair(s) || s.Then || isListed {
			return
		}
		all = append(all, Candidate{Step: s, Evidence: p.evidenceFor(s), Outcome: outcome, Reason: reason})
	}
	for _, s := range r.steps {
		if slices.ContainsFunc(chosen, s.IsSameAs) {
			add(s, Chosen, "")
		} else {
			add(s, Outranked, whyOutranked(s, chosen))
		}
	}
	for _, rejection := range r.rejected {
		add(rejection.Step, Rejected, rejection.Reason)
	}
	return all
}

// evidenceFor says why a step was proposed. The subject itself is the evidence for the steps of its check.
func (p planner) evidenceFor(s advice.Step) string {
	if s.Grounds.Evidence != "" {
		return s.Grounds.Evidence
	}
	if d, found := p.run.Drifts.ReportedBy(p.subject.Finding); found {
		return d.String() + ", and the diagnosis blames that"
	}
	return "the check " + string(p.subject.Finding.Check) + " offers it"
}

// whyOutranked says why a repair that nothing speaks against is not among the chosen steps.
func whyOutranked(s advice.Step, chosen []advice.Step) string {
	i := slices.IndexFunc(chosen, isRepair)
	if i < 0 {
		return "the cause is not known, so read-only steps come first"
	}
	switch winner := chosen[i]; {
	case winner.Grounds.Basis > s.Grounds.Basis:
		return "another repair " + advantages[winner.Grounds.Basis]
	case winner.Cost.Undo == effect.Journal && winner.CanBePasted() && !s.CanBePasted():
		return "it has no ready command, and another repair has one that can be undone"
	}
	return "another repair comes before it in their order of preference"
}
