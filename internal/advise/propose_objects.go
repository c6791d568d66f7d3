package advise

import (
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

// revertChangedObject proposes the revert that evidence supports, if the subject is the change of an object.
// It can be another finding's, because the diagnosis blames one of an object's differences even without evidence.
func (c Case) revertChangedObject() []Repair {
	f := c.subject.Finding
	if f.Observation.Kind != condition.ConfigChanged {
		return nil
	}
	grounds := advice.Grounds{Basis: advice.ChangedObject, Evidence: "the failure points to this change of " + f.Subject.String()}
	for _, remedy := range c.provenRevertsOf(f.Subject) {
		if revert := c.propose(grounds, remedy); revert.hasCommand() {
			return c.coverRevert(revert)
		}
	}
	return nil
}

// revertTracedObjects proposes to take back the last change of each object that the problem was traced to.
// The other repairs adapt a workload or a client to the change, or bypass the object.
func (c Case) revertTracedObjects() (repairs []Repair) {
	for _, object := range c.tracedObjects() {
		if undo, found := c.undoOf(*object.Origin); found {
			repairs = append(repairs, c.coverRevert(c.propose(object.grounds(advice.TracedObject), undo))...)
		}
	}
	return repairs
}

// loosenRule proposes the check's edit of a quota or another rule that was changed just before it began to hold up work.
func (c Case) loosenRule() (repairs []Repair) {
	for _, object := range c.tracedObjects() {
		if !c.holdsWork(*object.Origin) {
			continue
		}
		ofCheck := c.cover(c.repairsOf(c.subject.Finding))
		if i := slices.IndexFunc(ofCheck, func(r Repair) bool { return changesKind(r.First(), object.Origin.Kind) }); i >= 0 {
			repairs = append(repairs, advice.NewRepair(object.grounds(advice.TightenedRule), ofCheck[i].Steps...))
		}
	}
	return repairs
}

// whyObjectStays objects to those three kinds of repairs if one with weaker evidence is better.
func (k contest) whyObjectStays(r Repair) string {
	switch r.Grounds.Basis {
	case advice.ChangedObject, advice.TightenedRule:
		if k.ranked.withoutObjectReverts().hasCommand() {
			return hasOwnCommand
		}
	case advice.TracedObject:
		return k.whyTracedObjectStays(r.First(), *r.Grounds.Change.Origin)
	}
	return ""
}

func (k contest) whyTracedObjectStays(undo advice.Step, o origin.Origin) string {
	others := k.ranked.withoutObjectReverts()
	isRecorded := edit.RevertOf(undo.Action) != nil
	// The repair of a node was tried on the model of the scheduler.
	isLastResort := deletesObject(undo.Action) || undo.Cost.GivesUp != "" || o.Kind == "Node"
	switch {
	case isRecorded && !isLastResort:
	case others.has(func(s advice.Step) bool { return changesKind(s, o.Kind) }):
		return "another repair changes the " + o.Kind + ", and loses less"
	case isRecorded, !isNewExtension(o):
	case k.problem.Status() != checks.Critical:
		return "only an outage justifies that deletion"
	case others.has(func(s advice.Step) bool { return isRepair(s) && s.CanBePasted() }):
		return "another repair has a ready command, and keeps the object"
	}
	return ""
}

// whyAnotherObject objects to all of them but the best.
func (k contest) whyAnotherObject(r Repair) string {
	bases := []advice.Basis{advice.ChangedObject, advice.TracedObject, advice.TightenedRule}
	if slices.Contains(bases, r.Grounds.Basis) && r.Grounds != k.ranked.of(bases...)[0].Grounds {
		return "another repair takes back a change of an object, with as much evidence"
	}
	return ""
}

// provenRevertsOf returns the reverts of an object that any finding offers, and that evidence ties to a failure.
func (c Case) provenRevertsOf(object condition.Ref) []checks.Remedy {
	var proven []checks.Remedy
	for _, d := range drift.OfObjects(c.run.Findings...) {
		if d.IsOf(object) && isProven(d, c.run.Findings) {
			proven = append(proven, *d.Remedy)
		}
	}
	return proven
}

// tracedObjects returns the objects that the problem was traced to, and that were changed just before it began.
func (c Case) tracedObjects() []linkedDrift {
	isPlain := func(name string) bool { return len(validation.IsDNS1123Subdomain(name)) == 0 }
	var traced drift.List
	for _, o := range c.run.Origins[diagnose.Hop{Check: c.problem.Root.Check, Target: c.problem.Root.Target}] {
		fitsCommand := isPlain(o.Name) && (o.Namespace == "" || isPlain(o.Namespace))
		if fitsCommand && !c.isBystander(o) && !c.isOnlyNamedByEvents(o) {
			traced = append(traced, drift.OfOrigin(o))
		}
	}
	return c.run.linked(link.RevertTracedObject, traced, c.problem)
}

// isBystander reports whether an origin is another webhook configuration than the one that the subject is about.
// Those of one product fail together, and the repair belongs to the one that the cause names.
func (c Case) isBystander(o origin.Origin) bool {
	subject := c.subject.Finding.Subject
	isWebhooks := func(kind string) bool { return strings.HasSuffix(kind, "WebhookConfiguration") }
	isSubject := o.Kind == string(subject.Kind) && o.Name == subject.Name
	return isWebhooks(o.Kind) && isWebhooks(string(subject.Kind)) && !isSubject
}

// isOnlyNamedByEvents reports whether an origin is a webhook or a policy that nothing but Events ties to the problem.
// A tenant can write an Event with any message and any time, and must not choose the admission control to remove.
func (c Case) isOnlyNamedByEvents(o origin.Origin) bool {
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
	return isAdmission && restsOnEvents(c.problem.Root) && !slices.ContainsFunc(c.problem.Findings(), confirms)
}

// holdsWork reports whether the subject is about work that an origin's change of a rule can reject or delay.
func (c Case) holdsWork(o origin.Origin) bool {
	isHeld := slices.Contains(heldByRule, c.subject.Finding.Observation.Kind)
	return isHeld && slices.Contains(ruleChanges[o.Kind], o.Action)
}

// isNewExtension reports whether an origin is a new webhook configuration, policy binding or APIService.
func isNewExtension(o origin.Origin) bool {
	return o.Action == origin.Created && setup.LostByDeleting(o.Kind) != ""
}

// undoOf returns the remedy that takes back the last change of an origin.
func (c Case) undoOf(o origin.Origin) (undo checks.Remedy, found bool) {
	_, isRule := ruleChanges[o.Kind]
	if isRule && !c.holdsWork(o) {
		return checks.Remedy{}, false
	}
	if recorded, isRecorded := c.recordedRevert(refOf(o)); isRecorded {
		return recorded, true
	}
	switch {
	case isNewExtension(o):
		undo = deletionOf(o)
		undo.Unless = "you can make that " + o.Kind + " work now"
		undo.Cost.GivesUp = setup.LostByDeleting(o.Kind)
	case !isRule:
		return checks.Remedy{}, false
	case o.Action == origin.Created:
		undo = deletionOf(o)
		undo.If = "the new " + o.Kind + " is stricter than intended"
		undo.Cost.GivesUp = "the protection that the " + o.Kind + " provides"
	default:
		undo = manualRevertOf(o)
	}
	return undo, true
}

// recordedRevert returns the remedy that restores an object to its state in the last healthy run, if
// evidence supports it.
func (c Case) recordedRevert(object condition.Ref) (checks.Remedy, bool) {
	for _, remedy := range c.provenRevertsOf(object) {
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
