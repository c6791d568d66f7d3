package advise

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/link"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// ruleChanges lists the kinds of objects that set rules for other people's workloads and clients, with the
// changes that can break those.
// A new priority level or FlowSchema usually throttles on purpose.
// A new namespace has no workload yet.
var ruleChanges = map[string][]origin.Action{
	"Namespace":                  {origin.Written},
	"ResourceQuota":              {origin.Created, origin.Written},
	"LimitRange":                 {origin.Created, origin.Written},
	"PriorityLevelConfiguration": {origin.Written},
	"FlowSchema":                 {origin.Written},
}

// heldByRule are the conditions of work that a rule rejects or delays.
// A client that floods the API server is not among them, because a tightened rule may be what contains it.
var heldByRule = []condition.Kind{
	condition.PodsRejected, condition.SeatsExhausted, condition.RequestsQueued, condition.LeaseRequestsQueued,
	condition.APFRejecting,
}

// proposeObjectRevert proposes to take back the change of an API object that the problem is about, or was traced to.
// The other repairs adapt a workload or a client to the change, or bypass the object.
func (p planner) proposeObjectRevert(r *ranking) {
	if revert, found := p.provenRevertOfSubject(); found && !r.hasCommand() {
		evidence := "the failure points to this change of " + p.subject.Finding.Subject.String()
		r.promote(advice.Grounds{Basis: advice.ChangedObject, Evidence: evidence}, p.coverRevert(revert)...)
		return
	}
	for _, object := range p.tracedObjects() {
		grounds := advice.Grounds{Basis: advice.ChangedObject, Evidence: object.evidence(), Tie: object.tie()}
		if p.proposeUndo(r, *object.Origin, grounds) {
			break
		}
		if relaxation, found := p.relaxationOf(*object.Origin, r); found {
			r.promote(grounds, relaxation)
			return
		}
	}
	p.proposeBypass(r)
}

// provenRevertOfSubject returns the revert that evidence supports, if the subject is the change of an object.
// It can be another finding's, because the diagnosis blames one of an object's differences even without evidence.
func (p planner) provenRevertOfSubject() (advice.Step, bool) {
	if p.subject.Finding.Observation.Kind != condition.ConfigChanged {
		return advice.Step{}, false
	}
	for _, remedy := range p.provenRevertsOf(p.subject.Finding.Subject) {
		if step, applies := p.subject.Step(remedy); applies && step.CanBePasted() {
			return step, true
		}
	}
	return advice.Step{}, false
}

// provenRevertsOf returns the reverts of an object that any finding offers, and that evidence ties to a failure.
func (p planner) provenRevertsOf(object condition.Ref) []checks.Remedy {
	var proven []checks.Remedy
	for _, d := range drift.OfObjects(p.run.Findings...) {
		if d.IsOf(object) && isProven(d, p.run.Findings) {
			proven = append(proven, *d.Remedy)
		}
	}
	return proven
}

// tracedObjects returns the objects that the problem was traced to, and that were changed just before it began.
func (p planner) tracedObjects() []linkedDrift {
	isPlain := func(name string) bool { return len(validation.IsDNS1123Subdomain(name)) == 0 }
	var traced drift.List
	for _, o := range p.run.Origins[diagnose.Hop{Check: p.problem.Root.Check, Target: p.problem.Root.Target}] {
		fitsCommand := isPlain(o.Name) && (o.Namespace == "" || isPlain(o.Namespace))
		if fitsCommand && !p.isBystander(o) && !p.isOnlyNamedByEvents(o) {
			traced = append(traced, drift.OfOrigin(o))
		}
	}
	return p.run.linked(link.RevertTracedObject, traced, p.problem)
}

// isBystander reports whether an origin is another webhook configuration than the one that the subject is about.
// Those of one product fail together, and the repair belongs to the one that the cause names.
func (p planner) isBystander(o origin.Origin) bool {
	subject := p.subject.Finding.Subject
	isWebhooks := func(kind string) bool { return strings.HasSuffix(kind, "WebhookConfiguration") }
	isSubject := o.Kind == string(subject.Kind) && o.Name == subject.Name
	return isWebhooks(o.Kind) && isWebhooks(string(subject.Kind)) && !isSubject
}

// isOnlyNamedByEvents reports whether an origin is a webhook or a policy that nothing but Events ties to the problem.
// A tenant can write an Event with any message and any time, and must not choose the admission control to remove.
func (p planner) isOnlyNamedByEvents(o origin.Origin) bool {
	isAdmission := strings.HasSuffix(o.Kind, "WebhookConfiguration") || strings.Contains(o.Kind, "AdmissionPolicy")
	restsOnEvents := func(f checks.Finding) bool {
		return slices.ContainsFunc(f.Evidence, func(e checks.Evidence) bool {
			return e.Fact == controllers.RefusedPods.Name() || e.Fact == controllers.RejectedWrites.Name()
		})
	}
	confirms := func(f checks.Finding) bool {
		namesSome := len(f.Values(condition.Webhook))+len(f.Values(condition.Policy)) > 0
		return namesSome && !restsOnEvents(f)
	}
	return isAdmission && restsOnEvents(p.problem.Root) && !slices.ContainsFunc(p.problem.Findings(), confirms)
}

// holdsWork reports whether the subject is about work that an origin's change of a rule can reject or delay.
func (p planner) holdsWork(o origin.Origin) bool {
	isHeld := slices.Contains(heldByRule, p.subject.Finding.Observation.Kind)
	return isHeld && slices.Contains(ruleChanges[o.Kind], o.Action)
}

// relaxationOf returns the step that loosens a changed rule, if the best repair so far has no command.
func (p planner) relaxationOf(o origin.Origin, r *ranking) (advice.Step, bool) {
	i := slices.IndexFunc(r.steps, func(s advice.Step) bool { return changesKind(s, o.Kind) && !s.Then })
	if i < 0 || !p.holdsWork(o) || r.hasCommand() {
		return advice.Step{}, false
	}
	return r.steps[i], true
}

// proposeUndo proposes to take back the last change of an origin. It reports whether that step now ranks first.
func (p planner) proposeUndo(r *ranking, o origin.Origin, grounds advice.Grounds) bool {
	undo, objection, found := p.undoOf(o, r)
	if !found {
		return false
	}
	step, applies := p.subject.Step(undo)
	if !applies {
		return false
	}
	if objection != "" {
		r.decline(grounds, step, objection)
		return false
	}
	if best, _ := r.bestRepair(); wakesController(best) { // the workload can comply, so the rule is only the second choice
		grounds.Basis = advice.OfCheck
	}
	r.promote(grounds, p.coverRevert(step)...)
	return true
}

// undoOf returns the remedy that takes back the last change of an origin. If objection is not empty, it says why the
// repairs so far are better.
func (p planner) undoOf(o origin.Origin, r *ranking) (undo checks.Remedy, objection string, found bool) {
	_, isRule := ruleChanges[o.Kind]
	if isRule && !p.holdsWork(o) {
		return checks.Remedy{}, "", false
	}
	if slices.ContainsFunc(r.steps, func(s advice.Step) bool { return changesKind(s, o.Kind) }) {
		objection = "another repair changes the " + o.Kind + ", and loses less"
	}
	if recorded, isRecorded := p.recordedRevert(refOf(o)); isRecorded {
		// The repair of a node was tried on the model of the scheduler.
		deletes := recorded.Action.(*edit.Object).Changes[0].Op == edit.Delete
		if isLastResort := deletes || recorded.Cost.GivesUp != "" || o.Kind == "Node"; !isLastResort {
			objection = ""
		}
		return recorded, objection, true
	}
	switch lost := setup.LostByDeleting(o.Kind); {
	case lost != "" && o.Action == origin.Created:
		undo = deletionOf(o)
		undo.Unless = "you can make that " + o.Kind + " work now"
		undo.Cost.GivesUp = lost
		return undo, cmp.Or(objection, p.whyKeepObject(r)), true
	case !isRule:
		return checks.Remedy{}, "", false
	case o.Action == origin.Created:
		undo = deletionOf(o)
		undo.If = "the new " + o.Kind + " is stricter than intended"
		undo.Cost.GivesUp = "the protection that the " + o.Kind + " provides"
		return undo, objection, true
	}
	return manualRevertOf(o), objection, true
}

// whyKeepObject says why a new webhook, policy binding or APIService is not deleted, or returns "".
func (p planner) whyKeepObject(r *ranking) string {
	switch {
	case p.problem.Status() != checks.Critical:
		return "only an outage justifies that deletion"
	case slices.ContainsFunc(r.steps, func(s advice.Step) bool { return isRepair(s) && s.CanBePasted() }):
		return "another repair has a ready command, and keeps the object"
	}
	return ""
}

// recordedRevert returns the remedy that restores an object to its state in the last healthy run, if
// evidence supports it.
func (p planner) recordedRevert(object condition.Ref) (checks.Remedy, bool) {
	for _, remedy := range p.provenRevertsOf(object) {
		if revert := edit.RevertOf(remedy.Action); !revert.IsUnsafe() && revert.Source == healthy.Source {
			return remedy, true
		}
	}
	return checks.Remedy{}, false
}

func refOf(o origin.Origin) condition.Ref {
	return condition.Ref{Kind: condition.RefKind(o.Kind), Namespace: o.Namespace, Name: o.Name}
}

func deletionOf(o origin.Origin) checks.Remedy {
	return checks.Remedy{
		Title: "delete the new " + refOf(o).String(),
		Action: &edit.Object{
			Resource:  strings.ToLower(o.Kind),
			Namespace: o.Namespace,
			Name:      o.Name,
			Changes:   []edit.Change{{Op: edit.Delete}},
		},
		Risk: checks.Disruptive,
		Cost: effect.Cost{Undo: effect.Journal},
	}
}

func manualRevertOf(o origin.Origin) checks.Remedy {
	r := checks.Remedy{
		Title:   "revert the last change to " + refOf(o).String(),
		If:      "the change was a mistake",
		Command: "kubectl edit " + strings.ToLower(o.Kind) + " " + o.Name,
		Risk:    checks.Disruptive,
		Cost:    effect.Cost{GivesUp: "the restriction that the last change added"},
	}
	if o.Namespace != "" {
		r.Command += " -n " + o.Namespace
	}
	return r
}

// changesKind reports whether a step is a repair that changes an object of a kind. An editor does not count.
func changesKind(s advice.Step, kind string) bool {
	resource := s.Line.Kubectl.Resource
	if o, isObject := s.Action.(*edit.Object); isObject {
		resource = o.Resource
	}
	if _, isOfNodes := s.Action.(*edit.Nodes); isOfNodes {
		resource = "nodes"
	}
	return isRepair(s) && s.CanBePasted() && strings.HasPrefix(resource, strings.ToLower(kind))
}
