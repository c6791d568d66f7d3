package podedit_test

import (
	gocmp "cmp"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/internal/analysis/podedit"
	"github.com/ktriage/ktriage/internal/edit/field"
	"github.com/ktriage/ktriage/internal/model/fit"
)

func podOf(t *testing.T, spec string) *corev1.Pod {
	t.Helper()
	p := &corev1.Pod{}
	if err := yaml.UnmarshalStrict([]byte("{"+spec+"}"), &p.Spec); err != nil {
		t.Fatal(err)
	}
	return p
}

func lower(container, resource string, to int64, more ...fit.Cut) fit.Edit {
	return fit.Edit{Kind: fit.LowerRequest, Container: container, Resource: resource, To: to, More: more}
}

// Each change is worked out from a pod, and made in the template that the pod came from.
func TestChangesFitTheTemplate(t *testing.T) {
	const (
		app      = "containers: [{name: app}]"
		forever  = "{key: node.kubernetes.io/not-ready, operator: Exists}"
		gpu      = "{key: dedicated, value: gpu, effect: NoSchedule}"
		required = "requiredDuringSchedulingIgnoredDuringExecution"
		zone     = "{topologyKey: topology.kubernetes.io/zone"
	)
	tolerate := fit.Edit{Kind: fit.Tolerate, Taint: &fit.Taint{Key: "dedicated", Value: "gpu", Effect: "NoSchedule"}}
	spread := func(items string) string { return "topologySpreadConstraints: [" + items + "]" }
	apart := func(terms string) string { return "affinity: {podAntiAffinity: {" + required + ": [" + terms + "]}}" }
	nodes := func(exprs string) string {
		return "affinity: {nodeAffinity: {" + required + ": {nodeSelectorTerms: [{matchExpressions: [" + exprs + "]}]}}}"
	}
	ports := func(ports string) string { return "containers: [{name: app, ports: [" + ports + "]}]" }
	https := fit.Edit{Kind: fit.DropPort, Port: &fit.Port{Port: 443, Protocol: "TCP"}}
	for _, c := range []struct {
		name, template, pod, want string
		edits                     []fit.Edit
	}{
		{"the template's own not-ready toleration stays", "tolerations: [" + forever + "]", "",
			"tolerations: [" + forever + ", " + gpu + "]", []fit.Edit{tolerate}},
		{"a toleration from admission is not copied", app, app + ", tolerations: [{key: team, operator: Exists}]",
			app + ", tolerations: [" + gpu + "]", []fit.Edit{tolerate}},
		{"a taint without a value", app, "", app + `, tolerations: [{key: "1", operator: Exists, effect: NoExecute}]`,
			[]fit.Edit{{Kind: fit.Tolerate, Taint: &fit.Taint{Key: "1", Effect: "NoExecute"}}}},
		{"a LimitRange default is overridden, behind an injected container", app,
			"containers: [{name: istio-proxy}, {name: app, resources: {requests: {cpu: 2}, limits: {cpu: 2}}}]",
			"containers: [{name: app, resources: {requests: {cpu: 1800m}}}]", []fit.Edit{lower("app", "cpu", 1800)}},
		{"an init container and the pod as a whole", "initContainers: [{name: init}], resources: {requests: {memory: 8Gi}}", "",
			"initContainers: [{name: init, resources: {requests: {memory: 1Gi}}}], resources: {requests: {memory: 1536Mi}}",
			[]fit.Edit{lower("", "memory", 1536<<20+5, fit.Cut{Container: "init", To: 1 << 30})}},
		{"a device's limit is its request", "containers: [{name: app, resources: {limits: {nvidia.com/gpu: 4}}}]", "",
			"containers: [{name: app, resources: {limits: {nvidia.com/gpu: 1}, requests: {nvidia.com/gpu: 1}}}]", []fit.Edit{lower("app", "nvidia.com/gpu", 1)}},
		{"one key of a selector", "nodeSelector: {example.com/disk: ssd, pool: a}", "", "nodeSelector: {pool: a}",
			[]fit.Edit{{Kind: fit.DropSelector, Labels: map[string]string{"example.com/disk": "ssd"}}}},
		{"a host port behind another port", ports("{containerPort: 9}, {containerPort: 8443, hostPort: 443}"), ports("{containerPort: 8443, hostPort: 443}"),
			ports("{containerPort: 9}, {containerPort: 8443}"), []fit.Edit{https}},
		{"the same host port for UDP stays", ports("{name: quic, hostPort: 443, protocol: UDP}, {name: https, hostPort: 443}"), "",
			ports("{name: quic, hostPort: 443, protocol: UDP}, {name: https}"), []fit.Edit{https}},
		{"a spread behind an injected one", spread(zone + ", maxSkew: 1}"), spread("{topologyKey: rack}, " + zone + ", maxSkew: 1}"),
			spread(zone + ", maxSkew: 2}"), []fit.Edit{{Kind: fit.RelaxSpread, Index: 1, MaxSkew: 2}}},
		{"ScheduleAnyway allows no minDomains", spread(zone + ", minDomains: 3}"), "", spread(zone + ", whenUnsatisfiable: ScheduleAnyway}"),
			[]fit.Edit{{Kind: fit.RelaxSpread}}},
		{"domains and policies", spread(zone + "}"), "", spread(zone + ", minDomains: 2, nodeTaintsPolicy: Honor, nodeAffinityPolicy: Honor}"),
			[]fit.Edit{{Kind: fit.RelaxSpread, MinDomains: 2}, {Kind: fit.RelaxSpread, TaintsPolicy: "Honor"}, {Kind: fit.RelaxSpread, AffinityPolicy: "Honor"}}},
		{"a spread of its own does not select one revision", app, "",
			app + ", " + spread("{maxSkew: 1, topologyKey: host, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: web}}}"),
			[]fit.Edit{{Kind: fit.OwnSpread, Of: "host", Labels: map[string]string{"app": "web", "pod-template-hash": "5d"}}}},
		{"terms with the same key keep their positions", apart("{topologyKey: a}, {topologyKey: a, namespaces: [x]}, {topologyKey: a}"), "",
			apart("{topologyKey: a, namespaces: [x]}"),
			[]fit.Edit{{Kind: fit.RelaxAffinity, Of: "podAntiAffinity"}, {Kind: fit.RelaxAffinity, Of: "podAntiAffinity", Index: 2}}},
		{"expressions of a node affinity", nodes("{key: a}, {key: b}, {key: c}"), "", nodes("{key: b}"),
			[]fit.Edit{{Kind: fit.RelaxAffinity, Of: "nodeAffinity", Expressions: []int{0, 2}}}},
		{"all of a node affinity", nodes("{key: a}"), "", "affinity: {nodeAffinity: {}}", []fit.Edit{{Kind: fit.RelaxAffinity, Of: "nodeAffinity"}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			changes, _ := podedit.Changes(podOf(t, gocmp.Or(c.pod, c.template)), c.edits)
			got, err := field.Value("{" + c.template + "}")
			for _, change := range changes {
				if err == nil {
					got, err = change.Apply(got)
				}
			}
			want, _ := field.Value("{" + c.want + "}")
			if diff := cmp.Diff(want, got); err != nil || diff != "" {
				t.Errorf("%+v: %v (-want +got):\n%s", changes, err, diff)
			}
		})
	}
	if got, ok := podedit.Changes(podOf(t, ports("{hostPort: 443, protocol: UDP}, {hostPort: 443}")), []fit.Edit{https}); ok {
		t.Errorf("got %+v for a port that no path selects", got)
	}
}

func TestALowerRequestEndsTheGuaranteedClass(t *testing.T) {
	const class = "the Guaranteed QoS class"
	exactly := func(cpu string) string {
		return "resources: {requests: {cpu: " + cpu + ", memory: 1Gi}, limits: {cpu: " + cpu + ", memory: 1Gi}}"
	}
	for spec, want := range map[string]string{
		"containers: [{name: app, " + exactly("2") + "}]":                class + ", and CPU pinning on nodes with the static CPU manager policy",
		"containers: [{name: app, " + exactly("1900m") + "}]":            class,
		"containers: [{name: app}], " + exactly("2"):                     class,
		"containers: [{name: app, " + exactly("2") + "}, {name: proxy}]": "",
		"containers: [{name: app, resources: {requests: {cpu: 2}}}]":     "",
	} {
		if got := podedit.GivesUp(podOf(t, spec), lower("app", "cpu", 1800)); got != want {
			t.Errorf("%s: got %q, want %q", spec, got, want)
		}
	}
}
