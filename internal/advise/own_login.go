package advise

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/certificates"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/advice"
)

// withOwnLogin completes the first repair of the nodes' expired certificates, if that of the workstation has expired too.
func (p planner) withOwnLogin(steps []advice.Step) []advice.Step {
	isOwn := func(f checks.Finding) bool { return f.Check == certificates.KubeconfigSelf.ID && f.Status.Bad() }
	own := slices.IndexFunc(p.run.Findings, isOwn)
	first := slices.IndexFunc(steps, isRepair)
	if own < 0 || first < 0 || !steps[first].Place.SSH || p.problem.Condition != condition.CertExpired {
		return steps
	}
	end := first + 1
	for end < len(steps) && steps[end].Then {
		end++
	}
	login := p.run.situationOf(p.run.Findings[own])
	renewal := fitRemedies(login, login.RenewOwnLogin()...)
	for i := range renewal {
		renewal[i].Then = true
	}
	return slices.Concat(steps[:end], renewal, steps[end:])
}
