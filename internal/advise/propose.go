package advise

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// proposals are the remedies for one finding before they are fitted to the cluster, the best first.
type proposals struct {
	kept     []advice.Proposal
	rejected []rejectedProposal
}

type rejectedProposal struct {
	advice.Proposal
	reason string
}

// reject records why a remedy does not begin a repair.
func (ps *proposals) reject(p advice.Proposal, reason string) {
	if isRepairRemedy(p.Remedy) && !p.Then {
		ps.rejected = append(ps.rejected, rejectedProposal{Proposal: p, reason: reason})
	}
}

func remediesOf(proposals []advice.Proposal) (remedies []checks.Remedy) {
	for _, p := range proposals {
		remedies = append(remedies, p.Remedy)
	}
	return remedies
}

func isRepairRemedy(r checks.Remedy) bool { return r.Role.Or(r.Risk) == checks.Repair }

// fit returns the repairs for the proposals that the evidence of a situation allows.
func (ps proposals) fit(x situation.Situation) ([]Repair, situation.Refusals) {
	ps.rejectUnprovenReverts(x)
	repairs, refusals := x.Fit(ps.kept)
	for _, p := range ps.rejected {
		if s, applies := x.Step(p.Remedy); applies {
			refusals.Rejected = append(refusals.Rejected, advice.Rejection{Step: s, Grounds: p.Grounds, Reason: p.reason})
		}
	}
	return repairs, refusals
}

// fitRemedies returns the repairs for remedies that the evidence of a situation allows.
func fitRemedies(x situation.Situation, g advice.Grounds, remedies ...checks.Remedy) ranking {
	if len(remedies) == 0 {
		return nil
	}
	repairs, _ := proposals{kept: advice.Propose(g, remedies...)}.fit(x)
	return repairs
}

// propose returns the repair for one remedy, if that applies to the subject.
func (c Case) propose(g advice.Grounds, remedy checks.Remedy) ranking {
	if step, applies := c.subject.Step(remedy); applies {
		return ranking{advice.NewRepair(g, step)}
	}
	return nil
}

// repairsOfCheck returns the repairs for one finding of the subject's check.
func (c Case) repairsOfCheck(x situation.Situation) ([]Repair, situation.Refusals) {
	if c.check == nil {
		return nil, situation.Refusals{}
	}
	ps := c.run.proposalsFor(x.Finding, c.problem)
	if !c.run.OwnChecks[c.check.ID] {
		evidence := "the run has found the fault in the node's file, and knows a good value"
		ps.kept = append(advice.Propose(advice.Grounds{Basis: advice.FaultInFile, Evidence: evidence}, x.Edits()...), ps.kept...)
	}
	return ps.fit(x)
}

// repairsOf returns the repairs that a finding's own check offers for it.
func (c Case) repairsOf(f checks.Finding) ranking {
	c.check = c.run.check(f.Check)
	repairs, _ := c.repairsOfCheck(c.run.situationOf(f))
	return repairs
}

// proposalsFor returns the remedies for a finding of a problem. The problem is zero for a finding without one.
func (r Run) proposalsFor(f checks.Finding, problem diagnose.Problem) proposals {
	ps := settle(append(r.offersFor(f), r.offerServiceRevert(f, problem)...))
	if isSameFinding(f, problem.Root) {
		ps.addCredentialRepairs(append(r.trustSigningKeys(problem), r.replaceCredentials(problem)...))
	}
	return ps
}

// withEachStep returns the repairs with what a function makes of each step.
func withEachStep(repairs []Repair, revise func(advice.Step, advice.Grounds) advice.Step) []Repair {
	return advice.Revise(repairs, func(r Repair) Repair {
		revised := make([]advice.Step, len(r.Steps))
		for i, s := range r.Steps {
			revised[i] = revise(s, r.Grounds)
		}
		r.Steps = revised
		return r
	})
}

func isSameFinding(a, b checks.Finding) bool { return a.Check == b.Check && a.Target.Is(b.Target) }
