package trace

import (
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	flowcontrolv1 "k8s.io/api/flowcontrol/v1"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/origin"
)

// webhooks traces the selected webhooks among those that the checks saw.
func (t *Tracer) webhooks(fault condition.Kind, selected func(webhooks.Hook) bool) (found []origin.Origin) {
	hooks, _ := webhooks.Configured.One(t.snap)
	for _, h := range hooks {
		if !selected(h) {
			continue
		}
		k := validatingWebhooks
		if h.Kind == webhooks.Mutating {
			k = mutatingWebhooks
		}
		if o := t.get(k, "", h.Config); o != nil {
			found = append(found, webhook(k, o, h.Name, fault))
		}
	}
	return newestFirst(found)
}

// webhookNamed searches all configurations for a webhook that an error message names.
func (t *Tracer) webhookNamed(name string, fault condition.Kind) (found []origin.Origin) {
	for _, k := range []kind{mutatingWebhooks, validatingWebhooks} {
		for _, o := range t.list(k, "", "").items {
			if slices.ContainsFunc(webhooks.Of(o), func(h webhooks.Hook) bool { return h.Name == name }) {
				found = append(found, webhook(k, o, name, fault))
			}
		}
	}
	return found
}

func webhook(k kind, o objects.Object, name string, fault condition.Kind) origin.Origin {
	field := "webhooks[" + name + "]"
	if fault == condition.WebhookCertInvalid {
		return origin.Of(k.name, o, field+".clientConfig")
	}
	return origin.Of(k.name, o, field, "caBundle") // which CA injectors rewrite routinely
}

// policy traces a ValidatingAdmissionPolicy and the bindings that enforce it, or else
// the MutatingAdmissionPolicy of that name.
func (t *Tracer) policy(name string) []origin.Origin {
	if t.get(validatingPolicy, "", name) == nil {
		return t.field(mutatingPolicy, "", name, "spec", "")
	}
	var bindings []origin.Origin
	for _, o := range t.list(validatingBinding, "", "").items {
		b := o.(*admissionv1.ValidatingAdmissionPolicyBinding)
		if b.Spec.PolicyName == name && slices.Contains(b.Spec.ValidationActions, admissionv1.Deny) {
			bindings = append(bindings, validatingBinding.origin(o, "spec", "enforces policy "+name))
		}
	}
	return append(t.field(validatingPolicy, "", name, "spec", ""), newestFirst(bindings)...)
}

// flowControl traces a priority level and its FlowSchemas, unless they are the API server's defaults.
func (t *Tracer) flowControl(level string) []origin.Origin {
	found := t.field(priorityLevel, "", level, "spec", "")
	for _, o := range t.list(flowSchema, "", "").items {
		if o.(*flowcontrolv1.FlowSchema).Spec.PriorityLevelConfiguration.Name == level {
			found = append(found, flowSchema.origin(o, "spec", "assigns requests to level "+level))
		}
	}
	return newestFirst(slices.DeleteFunc(found, func(o origin.Origin) bool {
		return o.Manager == "" || strings.HasPrefix(o.Manager, "api-priority-and-fairness-config-producer")
	}))
}

const controllerRole = "system:controller:"

// rbac traces a bootstrap ClusterRole and its binding of the same name, unless they are untouched.
func (t *Tracer) rbac(name string) (found []origin.Origin) {
	for _, x := range []struct {
		kind
		field string
	}{{clusterRoleBinding, "subjects"}, {clusterRole, "rules"}} {
		switch l := t.list(x.kind, "", name); {
		case l.gap != nil:
		case len(l.items) == 0:
			found = append(found, origin.Origin{Kind: x.name, Name: name, Action: origin.Missing})
		default:
			if o := x.origin(l.items[0], x.field, ""); o.Manager != string(condition.APIServer) {
				found = append(found, o)
			}
		}
	}
	return found
}
