package ownership

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

func TestOwnerOf(t *testing.T) {
	const (
		helm    = "annotations: {meta.helm.sh/release-name: loki, meta.helm.sh/release-namespace: logs}\n"
		tracked = "labels: {app.kubernetes.io/managed-by: Helm}\nannotations: {argocd.argoproj.io/tracking-id: 'shop:apps/Deployment:a/b'}\n"
	)
	for _, c := range []struct {
		meta   string
		tool   Tool
		source string
	}{
		{"labels: {app.kubernetes.io/instance: web}", "", ""},
		{"labels: {addonmanager.kubernetes.io/mode: EnsureExists}", "", ""},
		{"ownerReferences: [{kind: ConfigMap, name: anchor}]", "", ""},
		{helm, Helm, "the values of release logs/loki"},
		{helm + "ownerReferences: [{kind: Prometheus, name: k8s, controller: true}]", Controller, "Prometheus k8s"},
		{helm + "labels: {helm.toolkit.fluxcd.io/name: loki, helm.toolkit.fluxcd.io/namespace: cd}", Flux, "the values of HelmRelease cd/loki"},
		{tracked + "namespace: a\nname: b", ArgoCD, "the source of Application shop"},
		{tracked + "name: b", ArgoCD, "the source of Application shop"}, // the ID of a cluster-scoped object has a namespace too
		{tracked + "namespace: copy\nname: b", Helm, "the chart's values"},
		{tracked + "namespace: a\nname: copy", Helm, "the chart's values"},
		{"name: 'a:b'\nannotations: {argocd.argoproj.io/tracking-id: 'team_shop:rbac/ClusterRole:x/a:b'}", ArgoCD, "the source of Application team/shop"},
		{"labels: {app.kubernetes.io/instance: web}\nmanagedFields: [{manager: argocd-controller}]", ArgoCD, "the source of Application web"},
		{"labels: {app.kubernetes.io/managed-by: Helm}\nmanagedFields: [{manager: eks}]", EKS, "the configuration values of the EKS add-on"},
		{"annotations: {meta.helm.sh/release-name: rke2-coredns, meta.helm.sh/release-namespace: kube-system}", K3s, "HelmChartConfig kube-system/rke2-coredns"},
		{"labels: {svccontroller.k3s.cattle.io/svcname: web, svccontroller.k3s.cattle.io/svcnamespace: shop}", K3s, "Service shop/web"},
	} {
		var o metav1.ObjectMeta
		if err := yaml.Unmarshal([]byte(c.meta), &o); err != nil {
			t.Fatal(err)
		}
		if got := Of(&o); got.Tool != c.tool || got.Source != c.source || (got.Note() == "") != (c.tool == "") {
			t.Errorf("%s: got %+v (%q), want %s and %q", c.meta, got, got.Note(), c.tool, c.source)
		}
	}
}

func TestTheNoteForK3sSaysThatDisablingUninstalls(t *testing.T) {
	o := metav1.ObjectMeta{Annotations: map[string]string{"objectset.rio.cattle.io/owner-gvk": "k3s.cattle.io/v1, Kind=Addon"}}
	if note := Of(&o).Note(); !strings.Contains(note, ".skip file") || !strings.Contains(note, "--disable would uninstall") {
		t.Errorf("got %q", note)
	}
}
