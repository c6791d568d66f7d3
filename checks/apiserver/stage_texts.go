package apiserver

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/analysis/command"
)

// A stageText says how a finding about one stage of the API server is worded, and what to do about it.
type stageText struct {
	// subject is a format for the name of the backend or plugin.
	subject string
	// slow is the condition that another check observes of the same slow backend, and failing that of a webhook that is down.
	slow, failing condition.Kind
	// repairs are for a slow backend, and withoutBackend for a stage that is slow although no backend is known to be.
	repairs, withoutBackend []checks.Remedy
}

var (
	showFilterTimes = checks.Remedy{
		Title:   "show the time in each request filter, and in the calls to each host",
		Command: "kubectl get --raw /metrics | grep -E '^(apiserver_request_filter|rest_client_request)_duration_seconds_(sum|count)'",
		Risk:    checks.ReadOnly,
	}
	showWebhookFlags = checks.Remedy{
		Title:   "show the flags that configure webhooks",
		Command: "{args kube-apiserver --audit-webhook --authentication- --authorization-}",
		Risk:    checks.ReadOnly,
	}
	stopBlocking = checks.Remedy{
		Title:  "set --audit-webhook-mode=batch on one API server at a time, so that requests no longer wait for the webhook",
		Unless: "every audit event must be delivered", Risk: checks.Disruptive,
	}
	repairSlowWebhook = checks.Remedy{Title: "repair or scale up the webhook's backend, or the network path to it", Risk: checks.Disruptive}
)

var stageTexts = map[budget.Stage]stageText{
	budget.Audit: {
		subject: "the audit webhook at %s", failing: condition.AuditFailing,
		repairs: []checks.Remedy{repairSlowWebhook, stopBlocking},
		withoutBackend: []checks.Remedy{
			{Title: "show where the audit log is written", Command: "{args kube-apiserver --audit-}", Risk: checks.ReadOnly},
			{Title: "move the audit log to a faster disk, or log less with the audit policy", Risk: checks.Disruptive},
		},
	},
	budget.Authentication: {
		subject: "the authentication webhook at %s", failing: condition.AuthProviderFailing,
		repairs: []checks.Remedy{repairSlowWebhook},
		withoutBackend: []checks.Remedy{
			{Title: "show the authenticators", Command: "{args kube-apiserver --authentication- --oidc-}", Risk: checks.ReadOnly},
			{Title: "check that the API server can reach the OIDC issuer quickly, if there is one", Risk: checks.ReadOnly},
		},
	},
	budget.Authorization: {
		subject: "the authorization webhook at %s", slow: condition.AuthzWebhookSlow, failing: condition.AuthzWebhookSlow,
		repairs: []checks.Remedy{repairSlowWebhook},
		withoutBackend: []checks.Remedy{
			{Title: "count the ClusterRoleBindings, which RBAC searches for every request", Command: "kubectl get clusterrolebindings --no-headers | wc -l", Risk: checks.ReadOnly},
		},
	},
	budget.Plugins: {subject: "the admission plugin %s"},
	budget.KMS: {
		subject: "the KMS provider %s", slow: condition.EncryptionFailing,
		repairs: []checks.Remedy{
			{Title: "repair the KMS plugin or its path to the key service; never remove the provider, which alone can decrypt the stored objects", Risk: checks.Disruptive},
		},
	},
	budget.Conversion: {subject: "the conversion webhook of %s", repairs: []checks.Remedy{repairSlowWebhook}},
}

// pluginInputs are the objects that an admission plugin evaluates, and that a cluster's users can change.
var pluginInputs = map[string]string{
	"ValidatingAdmissionPolicy": "validatingadmissionpolicies,validatingadmissionpolicybindings",
	"MutatingAdmissionPolicy":   "mutatingadmissionpolicies,mutatingadmissionpolicybindings",
	"ResourceQuota":             "resourcequotas -A",
	"LimitRanger":               "limitranges -A",
}

func subjectOf(w budget.Wait) string {
	if w.Where == "" {
		return w.Stage.Label()
	}
	return fmt.Sprintf(stageTexts[w.Stage].subject, w.Where)
}

// remediesFor leaves to the provider of a managed cluster what only it can change.
func (s stagedServer) remediesFor(w budget.Wait) []checks.Remedy {
	text := stageTexts[w.Stage]
	switch {
	case w.Stage == budget.Plugins && pluginInputs[w.Where] != "":
		return []checks.Remedy{
			{Title: "list the objects that the plugin evaluates", Command: "kubectl get " + pluginInputs[w.Where], Risk: checks.ReadOnly},
			{Title: "simplify these objects, or let them apply to fewer requests", Risk: checks.Disruptive},
		}
	case w.Stage == budget.Conversion && command.Usable(w.Where):
		show := checks.Remedy{Title: "find the webhook's Service", Command: "kubectl get crd " + command.Quote(w.Where) + " -o yaml | grep -A12 ' conversion:'", Risk: checks.ReadOnly}
		return append([]checks.Remedy{show}, text.repairs...)
	case s.kind.Managed():
		return []checks.Remedy{askSupport(s.kind, subjectOf(w))}
	case w.HasBackend():
		return slices.Clone(text.repairs)
	}
	return append(slices.Clone(text.withoutBackend), showFilterTimes)
}

func askSupport(kind cluster.Identity, slowPart string) checks.Remedy {
	return checks.AskSupport(kind.Keeper(), ", and tell them that "+slowPart+" is slow")
}
