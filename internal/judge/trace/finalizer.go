package trace

import (
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	batchv1 "k8s.io/api/batch/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/dryrun"
	"github.com/ktriage/ktriage/internal/analysis/origin"
)

// A HeldUpdate is attached to the finding about a stopped pod that keeps a finalizer.
type HeldUpdate struct {
	// Suspects are the webhooks and policies that may refuse the removal of the finalizer, or make it invalid.
	Suspects []Suspect
	// DryRun is the answer to that update, or nil.
	DryRun *dryrun.Answer
}

// A Suspect sees an update.
type Suspect struct {
	Origin origin.Origin
	Hook   *webhooks.Hook // nil for a policy
}

func (s Suspect) mutates() bool { return s.Hook == nil || s.Hook.Kind == webhooks.Mutating }

// OnlyHook returns the webhook that is the only suspect, or nil.
func (u HeldUpdate) OnlyHook() *webhooks.Hook {
	if len(u.Suspects) != 1 {
		return nil
	}
	return u.Suspects[0].Hook
}

// Update finds what can hold up the removal of a finalizer from a pod. The answer to its dry run may be nil.
func (t *Tracer) Update(namespace, name, finalizer string, answer *dryrun.Answer) HeldUpdate {
	u := HeldUpdate{DryRun: answer}
	pod := t.Pod(namespace, name)
	if pod == nil {
		return u
	}
	p := &admitted{Pod: pod, t: t}
	u.Suspects = slices.DeleteFunc(p.seeUpdates(), func(s Suspect) bool {
		isBypassed := s.Hook != nil && s.Hook.ExemptsJobController && finalizer == batchv1.JobTrackingFinalizer
		return isBypassed || (answer != nil && !s.mayHaveGiven(*answer))
	})
	for i, s := range u.Suspects {
		o := &u.Suspects[i].Origin
		o.Possible = answer == nil || len(u.Suspects) > 1
		verb := "refuse"
		if s.mutates() && (answer == nil || answer.IsInvalid()) {
			verb = "change"
		}
		if o.Effect = verb + "s"; o.Possible {
			o.Effect = "may " + verb
		}
		o.Effect += " the update that removes the finalizer " + finalizer + " from " + p.id()
	}
	return u
}

// mayHaveGiven reports whether the suspect can explain the answer to a dry run.
func (s Suspect) mayHaveGiven(a dryrun.Answer) bool {
	switch by, name := controllers.Classify(a.Message); by {
	case controllers.ByWebhook:
		return s.Hook != nil && s.Hook.Name == name
	case controllers.ByPolicy: // its status is also Invalid
		return false
	}
	return a.IsInvalid() && s.mutates()
}

// seeUpdates returns the webhooks and mutating policies that match an update of the pod. CEL conditions are assumed to match.
func (p *admitted) seeUpdates() (found []Suspect) {
	list := func(k kind) []objects.Object { return p.t.list(k, "", "").items }
	for _, k := range []kind{mutatingWebhooks, validatingWebhooks} {
		for _, o := range list(k) {
			for _, h := range webhooks.Of(o) {
				if h.Takes("", "pods", admissionv1.Update) && p.selectedBy(h.Namespaces, h.Objects) {
					found = append(found, Suspect{Origin: webhook(k, o, h.Name, ""), Hook: &h})
				}
			}
		}
	}
	for _, policy := range p.mutatingPolicies(admissionv1.Update, list) {
		found = append(found, Suspect{Origin: policy})
	}
	return found
}

// suspectsOfUpdate returns the newest of the objects that may hold up the update which a finding waits for.
func suspectsOfUpdate(f checks.Finding) (found []origin.Origin) {
	update, _ := checks.Attachment[HeldUpdate](f)
	for _, s := range update.Suspects {
		found = append(found, s.Origin)
	}
	return newestFirst(found)[:min(len(found), maxMutators)]
}
