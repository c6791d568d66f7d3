// Package ownership finds the tool that manages an API object, and would revert an edit of it.
package ownership

import (
	"cmp"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A Tool keeps objects as a source of its own describes them.
type Tool string

// The tools.
const (
	Controller   Tool = "a controller" // an operator, or a built-in controller
	OLM          Tool = "the Operator Lifecycle Manager"
	Flux         Tool = "Flux"
	ArgoCD       Tool = "Argo CD"
	AddonManager Tool = "the addon manager"
	K3s          Tool = "k3s or RKE2"
	Helm         Tool = "Helm"
	APIServer    Tool = "kube-apiserver"
)

// An Owner reverts edits of an object. The zero value is nobody.
type Owner struct {
	Tool Tool
	// Source is where a lasting change is made, such as "the values of release monitoring/loki".
	Source string
}

// Of returns the owner that an object's metadata names. Controllers copy their parent's labels and annotations,
// and GitOps tools run Helm, so the order matters.
func Of(o metav1.Object) Owner {
	labels, annotations := o.GetLabels(), o.GetAnnotations()
	named := func(namespace, name string) string { return strings.TrimPrefix(namespace+"/"+name, "/") }
	if ref := metav1.GetControllerOfNoCopy(o); ref != nil {
		return Owner{Controller, ref.Kind + " " + ref.Name}
	}
	if name := labels["olm.owner"]; name != "" {
		return Owner{OLM, "the Subscription that installed " + named(labels["olm.owner.namespace"], name)}
	}
	if name := labels["helm.toolkit.fluxcd.io/name"]; name != "" {
		return Owner{Flux, "HelmRelease " + named(labels["helm.toolkit.fluxcd.io/namespace"], name)}
	}
	if name := labels["kustomize.toolkit.fluxcd.io/name"]; name != "" {
		return Owner{Flux, "the source of Kustomization " + named(labels["kustomize.toolkit.fluxcd.io/namespace"], name)}
	}
	if name := labels["svccontroller.k3s.cattle.io/svcname"]; name != "" {
		return Owner{K3s, "Service " + named(labels["svccontroller.k3s.cattle.io/svcnamespace"], name)}
	}
	app, _, _ := strings.Cut(annotations["argocd.argoproj.io/tracking-id"], ":")
	if app = cmp.Or(app, labels["argocd.argoproj.io/instance"]); app != "" {
		return Owner{ArgoCD, "the source of Application " + app}
	}
	switch release, namespace := annotations["meta.helm.sh/release-name"], annotations["meta.helm.sh/release-namespace"]; {
	case labels["addonmanager.kubernetes.io/mode"] == "Reconcile": // EnsureExists leaves edits alone
		return Owner{AddonManager, "the add-on's manifest or the provider's add-on settings"}
	case annotations["objectset.rio.cattle.io/owner-gvk"] == "k3s.cattle.io/v1, Kind=Addon":
		return Owner{K3s, "the manifest of AddOn " + annotations["objectset.rio.cattle.io/owner-name"] + " (a packaged one needs --disable and your own copy)"}
	case strings.HasPrefix(release, "rke2-") && namespace == metav1.NamespaceSystem:
		return Owner{K3s, "HelmChartConfig " + named(namespace, release)}
	case release != "":
		return Owner{Helm, "the values of release " + named(namespace, release)}
	case labels["app.kubernetes.io/managed-by"] == "Helm":
		return Owner{Helm, "the chart's values"}
	case annotations["apf.kubernetes.io/autoupdate-spec"] == "true":
		return Owner{APIServer, "an object of your own"}
	}
	return Owner{}
}

// Note returns what a step must add about the owner, or "" if there is none.
func (o Owner) Note() string {
	if o == (Owner{}) {
		return ""
	}
	if o.Tool == K3s && strings.HasPrefix(o.Source, "Service ") { // a Service has none of the workload's fields
		return string(o.Tool) + " generates this workload from " + o.Source + " and reverts direct edits, so a lasting fix must change that Service"
	}
	return "the object is managed by " + string(o.Tool) + ": make the change in " + o.Source + " too, or it is reverted"
}
