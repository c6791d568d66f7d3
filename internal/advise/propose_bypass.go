package advise

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/edit"
)

const policyBinding = "ValidatingAdmissionPolicyBinding"

// proposeBypass proposes an edit that keeps a policy binding or a webhook configuration which the best
// repair would delete.
func (p planner) proposeBypass(r *ranking) {
	best, _ := r.bestRepair()
	object, deletes := deletedObject(best)
	if !deletes {
		return
	}
	remedy, found := p.bypassOf(object)
	if !found {
		return
	}
	if step, applies := p.subject.Step(remedy); applies {
		evidence := "it lets requests pass " + object.Name + " without deleting it"
		r.promote(advice.Grounds{Basis: advice.Bypass, Evidence: evidence}, step)
	}
}

// deletedObject returns the edit of a step that deletes an API object.
func deletedObject(s advice.Step) (*edit.Object, bool) {
	o, isObject := s.Action.(*edit.Object)
	return o, isObject && slices.Contains(o.Changes, edit.Change{Op: edit.Delete})
}

// bypassOf returns the edit that lets requests pass an object.
// For a webhook, that is the edit which a check offers if its calls fail or hang.
// Neither failurePolicy nor a timeout helps with a webhook that denies a request.
func (p planner) bypassOf(o *edit.Object) (checks.Remedy, bool) {
	if o.Resource == strings.ToLower(policyBinding) {
		return onlyWarn(o), true
	}
	for _, f := range p.run.Findings {
		if !f.Status.Bad() {
			continue
		}
		for _, remedy := range p.run.offerFor(f).own {
			other, isObject := remedy.Action.(*edit.Object)
			isSameObject := isObject && strings.EqualFold(other.Resource, o.Resource) && other.Name == o.Name
			if isSameObject && slices.ContainsFunc(other.Changes, bypassesWebhook) {
				return remedy, true
			}
		}
	}
	return checks.Remedy{}, false
}

func bypassesWebhook(c edit.Change) bool {
	failsOpen := strings.HasSuffix(c.Name, ".failurePolicy") && c.Value == "Ignore"
	return failsOpen || strings.HasSuffix(c.Name, ".timeoutSeconds")
}

func onlyWarn(binding *edit.Object) checks.Remedy {
	return checks.Remedy{
		Title: "make the binding " + binding.Name + " only warn",
		Action: &edit.Object{
			Resource: binding.Resource,
			Name:     binding.Name,
			Owner:    binding.Owner,
			Changes:  []edit.Change{{Op: edit.Set, Name: "spec.validationActions", Value: `["Warn","Audit"]`}},
		},
		Risk: checks.Disruptive,
		Cost: effect.Cost{
			Undo:    effect.Journal,
			GivesUp: "the policy's protection, until you correct the policy and undo this",
		},
	}
}

// proposeRelief lets requests pass a webhook that the problem has left without a backend, if no command repairs the cause.
// For example, its node may be gone for good, and the webhook can block the replacement of its own pod.
func (p planner) proposeRelief(r *ranking) {
	if r.hasCommand() || p.subject.Finding.Target.Component == collectors.Webhooks {
		return
	}
	isNoRelief := func(step advice.Step) bool {
		_, deletes := deletedObject(step)
		return deletes || !isRepair(step) || !step.CanBePasted()
	}
	for _, s := range p.problem.Symptoms {
		if s.Of != 0 || s.Status != checks.Critical || s.Observation.Kind != condition.WebhookBackendMissing {
			continue
		}
		p.subject, p.problem.Siblings = p.run.situationOf(s.Finding), nil
		relief := slices.DeleteFunc(p.cover(p.stepsOf(s.Finding)), isNoRelief)
		for i := range relief {
			if !relief[i].Then {
				relief[i].Needs = append(slices.Clip(relief[i].Needs), advice.Precondition{Clause: "the cause cannot be repaired soon"})
			}
		}
		if len(relief) > 0 {
			r.propose(relief[0].Grounds, relief...)
			return
		}
	}
}
