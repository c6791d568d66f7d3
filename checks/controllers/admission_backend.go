package controllers

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// markBrokenBackend makes the rejection of a pod critical if the API server cannot reach a backend of its own, such as that of
// ImagePolicyWebhook or of the audit log. Unlike a webhook, these backends have no selector, so no pod can be created.
func markBrokenBackend(v *checks.Verdict, by controllers.Refuser, message string) {
	if by == controllers.ByOther && v.Status.Bad() && interpret.AdmissionBackendUnreachable.In(message) {
		v.Flag(function.Admit.Stopped()).Flag(condition.ClusterWide).Status = checks.Critical
		v.Note(checks.NoteReason, "the API server cannot reach a backend that every new pod has to pass")
	}
}
