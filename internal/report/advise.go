package report

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/advise"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/model/function"
)

// verification is the last step of a repair.
var verification = advise.Verification

// forPlanner returns what the planner needs of the run. observed are its findings before grading and suppression.
func (r Run) forPlanner(observed []checks.Finding, functions []function.Status) advise.Run {
	return advise.Run{
		Snapshot:     r.Snapshot,
		Views:        r.Views,
		ForSteps:     r.ForSteps,
		Owners:       r.Owners,
		Collected:    r.Collected,
		IsLive:       r.Source == "live" || r.Source == "node",
		Checks:       r.Checks,
		OwnChecks:    r.Own,
		Findings:     observed,
		Diagnosis:    r.Diagnosis,
		Functions:    functions,
		Origins:      r.Origins,
		Drifts:       r.Drifts,
		Connection:   r.Connection,
		Distribution: r.Distribution,
		SSHHosts:     r.SSHHosts,
		NoHosts:      r.NoHosts,
		Logins:       r.Logins,
	}
}

// setPlan renders the plan for the problem.
func (p *Problem) setPlan(plan advise.Result) {
	p.Remedies = newRemedies(plan.Options)
	p.Chosen = newRemedies(plan.Steps)
	if plan.Next != nil {
		p.NextCommand = new(NewRemedy(*plan.Next))
	}
	p.Proposals = newProposals(plan.Candidates)
	p.NoRepair = plan.NoRepair
	p.LeftTo = plan.LeftTo
	p.Examined = plan.Examined
	p.Objects = plan.Objects
	for _, clause := range plan.Withheld {
		p.Because += "; " + clause
	}
	for _, o := range plan.Reverted {
		isSame := func(listed origin.Origin) bool { return listed.Instance == o.Instance && listed.Field == o.Field }
		if !slices.ContainsFunc(p.Origins, isSame) {
			p.Origins = append(slices.Clone(p.Origins), o)
		}
	}
}

// noteUnread tells the run which commands of a plan would only read.
func (r Run) noteUnread(plan advise.Result) {
	if r.Unread == nil {
		return
	}
	for _, line := range plan.Unread {
		r.Unread(line)
	}
}
