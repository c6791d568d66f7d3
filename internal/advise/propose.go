package advise

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/setup"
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

// add adds remedies at the rank of their grounds.
func (ps *proposals) add(g advice.Grounds, remedies ...checks.Remedy) {
	ps.kept = append(ps.kept, advice.Propose(g, remedies...)...)
	slices.SortStableFunc(ps.kept, func(a, b advice.Proposal) int { return byBasis(a.Grounds, b.Grounds) })
}

// reject removes the proposals that match.
func (ps *proposals) reject(reason string, matches func(checks.Remedy) bool) {
	var kept []advice.Proposal
	for _, p := range ps.kept {
		if matches(p.Remedy) {
			ps.rejected = append(ps.rejected, rejectedProposal{p, reason})
		} else {
			kept = append(kept, p)
		}
	}
	ps.kept = kept
}

func (ps *proposals) remedies() []checks.Remedy {
	var remedies []checks.Remedy
	for _, p := range ps.kept {
		remedies = append(remedies, p.Remedy)
	}
	return remedies
}

// fit returns the steps for the proposals that the evidence of a situation allows.
func (ps *proposals) fit(x situation.Situation) ([]advice.Step, situation.Refusals) {
	ps.rejectUnprovenReverts(x)
	steps, refusals := x.Fit(ps.kept)
	for _, p := range ps.rejected {
		if s, applies := x.Step(p.Remedy); applies {
			s.Grounds = p.Grounds
			refusals.Rejected = append(refusals.Rejected, advice.Rejection{Step: s, Reason: p.reason})
		}
	}
	return steps, refusals
}

// fitRemedies returns the steps for remedies that the evidence of a situation allows.
func fitRemedies(x situation.Situation, remedies ...checks.Remedy) []advice.Step {
	ps := proposals{kept: advice.Propose(advice.Grounds{}, remedies...)}
	steps, _ := ps.fit(x)
	return steps
}

func anyRemedy(checks.Remedy) bool { return true }

func isRepairRemedy(r checks.Remedy) bool { return r.Role.Or(r.Risk) == checks.Repair }

// stepsOfCheck returns the steps for one finding of the subject's check.
func (p planner) stepsOfCheck(x situation.Situation) ([]advice.Step, situation.Refusals) {
	if p.check == nil {
		return nil, situation.Refusals{}
	}
	ps := p.run.proposalsFor(x.Finding, p.problem)
	if !p.run.OwnChecks[p.check.ID] {
		evidence := "the run has found the fault in the node's file, and knows a good value"
		ps.add(advice.Grounds{Basis: advice.FaultInFile, Evidence: evidence}, x.Edits()...)
	}
	return ps.fit(x)
}

// proposalsFor returns the remedies for a finding of a problem. The problem is zero for a finding without one.
func (r Run) proposalsFor(f checks.Finding, problem diagnose.Problem) *proposals {
	ps := new(proposals)
	ps.add(advice.Grounds{Basis: advice.OfCheck}, r.RemediesFor(f)...)
	r.proposeServiceEdit(ps, f, problem)
	if isSameFinding(f, problem.Root) {
		r.proposeCredentials(ps, problem)
		r.proposeSigningKeys(ps, problem)
	}
	return ps
}

func isSameFinding(a, b checks.Finding) bool { return a.Check == b.Check && a.Target.Is(b.Target) }

// proposeServiceEdit proposes to take back the edit after which a service has failed.
// Package annotate has linked the two, and has given the finding the edited file.
func (r Run) proposeServiceEdit(ps *proposals, f checks.Finding, problem diagnose.Problem) {
	edited, found := checks.Attachment[setup.EditedFile](f)
	if !found {
		return
	}
	programs, node := diagnose.Locate(f)
	i := slices.IndexFunc(r.Drifts, func(d drift.Drift) bool {
		isOfService := d.IsFileEdit() && d.IsOn(node) && slices.Equal(d.Programs, programs)
		return isOfService && d.File == edited.Path
	})
	if i < 0 {
		return
	}
	edit := r.Drifts[i]
	specific := r.offerFor(f).own
	isCertain := problem.Confidence == diagnose.Confirmed || f.Has(condition.Fatal)
	ps.reject("it does not take back the edit of "+edit.File, func(own checks.Remedy) bool {
		// A check of the node would offer the same edit as its own remedy.
		isOfMessage := f.Observation.Logged && slices.Contains(specific, own)
		return !isOfMessage || (isCertain && !isRepairRemedy(own))
	})
	evidence := edit.String() + ", and its service has failed ever since"
	ps.add(advice.Grounds{Basis: advice.EditedService, Evidence: evidence}, r.offerFor(*edit.Finding).own...)
}
