package advise

import (
	"slices"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/trace"
)

// offerExemption lets the Job controller pass the one webhook that holds up the removal of its finalizer.
func (Run) offerExemption(f checks.Finding) []offer {
	update, isHeld := checks.Attachment[trace.HeldUpdate](f)
	if !isHeld || !slices.Contains(f.Values(condition.Finalizer), batchv1.JobTrackingFinalizer) {
		return nil
	}
	if update.DryRun != nil && update.DryRun.Message == "" {
		return heldUpdate.offers([]checks.Remedy{readJobControllerLog})
	}
	hook := update.OnlyHook()
	if hook == nil {
		return nil
	}
	exemption := checks.Remedy{
		Title:  "exempt the Job controller's updates of pods from the webhook " + hook.Name,
		Action: &edit.Object{Resource: hook.Kind, Name: hook.Config, Owner: hook.Owner, Changes: []edit.Change{edit.ExemptJobController(hook.Name)}},
		Risk:   checks.Disruptive,
		Cost:   effect.Cost{Undo: effect.Journal, GivesUp: "that webhook's checks when the Job controller removes its finalizer, or adopts or releases a pod"},
	}
	if update.DryRun != nil {
		return heldUpdate.offers([]checks.Remedy{exemption})
	}
	exemption.If = "the API server refuses that dry run"
	looks := slices.DeleteFunc(slices.Clone(f.Remedies), isRepairRemedy)
	return heldUpdate.offers(looks, []checks.Remedy{exemption})
}

var readJobControllerLog = checks.Remedy{
	Title: "look for errors of the Job controller", Command: "{logs kube-controller-manager} | grep -iE 'job|orphan'", Risk: checks.ReadOnly,
}
