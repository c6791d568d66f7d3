package setup

import (
	"slices"
	"strings"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// steering lists the kinds of API object of which each one serves a function.
var steering = map[string][]c.Kind{
	"MutatingWebhookConfiguration":     {c.AdmitFails},
	"ValidatingWebhookConfiguration":   {c.AdmitFails},
	"ValidatingAdmissionPolicy":        {c.AdmitFails},
	"ValidatingAdmissionPolicyBinding": {c.AdmitFails},
	"FlowSchema":                       {c.ReadsFail, c.WritesFail},
	"PriorityLevelConfiguration":       {c.ReadsFail, c.WritesFail},
	"PriorityClass":                    {c.ScheduleFails},
	"StorageClass":                     {c.ScheduleFails},
}

// addOnKinds serve the function of the add-on that they are named after.
var addOnKinds = []string{"Deployment", "DaemonSet", "Service", "ServiceAccount", "ConfigMap"}

// ObjectServes returns the failures of the functions that depend on an API object.
func ObjectServes(kind, name string) []c.Kind {
	if !slices.Contains(addOnKinds, kind) {
		return slices.Clone(steering[kind])
	}
	for _, failure := range []c.Kind{c.ClusterDNSFails, c.ServicesFail, c.StartPodsFails} {
		if slices.ContainsFunc(trait.AddOns(failure), func(addOn string) bool { return strings.Contains(name, addOn) }) {
			return []c.Kind{failure}
		}
	}
	return nil
}

// LostByDeleting says what ends with an object that is in the path of other people's requests. It returns "" for other kinds.
func LostByDeleting(kind string) string {
	return map[string]string{
		"ValidatingAdmissionPolicyBinding": "the policy's validation of the requests that this binding selects",
		"ValidatingWebhookConfiguration":   "the validation of requests by every webhook in this configuration",
		"MutatingWebhookConfiguration":     "the changes that its webhooks make to objects, such as injected sidecars",
		"APIService":                       "the API that it serves",
	}[kind]
}
