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

// bypassDeletedObject proposes an edit that keeps a policy binding or a webhook configuration, for each one that was
// just created, or that the subject has a remedy to delete.
func (c Case) bypassDeletedObject() (repairs []Repair) {
	var remedies []checks.Remedy
	for _, object := range c.tracedObjects() {
		undo, _ := c.undoOf(*object.Origin)
		remedies = append(remedies, undo)
	}
	for _, remedy := range append(remedies, c.run.RemediesFor(c.subject.Finding)...) {
		if !deletesObject(remedy.Action) {
			continue
		}
		object := remedy.Action.(*edit.Object)
		if bypass, found := c.bypassOf(object); found {
			evidence := "it lets requests pass " + object.Name + " without deleting it"
			repairs = append(repairs, c.propose(advice.Grounds{Basis: advice.Bypass, Evidence: evidence}, bypass)...)
		}
	}
	return repairs
}

// whyNoBypass objects to a bypass unless the best other repair would delete its object, and the failure does not point to it.
func (k contest) whyNoBypass(r Repair) string {
	if r.Grounds.Basis != advice.Bypass {
		return ""
	}
	switch other := k.ranked.weakerThan(advice.Bypass).leader(); {
	case !deletesObject(other.First().Action), !other.First().EditsSameObject(r.First()):
		return "the best repair does not delete that object"
	case other.Grounds.Basis == advice.ChangedObject:
		return "the failure points to the object itself"
	}
	return ""
}

// deletesObject reports whether an action deletes an API object.
func deletesObject(a checks.Action) bool {
	o, isObject := a.(*edit.Object)
	return isObject && slices.Contains(o.Changes, edit.Change{Op: edit.Delete})
}

// bypassOf returns the edit that lets requests pass an object.
// For a webhook, that is the edit which a check offers if its calls fail or hang.
// Neither failurePolicy nor a timeout helps with a webhook that denies a request.
func (c Case) bypassOf(o *edit.Object) (checks.Remedy, bool) {
	if o.Resource == strings.ToLower(policyBinding) {
		return onlyWarn(o), true
	}
	for _, f := range c.run.Findings {
		if !f.Status.Bad() {
			continue
		}
		for _, remedy := range c.run.specificRemedies(f) {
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

// relieveWebhook lets requests pass a webhook that the problem has left without a backend. It is a last resort.
// For example, the backend's node may be gone for good, and the webhook can block the replacement of its own pod.
func (c Case) relieveWebhook() []Repair {
	if c.subject.Finding.Target.Component == collectors.Webhooks {
		return nil
	}
	for _, s := range c.problem.Symptoms {
		if s.Of != 0 || s.Status != checks.Critical || s.Observation.Kind != condition.WebhookBackendMissing {
			continue
		}
		c.subject, c.problem.Siblings = c.run.situationOf(s.Finding), nil
		if relief := advice.Revise(c.cover(c.repairsOf(s.Finding)), asRelief); len(relief) > 0 {
			return relief
		}
	}
	return nil
}

// asRelief returns the commands of a webhook's repair that keep its object, on the condition that the cause remains.
func asRelief(r Repair) Repair {
	isNoRelief := func(s advice.Step) bool { return deletesObject(s.Action) || !isRepair(s) || !s.CanBePasted() }
	if isNoRelief(r.First()) {
		return Repair{}
	}
	r = r.Without(isNoRelief)
	r.Grounds.Basis = advice.Relief
	r.Steps[0].Needs = append(slices.Clip(r.Steps[0].Needs), advice.Precondition{Clause: "the cause cannot be repaired soon"})
	return r
}
