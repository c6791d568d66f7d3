package controllers

import (
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/culprit"
	"github.com/ktriage/ktriage/checks/internal/policy"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/model/principal"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// A rejection is what keeps a client from writing. Any field but by may be empty.
type rejection struct {
	by                         controllers.Refuser
	name                       string // of the rejecter, or of the user that lacks a permission
	client, namespace, message string
}

// rejecter names it as the subject of a sentence.
func (x rejection) rejecter() string {
	switch x.by {
	case controllers.ByWebhook:
		return "admission webhook " + x.name
	case controllers.ByWebhookCall:
		return "the failing admission webhook " + x.name
	case controllers.ByPolicy:
		return "ValidatingAdmissionPolicy " + x.name
	case controllers.ByQuota:
		return "ResourceQuota " + x.name
	case controllers.ByLimitRange:
		return "a LimitRange"
	case controllers.ByPodSecurity:
		return "Pod Security admission"
	case controllers.ByPermission:
		return "RBAC"
	case controllers.ByConversion:
		return "a failing conversion webhook"
	case controllers.ByThrottling:
		return "API Priority and Fairness"
	}
	return "the API server"
}

// blame records the cause and adds the remedies. Whether the rule or the request is wrong is the operator's decision.
func (x rejection) blame(v *checks.Verdict) *checks.Verdict {
	inspect := func(title, command string, names ...string) {
		if culprit.Plain(names...) {
			v.Remedy(checks.Remedy{Title: title, Command: command, Risk: checks.ReadOnly})
		}
	}
	repair := checks.Remedy{Title: "correct what " + x.client + " writes, as the error says", Risk: checks.Disruptive}
	exempt := fmt.Sprintf("change what %s writes, or exempt it from %s", x.client, x.rejecter())
	switch x.by {
	case controllers.ByWebhook, controllers.ByWebhookCall:
		v.With(condition.Webhook, x.name)
		inspect("find the webhook's configuration and Service", "kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations "+
			"-o 'custom-columns=NAME:.metadata.name,WEBHOOKS:.webhooks[*].name,SERVICES:.webhooks[*].clientConfig.service.name' | "+
			"grep -F "+x.name, x.name)
		if repair.Title = exempt; x.by == controllers.ByWebhookCall {
			repair.Title = "restore the backend of admission webhook " + x.name
		}
	case controllers.ByPolicy:
		v.With(condition.Policy, x.name)
		if apiserver.IsStaticPolicy(x.name) {
			v.Remedy(policy.FindFiles)
		} else {
			inspect("show the policy's rules", "kubectl get validatingadmissionpolicy "+x.name+" -o yaml", x.name)
		}
		repair.Title = exempt
	case controllers.ByQuota:
		inspect("show what the quota allows and what is used", "kubectl -n "+x.namespace+" describe resourcequota "+x.name, x.namespace, x.name)
		if repair.Title = "raise " + x.rejecter() + ", or delete what is no longer needed"; culprit.Plain(x.namespace, x.name) {
			repair.Command = "kubectl -n " + x.namespace + " edit resourcequota " + x.name
		}
	case controllers.ByLimitRange, controllers.ByPodSecurity:
		inspect("show the namespace's limits and Pod Security level", "kubectl describe namespace "+x.namespace, x.namespace)
		repair.Title = exempt
	case controllers.ByPermission:
		inspect("list the user's permissions", "kubectl auth can-i --list --as "+x.name, x.name)
		repair = x.grant()
	case controllers.ByConversion:
		v.Blames(condition.ConversionFailing)
		repair.Title = "restore the backend of the CRD's conversion webhook"
	case controllers.ByThrottling:
		v.Blames(condition.APFRejecting).With(condition.Code, "429")
		inspect("find the client that fills the priority level", "ktriage load")
		repair.Title = "stop the client that fills the priority level, or give " + x.client + " a FlowSchema of its own"
	}
	return rejectedBy(v.Remedy(repair), x.by)
}

// grant names the permission that lets the request pass. It has no command, because whoever may
// create an Event can write its message, and so choose the user and the permission.
func (x rejection) grant() checks.Remedy {
	if principal.IsEverybody(principal.DeniedIn(x.message)) {
		return checks.Remedy{Title: "give " + x.client + " valid credentials of its own", Risk: checks.Disruptive}
	}
	r := checks.Remedy{Title: "grant " + x.client + " the permission that the error names", Risk: checks.Disruptive}
	denied := interpret.DeniedRequest.Find(x.message)
	if denied == nil {
		return r
	}
	resource := denied["resource"]
	if denied["group"] != "" {
		resource += "." + denied["group"]
	}
	r.Title, r.If = "grant the missing permission", fmt.Sprintf("%s is meant to %s %s", denied["user"], denied["verb"], resource+denied["subresource"])
	return r
}
