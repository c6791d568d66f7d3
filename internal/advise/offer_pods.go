package advise

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/annotate"
	"github.com/ktriage/ktriage/internal/model/ownership"
)

// offerAdmission gets rejected pods admitted. The check's general remedies only look for what these repair.
func (Run) offerAdmission(f checks.Finding) []offer {
	rejected, found := checks.Attachment[annotate.RejectedPods](f)
	if !found {
		return nil
	}
	repairs := slices.DeleteFunc(redact.Fields(rejected.Group.Admit()), isRedacted)
	if len(repairs) == 0 {
		return nil
	}
	return rejectedPods.offers(repairs)
}

// offerPodStart gives the root of a problem the steps that ktriage pending has for the pods that wait for it.
func (Run) offerPodStart(f checks.Finding) []offer {
	waiting, found := checks.Attachment[annotate.PendingPods](f)
	if !found {
		return nil
	}
	steps := redact.Fields(waiting.Group.Steps())
	repairsByCommand := func(r checks.Remedy) bool { return isRepairRemedy(r) && (r.Action != nil || r.Command != "") }
	if waiting.WaitForClaim && f.Observation.Logged && !slices.ContainsFunc(steps, repairsByCommand) {
		return nil // the catalogue's advice is the more exact
	}
	if len(steps) == 0 || slices.ContainsFunc(steps, isRedacted) {
		return nil
	}
	return pendingPods.offers(steps)
}

// isRedacted reports whether a remedy would write a stand-in to the cluster.
func isRedacted(r checks.Remedy) bool {
	return redact.HasStandIn(r.Command) || (r.Action != nil && slices.ContainsFunc(r.Action.Args(), redact.HasStandIn))
}

// offerIntruderStop stops the workload whose pod holds the Lease of the scheduler or the controller manager.
func (Run) offerIntruderStop(f checks.Finding) []offer {
	intruder, found := checks.Attachment[annotate.Intruder](f)
	if !found {
		return nil
	}
	pod := intruder.Pod
	owner := pods.OwnerOf(pod)
	workload := owner.Kind + " " + pod.Namespace + "/" + owner.Name
	var manager ownership.Owner
	if intruder.Workload != nil {
		manager = ownership.Of(intruder.Workload)
	}
	stop := checks.Remedy{
		Title: "stop " + workload + ", which holds the Lease; give it a Lease name of its own before you start it again",
		Action: &edit.Object{
			Resource: strings.ToLower(owner.Kind), Namespace: pod.Namespace, Name: owner.Name, Owner: manager,
			Changes: []edit.Change{{Op: edit.Set, Name: "spec.replicas", Value: "0"}},
		},
		Unless: "it is meant to replace the cluster's own instances",
		Risk:   checks.Disruptive,
		Cost:   effect.Cost{Undo: effect.Journal, GivesUp: "the work of " + workload + " until then"},
	}
	return leaseIntruder.offers([]checks.Remedy{stop})
}
