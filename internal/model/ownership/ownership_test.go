package ownership

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

func TestOwnerOf(t *testing.T) {
	const helm = "annotations: {meta.helm.sh/release-name: loki, meta.helm.sh/release-namespace: logs}\n"
	for meta, want := range map[string]Owner{
		"labels: {app.kubernetes.io/instance: web}":               {},
		"labels: {addonmanager.kubernetes.io/mode: EnsureExists}": {},
		"ownerReferences: [{kind: ConfigMap, name: anchor}]":      {},
		helm: {Helm, "the values of release logs/loki"},
		helm + "ownerReferences: [{kind: Prometheus, name: k8s, controller: true}]":                                               {Controller, "Prometheus k8s"},
		helm + "labels: {helm.toolkit.fluxcd.io/name: loki, helm.toolkit.fluxcd.io/namespace: cd}":                                {Flux, "HelmRelease cd/loki"},
		"labels: {app.kubernetes.io/managed-by: Helm}\nannotations: {argocd.argoproj.io/tracking-id: 'shop:apps/Deployment:a/b'}": {ArgoCD, "the source of Application shop"},
		"annotations: {meta.helm.sh/release-name: rke2-coredns, meta.helm.sh/release-namespace: kube-system}":                     {K3s, "HelmChartConfig kube-system/rke2-coredns"},
		"labels: {svccontroller.k3s.cattle.io/svcname: web, svccontroller.k3s.cattle.io/svcnamespace: shop}":                      {K3s, "Service shop/web"},
	} {
		var o metav1.ObjectMeta
		if err := yaml.Unmarshal([]byte(meta), &o); err != nil {
			t.Fatal(err)
		}
		if got := Of(&o); got != want || (got.Note() == "") != (want == Owner{}) {
			t.Errorf("%s: got %+v (%q), want %+v", meta, got, got.Note(), want)
		}
	}
}
