package healthy

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/rollout"
	"github.com/ktriage/ktriage/internal/parse/allowlist"
)

// revertOf describes the reverts from one state of an object to an earlier one. An empty text is an object that does not exist.
func revertOf(t *testing.T, kind, before, after string, isOldRecord bool) string {
	t.Helper()
	versions := map[string]string{"Node": "v1", "DaemonSet": "apps/v1", "Deployment": "apps/v1", "StorageClass": "storage.k8s.io/v1"}
	k, _ := objects.Of(versions[kind]+restorables[kind].apiVersion, kind)
	var stalled []string
	setup := func(text string) Setup {
		s := Setup{Kinds: []string{kind}}
		if text != "" {
			o := k.New()
			if err := yaml.Unmarshal([]byte(text), o); err != nil {
				t.Fatal(err)
			}
			o.SetName("a")
			s.add(partOf(kind, o))
			if rollout.IsEditStalled(o) {
				stalled = []string{kind + " a"}
			}
		}
		return s
	}
	h := History{Record: &Record{At: t0, Setup: setup(before)}, now: setup(after)}
	if isOldRecord {
		h.Record.Setup.Parts[0].Object = ""
	}
	h.Changes = h.Record.Compare(h.now)
	h.stalled = stalled
	return describeReverts(h.Reverts(kind, "a"))
}

// describeReverts separates reverts with a bar. One that needs evidence starts with a question mark.
func describeReverts(reverts []Revert) string {
	var all []string
	for _, r := range reverts {
		var changes []string
		for _, c := range r.Edit.Changes {
			changes = append(changes, strings.TrimSpace(fmt.Sprint(c.Op, " ", c.Name, " ", c.Value)))
		}
		text := strings.Join(changes, "; ")
		if r.Edit.Revert.IsUnsafe() {
			text = "unsafe"
		}
		if !r.IsFault && !r.IsUnrivaled {
			text = "?" + text
		}
		all = append(all, text)
	}
	return strings.Join(all, " | ")
}

func TestRevert(t *testing.T) {
	const (
		hooks   = "ValidatingWebhookConfiguration"
		hook    = "{name: pods.example.com, sideEffects: None, failurePolicy: Ignore, timeoutSeconds: 5, clientConfig: {caBundle: b2xk}}"
		guarded = "{name: b, failurePolicy: Fail, matchConditions: [{name: c, expression: 'true'}]}"
		none    = ""
	)
	webhooks := func(items ...string) string { return "webhooks: [" + strings.Join(items, ", ") + "]" }
	changed := func(pairs ...string) string { return webhooks(strings.NewReplacer(pairs...).Replace(hook)) }
	atURL := func(path, policy string) string {
		return webhooks("{name: a, failurePolicy: " + policy + ", clientConfig: {url: 'https://a.example.com/" + path + "'}}")
	}
	workload := func(generation, replicas int, pod string) string {
		return fmt.Sprintf("{metadata: {generation: %d}, spec: {replicas: %d, template: {spec: {%s}}}}", generation, replicas, pod)
	}
	stalled := func(workload string) string {
		const status = "status: {desiredNumberScheduled: 2, updatedNumberScheduled: 1, numberReady: 1, conditions: [{type: Progressing, status: 'True'}]}"
		return strings.TrimSuffix(workload, "}") + ", " + status + "}"
	}
	const (
		both     = `?set webhooks[name=pods.example.com].failurePolicy "Ignore" | ?set webhooks[name=pods.example.com].timeoutSeconds 5`
		policy   = `?unsafe | ?set webhooks[name=pods.example.com].failurePolicy "Ignore"`
		url      = `set webhooks[name=a].clientConfig.url "https://a.example.com/validate"`
		ignore   = `set webhooks[name=a].failurePolicy "Ignore"`
		template = "restore-template spec.template"
		image    = "?restore-template spec.template.spec.containers[name=a].image"
		claim    = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]"
	)
	for _, tt := range []struct{ name, kind, before, after, want, wantOfOldRecord string }{
		{"a typo in a URL is masked", hooks, atURL("validate", "Ignore"), atURL("redacted-text", "Ignore"), url, url},
		{"a masked URL is not written back", hooks, atURL("redacted-text", "Ignore"), atURL("validate", "Ignore"), none, none},
		{"a field beside a masked URL", hooks, atURL("redacted-text", "Ignore"), atURL("redacted-text", "Fail"), ignore, ignore},
		{"a record from before the URL was masked", hooks, atURL("quokka", "Ignore"), atURL("redacted-text", "Fail"), ignore, ignore},
		{"a deleted configuration with a masked URL", hooks, atURL("redacted-text", "Ignore"), none, none, none},
		{"each field alone", hooks, webhooks(hook), changed("Ignore", "Fail", "5", "30"), both, both},
		{"a renewed CA stays", hooks, webhooks(hook), changed("Ignore", "Fail", "b2xk", "bmV3"), policy, policy},
		{"only a renewed CA", hooks, webhooks(hook), changed("b2xk", "bmV3"), "unsafe", "unsafe"},
		{"a lost webhook beside a renewed CA", hooks, webhooks("{name: c, timeoutSeconds: 1}", hook), changed("b2xk", "bmV3"),
			`?set webhooks [{"admissionReviewVersions":null,"clientConfig":{},"name":"c","sideEffects":null,"timeoutSeconds":1},{"admissionReviewVersions":null,` +
				`"clientConfig":{"caBundle":"bmV3"},"failurePolicy":"Ignore","name":"pods.example.com","sideEffects":"None","timeoutSeconds":5}] | ?unsafe`, none},
		{"a former load balancer", "Service", "spec: {type: LoadBalancer}", "spec: {type: ClusterIP}", none, none},
		{"a deleted FlowSchema lacks its rules", "FlowSchema", "spec: {matchingPrecedence: 5}", "", none, none},
		{"a new webhook", hooks, webhooks(hook), webhooks(guarded, hook), "remove webhooks[name=b]", none},
		{"a lost webhook whose conditions are not recorded", hooks, webhooks(guarded, hook), webhooks(hook), none, none},
		{"a deleted configuration with such a webhook", hooks, webhooks(guarded), "", none, none},
		{"a credential", hooks, changed("caBundle: b2xk", "url: 'https://u:hunter2@a.example'"), "", none, none},
		{"a new configuration", hooks, "", webhooks(hook), "delete", none},
		{"a deleted configuration", hooks, webhooks(hook), "", `create {"apiVersion":"admissionregistration.k8s.io/v1","kind":"ValidatingWebhookConfiguration","metadata":{"name":"a"},` +
			`"webhooks":[{"admissionReviewVersions":null,"clientConfig":{"caBundle":"b2xk"},"failurePolicy":"Ignore","name":"pods.example.com","sideEffects":"None","timeoutSeconds":5}]}`, none},
		{"a policy lacks its expressions", "ValidatingAdmissionPolicy", "spec: {failurePolicy: Fail}", "", none, none},
		{"a quantity", "ResourceQuota", "spec: {hard: {requests.cpu: 8}}", "spec: {hard: {requests.cpu: 1}}", `set spec.hard["requests.cpu"] "8"`, `set spec.hard["requests.cpu"] "8"`},
		{"a field that only the JSON has", "PriorityLevelConfiguration", "{metadata: {generation: 1}, spec: {limited: {nominalConcurrencyShares: 20}}}",
			"{metadata: {generation: 2}, spec: {limited: {nominalConcurrencyShares: 0}}}", "set spec.limited.nominalConcurrencyShares 20", none},
		{"a backend", "APIService", "spec: {service: {name: metrics}}", "spec: {service: {name: other}}", `set spec.service.name "metrics"`, `set spec.service.name "metrics"`},
		{"an immutable field", "Service", "spec: {clusterIP: 10.96.0.10}", "spec: {clusterIP: 10.96.0.11}", none, none},
		{"a load balancer", "Service", "spec: {type: LoadBalancer}", "", none, none},
		{"a new default", "PriorityClass", "value: 1", "{value: 1, globalDefault: true}", "remove globalDefault", "remove globalDefault"},
		{"a class that workloads may name", "PriorityClass", "", "value: 1", "unsafe", none},
		{"a class that volumes may use", "StorageClass", "provisioner: a", "", "unsafe", "unsafe"},
		{"an image that stalls", "DaemonSet", workload(1, 0, "containers: [{name: a, image: v1}]"), stalled(workload(2, 0, "containers: [{name: a, image: v2}]")), template, template},
		{"an image that rolled out", "DaemonSet", workload(1, 0, "containers: [{name: a, image: v1}]"), workload(2, 0, "containers: [{name: a, image: v2}]"), image, image},
		{"an edit that rolled out", "Deployment", workload(1, 3, ""), workload(2, 3, ""), none, none},
		{"a stalled restart after an edit", "Deployment", workload(1, 3, ""), stalled(strings.Replace(workload(3, 3, ""), "generation",
			"managedFields: [{manager: helm, time: '2026-03-01T12:01:00Z'}, {manager: kubectl-rollout, time: '2026-03-01T12:05:00Z'}], generation", 1)), none, none},
		{"a field that is not recorded", "Deployment", workload(1, 3, ""), stalled(workload(2, 3, "")), template, template},
		{"a scale to zero", "Deployment", workload(1, 3, ""), workload(2, 0, ""), "set spec.replicas 3", "set spec.replicas 3"},
		{"a workload without its history", "Deployment", workload(4, 3, ""), stalled(workload(1, 3, "")), none, none},
		{"a workload with data", "Deployment", workload(1, 1, claim), stalled(workload(2, 1, claim)), "unsafe", "unsafe"},
		{"a node", "Node", "{metadata: {labels: {node-role.kubernetes.io/edge: 'true'}}, spec: {taints: [{key: edge, value: a, effect: NoSchedule}]}}",
			"spec: {unschedulable: true, taints: [{key: example.com/repair, effect: NoExecute}]}",
			`?remove spec.taints[key=example.com/repair] | ?append spec.taints {"key":"edge","value":"a","effect":"NoSchedule"} | ?remove spec.unschedulable | ` +
				`?set metadata.labels["node-role.kubernetes.io/edge"] "true"`,
			`?remove spec.taints[key=example.com/repair] | ?append spec.taints {"key":"edge","value":"a","effect":"NoSchedule"} | ?remove spec.unschedulable`},
		{"a taint that evicts", "Node", "spec: {taints: [{key: a, effect: NoExecute}]}", "{}", "unsafe", "unsafe"},
		{"a lifted cordon", "Node", "spec: {unschedulable: true}", "{}", none, none},
	} {
		if got := revertOf(t, tt.kind, tt.before, tt.after, false); got != tt.want {
			t.Errorf("%s:\ngot  %s\nwant %s", tt.name, got, tt.want)
		}
		if tt.before == "" {
			continue
		}
		if got := revertOf(t, tt.kind, tt.before, tt.after, true); got != tt.wantOfOldRecord {
			t.Errorf("%s, with an old record:\ngot  %s\nwant %s", tt.name, got, tt.wantOfOldRecord)
		}
	}
}

// A new version of the API types can add a field, which a revert would then drop.
func TestCapturesKeepAllOfARestorableObject(t *testing.T) {
	notWrittenBack := "MatchCondition.Name MatchCondition.Expression" + // see isExact
		" ServicePort.NodePort ServiceSpec.LoadBalancerIP ServiceSpec.LoadBalancerSourceRanges ServiceSpec.HealthCheckNodePort ServiceSpec.AllocateLoadBalancerNodePorts"
	var visit func(reflect.Type)
	visit = func(typ reflect.Type) {
		for typ.Kind() == reflect.Pointer || typ.Kind() == reflect.Slice {
			typ = typ.Elem()
		}
		if typ.Kind() != reflect.Struct {
			return
		}
		for i := range typ.NumField() {
			f := typ.Field(i)
			if name := typ.Name() + "." + f.Name; !allowlist.Keeps(typ, f) && !strings.Contains(notWrittenBack, name) {
				t.Errorf("captures drop %s", name)
			}
			visit(f.Type)
		}
	}
	for _, v := range []any{
		admissionv1.MutatingWebhook{}, admissionv1.ValidatingWebhook{}, admissionv1.ValidatingAdmissionPolicyBindingSpec{},
		flowcontrolv1.PriorityLevelConfigurationSpec{}, corev1.ResourceQuotaSpec{}, corev1.ServiceSpec{},
	} {
		visit(reflect.TypeOf(v))
	}
}

func TestRecordingLeavesTheObjectAndTheValuesAsTheyWere(t *testing.T) {
	hook := admissionv1.MutatingWebhook{Name: "a", SideEffects: new(admissionv1.SideEffectClassNone)}
	hook.ClientConfig.Service = &admissionv1.ServiceReference{Name: "b", Path: new("/mutate")}
	o := &admissionv1.MutatingWebhookConfiguration{Webhooks: []admissionv1.MutatingWebhook{hook}}
	before := o.DeepCopy()
	p := partOf("MutatingWebhookConfiguration", o)
	if want := map[string]string{"webhooks[a].clientConfig.service.name": "b"}; !reflect.DeepEqual(p.Values, want) || !reflect.DeepEqual(o, before) {
		t.Errorf("got %v of %v, want %v", p.Values, o, want)
	}
}

func TestTheLargestObjectsAreLeftOut(t *testing.T) {
	var s Setup
	for range 20 {
		s.add(Part{Object: strings.Repeat("x", largestObject)})
	}
	s.add(Part{Object: "{}"})
	s.limitObjects()
	if size := len(encode(s)); size > mostObjectBytes || s.Parts[20].Object == "" {
		t.Errorf("got %d bytes, and the small object %q", size, s.Parts[20].Object)
	}
}

func TestAScaleIsNotDatedByAnotherWrite(t *testing.T) {
	part := func(generation, scale, image string, written time.Time) Setup {
		values := map[string]string{Revision: generation, replicas: scale, "image": image}
		return Setup{Parts: []Part{{Kind: "Deployment", Name: "a", Values: values, Changed: written, By: "kubectl-set"}}}
	}
	record, later := &Record{At: t0, Setup: part("1", "2", "v1", t0)}, t0.Add(time.Minute)
	for name, tt := range map[string]struct {
		now  Setup
		want time.Time
	}{
		"scaled after an upgrade": {part("3", "0", "v2", later), time.Time{}},
		"only scaled":             {part("2", "0", "v1", t0), time.Time{}},
		"edited once":             {part("2", "0", "v1", later), later},
	} {
		changes := record.Compare(tt.now)
		if got := changes[len(changes)-1]; got.Setting != replicas || !got.At.Equal(tt.want) || (got.By == "") != tt.want.IsZero() {
			t.Errorf("%s: got %+v, want the time %v", name, got, tt.want)
		}
	}
}
