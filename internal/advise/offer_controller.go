package advise

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/annotate"
	"github.com/ktriage/ktriage/internal/judge/owner"
)

// offerQueueRepair is for a job queue that cannot admit a namespace's work.
func (Run) offerQueueRepair(f checks.Finding) []offer {
	if work, found := checks.Attachment[owner.Inadmissible](f); found {
		return jobQueue.offers(repair.OfQueue(work.Namespace))
	}
	return nil
}

func (Run) offerNodeDNS(f checks.Finding) []offer {
	if checks.HasAttachment[owner.NeedsClusterDNS](f) {
		return nodeDNS.offers([]checks.Remedy{useNodeDNS})
	}
	return nil
}

// useNodeDNS breaks the deadlock of an add-on that needs CoreDNS, whose pods wait for the add-on to remove a taint.
var useNodeDNS = checks.Remedy{
	Title: "set dnsPolicy to Default in the add-on's pod template, so that the add-on uses the node's resolver",
	If:    "CoreDNS is among the Pending pods, and the name that does not resolve is outside the cluster",
	Risk:  checks.Disruptive,
}

// offerControllerRepair offers the steps for a controller's workload. The controller that was attached last comes first.
func (Run) offerControllerRepair(f checks.Finding) (offers []offer) {
	for _, controller := range slices.Backward(checks.Attachments[owner.Controller](f)) {
		repairs, looks := repair.OfController(controller), repair.LooksAtController(controller)
		switch controller.Role {
		case owner.Cause, owner.LogsErrors:
			return faultyController.offers(repairs, looks)
		case owner.FinalizerOwner:
			offers = append(offers, relatedController.offers(repairs, looks)...)
		case owner.Unexplained:
			if port, found := checks.Attachment[owner.UnreachedPort](f); found {
				offers = append(offers, relatedController.offers(repair.OfRouteTo(controller, strconv.Itoa(int(port))))...)
			}
			if f.Observation.Kind != condition.WebhookBackendMissing {
				offers = append(offers, relatedController.offers(looks)...)
			}
		}
	}
	return offers
}

// whySchedulerStays objects to giving pods to another scheduler if their own is installed. They may need it, as for their volumes.
func (k contest) whySchedulerStays(r Repair) string {
	root := k.problem.Root
	setsScheduler := func(s advice.Step) bool {
		object, isObject := s.Action.(*edit.Object)
		return isObject && slices.ContainsFunc(object.Changes, func(c edit.Change) bool { return strings.HasSuffix(c.Name, ".schedulerName") })
	}
	if own, isInstalled := checks.Attachment[owner.Controller](root); isInstalled && !own.IsGuess && len(root.Values(addon.Scheduler)) > 0 && r.Has(setsScheduler) {
		return "the pods' scheduler is installed as " + own.Workload.String()
	}
	return ""
}

// offerBackendRepair adds the remedies of a failing backend, such as the edit that gets its pod scheduled, to those of a webhook.
func (Run) offerBackendRepair(f checks.Finding) []offer {
	remedies, hasBackend := f.Remedies, false
	for _, waiting := range checks.Attachments[annotate.ControllerPods](f) {
		steps := redact.Fields(waiting.Group.Steps())
		if len(steps) > 0 && steps[0].Action != nil && !slices.ContainsFunc(steps, isRedacted) {
			remedies, hasBackend = withBackend(f, remedies, steps, nil), true
		}
	}
	for _, controller := range checks.Attachments[owner.Controller](f) {
		if controller.Role == owner.FailingBackend {
			remedies, hasBackend = withBackend(f, remedies, repair.OfController(controller), repair.LooksAtController(controller)), true
		}
	}
	if !hasBackend {
		return nil
	}
	return failingBackend.offers(remedies)
}

// withBackend returns a webhook's own remedies with those of its backend. The webhook may still have to be bypassed.
func withBackend(webhook checks.Finding, own, repairs, looks []checks.Remedy) []checks.Remedy {
	own = slices.Clone(own)
	afterNarrowing := slices.IndexFunc(own, func(r checks.Remedy) bool { return r.Then && r.Action == nil })
	if webhook.Has(condition.BlocksOwnBackend) && afterNarrowing >= 0 {
		if len(repairs) > 0 { // the backend gets no new pods until the webhook is narrowed
			own[afterNarrowing] = repairs[0]
			own[afterNarrowing].Then = true
		}
		return slices.Concat(looks, own)
	}
	if len(repairs) > 0 {
		isOnlyAdvice := func(r checks.Remedy) bool { return r.Command == "" && r.Action == nil && !r.Then }
		own = slices.DeleteFunc(own, isOnlyAdvice)
	}
	return slices.Concat(repairs, looks, own)
}
