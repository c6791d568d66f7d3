package healthy

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/allowlist"
)

// A document is a decoded JSON object.
type document = map[string]any

// A restorable describes what a record can write back to the objects of a kind.
type restorable struct {
	apiVersion string
	// fields are those that a capture keeps with everything in them. The exception is a webhook's matchConditions: see isExact.
	fields []string
	// isWhole is set if those are all the settings of an object, so that a deleted one can be created again.
	isWhole bool
	// immutable are the fields among them that the API server lets nobody edit.
	immutable []string
}

const (
	admission   = "admissionregistration.k8s.io/v1"
	flowControl = "flowcontrol.apiserver.k8s.io/v1"
)

var restorables = map[string]restorable{
	"MutatingWebhookConfiguration":     {admission, []string{"webhooks"}, true, nil},
	"ValidatingWebhookConfiguration":   {admission, []string{"webhooks"}, true, nil},
	"ValidatingAdmissionPolicy":        {admission, []string{"spec.failurePolicy", "spec.matchConstraints"}, false, nil},
	"ValidatingAdmissionPolicyBinding": {admission, []string{"spec"}, true, nil},
	"FlowSchema":                       {flowControl, []string{"spec"}, false, nil}, // without its rules, which name people
	"PriorityLevelConfiguration":       {flowControl, []string{"spec"}, true, nil},
	"ResourceQuota":                    {"v1", []string{"spec"}, true, []string{"spec.scopes"}},
	"Service":                          {"v1", []string{"spec"}, true, []string{"spec.clusterIP", "spec.clusterIPs", "spec.ipFamilies"}},
	"APIService":                       {"apiregistration.k8s.io/v1", []string{"spec.service", "spec.caBundle", "spec.insecureSkipTLSVerify"}, false, nil},
	"PriorityClass":                    {"scheduling.k8s.io/v1", []string{"value", "globalDefault", "preemptionPolicy"}, true, []string{"value", "preemptionPolicy"}},
}

// A report holds its objects twice, as its setup and as the record, and must fit in a ConfigMap of 1 MiB when compressed.
const (
	largestObject   = 16 << 10
	mostObjectBytes = 128 << 10
)

// restorableJSON returns [Part.Object] for an object that has only the fields of a capture.
func restorableJSON(kind string, o objects.Object) string {
	switch o := o.(type) {
	case *corev1.Node:
		roles := maps.Clone(o.Labels)
		if maps.DeleteFunc(roles, func(label, _ string) bool { return !strings.HasPrefix(label, roleLabel) }); len(roles) > 0 {
			return unredactedJSON(document{"metadata": document{"labels": roles}})
		}
	case *corev1.Service:
		if cmp.Or(o.Spec.Type, corev1.ServiceTypeClusterIP) != corev1.ServiceTypeClusterIP { // its node ports and load balancer are not kept
			return ""
		}
	case *objects.APIService:
		if o.Spec.Service == nil { // the API server maintains it
			return ""
		}
	}
	r, ok := restorables[kind]
	if !ok {
		return ""
	}
	b, _ := json.Marshal(o) // an API object
	all, kept := decode(string(b)), header(r.apiVersion, kind, o)
	for _, name := range r.fields {
		path := strings.Split(name, ".")
		if v, _, _ := unstructured.NestedFieldNoCopy(all, path...); v != nil {
			_ = unstructured.SetNestedField(kept, v, path...) // the path leads through maps
		}
	}
	return unredactedJSON(kept)
}

// configMapJSON returns [Part.Object] for the ConfigMap of an add-on, if nothing was left out of its files.
func configMapJSON(o objects.Object, files map[string]string) string {
	for _, text := range files {
		if strings.HasSuffix(text, allowlist.Reduced) {
			return ""
		}
	}
	if len(files) == 0 {
		return ""
	}
	d := header("v1", "ConfigMap", allowlist.Apply(o))
	d["data"] = files
	return unredactedJSON(d)
}

func header(apiVersion, kind string, o objects.Object) document {
	meta := document{"name": o.GetName()}
	if o.GetNamespace() != "" {
		meta["namespace"] = o.GetNamespace()
	}
	for name, values := range map[string]map[string]string{"labels": o.GetLabels(), "annotations": o.GetAnnotations()} {
		if len(values) > 0 {
			meta[name] = values
		}
	}
	return document{"apiVersion": apiVersion, "kind": kind, "metadata": meta}
}

// unredactedJSON returns "" for a document that is large, or that has something to redact. A masked word in a webhook's URL
// may stay, so that the other fields can be reverted. See isExact.
func unredactedJSON(d document) string {
	text := encode(d)
	if len(text) > largestObject || IsRedacted(strings.ReplaceAll(text, maskedWord, "")) || withoutMailboxes(redact.Text(text)) != text {
		return ""
	}
	return text
}

func encode(v any) string {
	b, _ := json.Marshal(v) // decoded JSON, and maps of strings
	return string(b)
}

// decode returns nil unless the text is a JSON object.
func decode(text string) (d document) {
	decoder := json.NewDecoder(strings.NewReader(text))
	if decoder.UseNumber(); decoder.Decode(&d) != nil {
		return nil
	}
	return d
}

// limitObjects drops the JSON of the largest objects until the rest is small enough.
func (s *Setup) limitObjects() {
	var parts []*Part
	for i := range s.Parts {
		parts = append(parts, &s.Parts[i])
	}
	slices.SortStableFunc(parts, func(a, b *Part) int { return len(a.Object) - len(b.Object) })
	total := 0
	for _, p := range parts {
		if total += len(p.Object); total > mostObjectBytes {
			p.Object = ""
		}
	}
}

// clearUncompared clears the fields that are only in [Part.Object]. Older records and captures lack them, so in Values
// they would look as if somebody had just set them. The object must be a copy from [allowlist.Apply].
func clearUncompared(o objects.Object) {
	clearPath := func(c admissionv1.WebhookClientConfig) {
		if c.Service != nil {
			c.Service.Path = nil
		}
	}
	clearPolicy := func(m *admissionv1.MatchResources) {
		if m != nil {
			m.MatchPolicy = nil
		}
	}
	switch o := o.(type) {
	case *admissionv1.MutatingWebhookConfiguration:
		for i := range o.Webhooks {
			w := &o.Webhooks[i]
			w.AdmissionReviewVersions, w.MatchPolicy, w.ReinvocationPolicy, w.SideEffects = nil, nil, nil, nil
			clearPath(w.ClientConfig)
		}
	case *admissionv1.ValidatingWebhookConfiguration:
		for i := range o.Webhooks {
			w := &o.Webhooks[i]
			w.AdmissionReviewVersions, w.MatchPolicy, w.SideEffects = nil, nil, nil
			clearPath(w.ClientConfig)
		}
	case *objects.ValidatingAdmissionPolicy:
		clearPolicy(o.Spec.MatchConstraints)
	case *admissionv1.ValidatingAdmissionPolicyBinding:
		o.Spec.ParamRef = nil
		clearPolicy(o.Spec.MatchResources)
	case *flowcontrolv1.FlowSchema:
		o.Spec = flowcontrolv1.FlowSchemaSpec{PriorityLevelConfiguration: o.Spec.PriorityLevelConfiguration}
	case *flowcontrolv1.PriorityLevelConfiguration:
		o.Spec = flowcontrolv1.PriorityLevelConfigurationSpec{}
	case *corev1.ResourceQuota:
		o.Spec.Scopes, o.Spec.ScopeSelector = nil, nil
	case *schedulingv1.PriorityClass:
		o.PreemptionPolicy = nil
	case *corev1.Service:
		s := &o.Spec
		s.ExternalIPs, s.ExternalTrafficPolicy, s.InternalTrafficPolicy, s.TrafficDistribution = nil, "", nil, nil
		s.IPFamilies, s.IPFamilyPolicy, s.SessionAffinity, s.SessionAffinityConfig = nil, nil, "", nil
		for i := range s.Ports {
			s.Ports[i].AppProtocol = nil
		}
	}
}
