package situation

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/advice"
	"github.com/ktriage/ktriage/internal/model/healthy"
	"github.com/ktriage/ktriage/internal/model/origin"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// ruleChanges lists the kinds of objects that set rules for other people's workloads and clients, and the changes that can
// break those. A new priority level or FlowSchema usually throttles on purpose, and a new namespace has no workload to break.
var ruleChanges = map[string][]origin.Action{
	"Namespace":                  {origin.Written},
	"ResourceQuota":              {origin.Created, origin.Written},
	"LimitRange":                 {origin.Created, origin.Written},
	"PriorityLevelConfiguration": {origin.Written},
	"FlowSchema":                 {origin.Written},
}

const policyBinding = "ValidatingAdmissionPolicyBinding"

// heldByRule are the conditions of work that a rule rejects or delays. A client that floods the API server is not among
// them: a tightened rule may be what contains it.
var heldByRule = []condition.Kind{
	condition.PodsRejected, condition.SeatsExhausted, condition.RequestsQueued, condition.LeaseRequestsQueued, condition.APFRejecting,
}

// WithObjectReverted puts first the step that takes back the change of an object which the problem was traced to, if that was
// made just before the problem began. The other repairs adapt a workload or a client to the change, or bypass the object.
func (x Situation) WithObjectReverted(steps []advice.Step, origins []origin.Origin, status checks.Status) []advice.Step {
	if revert, ok := x.provenRevertOfSubject(); ok && !advice.StartsWithCommand(steps) {
		return withFirst(revert, steps)
	}
	for _, o := range origins {
		if x.isBystander(o) {
			continue
		}
		if r, ok := x.undoOf(o, steps, status); ok {
			if undo, ok := x.Step(r); ok {
				return x.withBypassFirst(withFirst(undo, steps))
			}
		}
		relaxes := slices.IndexFunc(steps, func(s advice.Step) bool { return repairs(s, strings.ToLower(o.Kind)) && !s.Then })
		if x.holdsWork(o) && x.isRecentChange(o) && relaxes >= 0 && !advice.StartsWithCommand(steps) {
			return withFirst(steps[relaxes], steps)
		}
	}
	return x.withBypassFirst(steps)
}

// provenRevertOfSubject returns, if the finding is about a change of an object, the revert of that object which evidence
// supports. It can be another finding's, because the diagnosis blames one of an object's differences even without evidence.
func (x Situation) provenRevertOfSubject() (advice.Step, bool) {
	if x.Finding.Observation.Kind != condition.ConfigChanged {
		return advice.Step{}, false
	}
	for _, f := range x.Findings {
		for _, r := range f.Remedies {
			o := objectRevertOf(r)
			if o == nil || !isEditOf(o, x.Finding.Subject) || !x.isProven(o, f.Remedies) {
				continue
			}
			if step, ok := x.Step(r); ok && step.CanBePasted() {
				return step, true
			}
		}
	}
	return advice.Step{}, false
}

// isBystander reports whether an origin is another webhook configuration than the one that the finding is about.
// Those of one product fail together, and the repair belongs to the one that the cause names.
func (x Situation) isBystander(o origin.Origin) bool {
	subject := x.Finding.Subject
	isWebhooks := func(kind string) bool { return strings.HasSuffix(kind, "WebhookConfiguration") }
	isSubject := o.Kind == string(subject.Kind) && o.Name == subject.Name
	return isWebhooks(o.Kind) && isWebhooks(string(subject.Kind)) && !isSubject
}

// withFirst puts a step before the others, and removes its other occurrences.
func withFirst(first advice.Step, steps []advice.Step) []advice.Step {
	isSame := func(s advice.Step) bool { return s.Line.Text == first.Line.Text }
	return slices.Concat([]advice.Step{first}, slices.DeleteFunc(slices.Clone(steps), isSame))
}

// holdsWork reports whether the finding is about work that an origin's change of a rule can reject or delay.
func (x Situation) holdsWork(o origin.Origin) bool {
	return slices.Contains(heldByRule, x.Finding.Observation.Kind) && slices.Contains(ruleChanges[o.Kind], o.Action)
}

// withBypassFirst precedes a first repair that deletes a policy binding or a webhook configuration with an edit that keeps the object.
func (x Situation) withBypassFirst(steps []advice.Step) []advice.Step {
	first := slices.IndexFunc(steps, func(s advice.Step) bool { return s.Role == checks.Repair })
	if first < 0 {
		return steps
	}
	o, isObject := steps[first].Action.(*edit.Object)
	if !isObject || !slices.Contains(o.Changes, edit.Change{Op: edit.Delete}) {
		return steps
	}
	r, hasBypass := x.bypassOf(o)
	if !hasBypass {
		return steps
	}
	bypass, ok := x.Step(r)
	if !ok {
		return steps
	}
	return withFirst(bypass, steps)
}

// bypassOf returns the edit that lets requests pass an object. For a webhook, that is the one that a check offers if its calls
// fail or hang: neither failurePolicy nor a timeout does anything about a webhook that denies a request.
func (x Situation) bypassOf(o *edit.Object) (checks.Remedy, bool) {
	if o.Resource == strings.ToLower(policyBinding) {
		warn := edit.Change{Op: edit.Set, Name: "spec.validationActions", Value: `["Warn","Audit"]`}
		return checks.Remedy{
			Title: "make the binding " + o.Name + " only warn", Risk: checks.Disruptive,
			Action: &edit.Object{Resource: o.Resource, Name: o.Name, Owner: o.Owner, Changes: []edit.Change{warn}},
			Cost:   effect.Cost{Undo: effect.Journal, GivesUp: "the policy's protection, until you correct the policy and undo this"},
		}, true
	}
	narrows := func(c edit.Change) bool {
		failsOpen := strings.HasSuffix(c.Name, ".failurePolicy") && c.Value == "Ignore"
		return failsOpen || strings.HasSuffix(c.Name, ".timeoutSeconds")
	}
	for _, f := range x.Findings {
		for _, r := range f.Remedies {
			other, isObject := r.Action.(*edit.Object)
			isSameObject := isObject && strings.EqualFold(other.Resource, o.Resource) && other.Name == o.Name
			if isSameObject && f.Status.Bad() && slices.ContainsFunc(other.Changes, narrows) {
				return r, true
			}
		}
	}
	return checks.Remedy{}, false
}

// undoOf returns the remedy that takes back the last change of an origin, unless the steps have a better one.
func (x Situation) undoOf(o origin.Origin, steps []advice.Step, status checks.Status) (r checks.Remedy, ok bool) {
	_, isRule := ruleChanges[o.Kind]
	if !x.isRecentChange(o) || (isRule && !x.holdsWork(o)) {
		return r, false
	}
	resource := strings.ToLower(o.Kind)
	hasRepair := slices.ContainsFunc(steps, func(s advice.Step) bool { return repairs(s, resource) })
	if r, revert := x.recordedRevert(o); revert != nil {
		// A repair that keeps a new object or webhook loses less than its deletion. That of a node was tried on the model of the scheduler.
		isLastResort := revert.Changes[0].Op == edit.Delete || r.Cost.GivesUp != "" || o.Kind == "Node"
		return r, !hasRepair || !isLastResort
	}
	object := condition.Ref{Kind: condition.RefKind(o.Kind), Namespace: o.Namespace, Name: o.Name}
	r = checks.Remedy{
		Title: "delete the new " + object.String(), Risk: checks.Disruptive, Cost: effect.Cost{Undo: effect.Journal},
		Action: &edit.Object{Resource: resource, Namespace: o.Namespace, Name: o.Name, Changes: []edit.Change{{Op: edit.Delete}}},
	}
	switch {
	case hasRepair:
		return r, false
	case setup.LostByDeleting(o.Kind) != "" && o.Action == origin.Created:
		r.Unless, r.Cost.GivesUp = "you can make that "+o.Kind+" work now", setup.LostByDeleting(o.Kind)
		hasCommand := slices.ContainsFunc(steps, func(s advice.Step) bool { return s.Role == checks.Repair && s.CanBePasted() })
		return r, status == checks.Critical && !hasCommand
	case !isRule:
		return r, false
	case o.Action == origin.Created:
		r.If, r.Cost.GivesUp = "the new "+o.Kind+" is stricter than intended", "the protection that the "+o.Kind+" provides"
		return r, true
	}
	r = checks.Remedy{
		Title: "revert the last change to " + object.String(), If: "the change was a mistake",
		Cost:    effect.Cost{GivesUp: "the restriction that the last change added"},
		Command: "kubectl edit " + resource + " " + o.Name, Risk: checks.Disruptive,
	}
	if o.Namespace != "" {
		r.Command += " -n " + o.Namespace
	}
	return r, true
}

// recordedRevert returns the remedy that takes back the change of an object since the last healthy run which evidence
// ties to a failure, and its edit. The edit is nil if no finding has such a remedy.
func (x Situation) recordedRevert(of origin.Origin) (checks.Remedy, *edit.Object) {
	object := condition.Ref{Kind: condition.RefKind(of.Kind), Namespace: of.Namespace, Name: of.Name}
	for _, f := range x.Findings {
		for _, r := range f.Remedies {
			o, isObject := r.Action.(*edit.Object)
			isRecorded := isObject && o.Revert != nil && !o.Revert.IsUnsafe() && o.Revert.Source == healthy.Source
			if isRecorded && isEditOf(o, object) && x.isProven(o, f.Remedies) {
				return r, o
			}
		}
	}
	return checks.Remedy{}, nil
}

func (x Situation) isRecentChange(o origin.Origin) bool {
	if o.Possible || (o.Action != origin.Created && o.Action != origin.Written) {
		return false
	}
	isPlain := func(name string) bool { return len(validation.IsDNS1123Subdomain(name)) == 0 }
	return o.IsJustBefore(cmp.Or(o.FirstSymptom, x.Snapshot.At)) && isPlain(o.Name) && (o.Namespace == "" || isPlain(o.Namespace))
}

// repairs reports whether a step changes an object of a resource, which is given in the singular. An editor does not count.
func repairs(s advice.Step, resource string) bool {
	changed := s.Line.Kubectl.Resource
	if o, ok := s.Action.(*edit.Object); ok {
		changed = o.Resource
	}
	return s.Role == checks.Repair && s.CanBePasted() && strings.HasPrefix(changed, resource)
}
