package advise

import (
	"slices"
	"strconv"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/judge/owner"
)

// offerQueueRepair is for a job queue that cannot admit a namespace's work.
func (Run) offerQueueRepair(f checks.Finding, o offer) offer {
	if work, found := checks.Attachment[owner.Inadmissible](f); found {
		return only(repair.OfQueue(work.Namespace))
	}
	return o
}

func (Run) offerNodeDNS(f checks.Finding, o offer) offer {
	if checks.HasAttachment[owner.NeedsClusterDNS](f) {
		o.own = append(slices.Clip(o.own), useNodeDNS)
	}
	return o
}

// useNodeDNS breaks the deadlock of an add-on that needs CoreDNS, whose pods wait for the add-on to remove a taint.
var useNodeDNS = checks.Remedy{
	Title: "set dnsPolicy to Default in the add-on's pod template, so that the add-on uses the node's resolver",
	If:    "CoreDNS is among the Pending pods, and the name that does not resolve is outside the cluster",
	Risk:  checks.Disruptive,
}

// offerControllerRepair puts the steps for a controller's workload first.
func (Run) offerControllerRepair(f checks.Finding, o offer) offer {
	for _, controller := range checks.Attachments[owner.Controller](f) {
		repairs := repair.OfController(controller)
		looks := repair.LooksAtController(controller)
		switch controller.Role {
		case owner.Cause, owner.LogsErrors:
			o = only(repairs, looks)
		case owner.FailingBackend:
			o = o.withBackend(f, repairs, looks)
		case owner.FinalizerOwner:
			o = o.after(repairs, looks)
		case owner.Unexplained:
			if f.Observation.Kind != condition.WebhookBackendMissing {
				o = o.after(looks)
			}
			if port, found := checks.Attachment[owner.UnreachedPort](f); found {
				o = o.after(repair.OfRouteTo(controller, strconv.Itoa(int(port))))
			}
		}
	}
	return o
}

// withBackend returns the offer for a webhook with the remedies of its backend.
// The webhook keeps its own, because it may have to be bypassed.
func (o offer) withBackend(webhook checks.Finding, repairs, looks []checks.Remedy) offer {
	o.own = slices.Clone(o.own)
	afterNarrowing := slices.IndexFunc(o.own, func(r checks.Remedy) bool { return r.Then && r.Action == nil })
	if webhook.Has(condition.BlocksOwnBackend) && afterNarrowing >= 0 {
		if len(repairs) > 0 { // the backend gets no new pods until the webhook is narrowed
			o.own[afterNarrowing] = repairs[0]
			o.own[afterNarrowing].Then = true
		}
		return o.after(looks)
	}
	if len(repairs) > 0 {
		isOnlyAdvice := func(r checks.Remedy) bool { return r.Command == "" && r.Action == nil && !r.Then }
		o.own = slices.DeleteFunc(o.own, isOnlyAdvice)
	}
	return o.after(repairs, looks)
}
