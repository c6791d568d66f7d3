// Package ownership finds the tool that manages an API object, from the object's metadata alone.
package ownership

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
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
	EKS          Tool = "EKS"
	Kubespray    Tool = "Kubespray"
	ClusterAPI   Tool = "Cluster API"
)

// The kinds that hold the settings of Argo CD and Flux.
var (
	Application   = schema.GroupKind{Group: "argoproj.io", Kind: "Application"}
	Kustomization = schema.GroupKind{Group: "kustomize.toolkit.fluxcd.io", Kind: "Kustomization"}
	HelmRelease   = schema.GroupKind{Group: "helm.toolkit.fluxcd.io", Kind: "HelmRelease"}
)

// A Ref names an API object. Its namespace is empty if it has none, or if that is not known.
type Ref struct {
	Group     string `json:"group,omitempty"`
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
}

// RefTo returns the reference to an object of a kind.
func RefTo(kind schema.GroupKind, namespace, name string) Ref {
	return Ref{Group: kind.Group, Kind: kind.Kind, Namespace: namespace, Name: name}
}

// GroupKind returns the object's kind.
func (r Ref) GroupKind() schema.GroupKind { return schema.GroupKind{Group: r.Group, Kind: r.Kind} }

func (r Ref) String() string { return r.Kind + " " + named(r.Namespace, r.Name) }

func named(namespace, name string) string { return strings.TrimPrefix(namespace+"/"+name, "/") }

// An Owner reverts edits of an object. The zero value is nobody.
type Owner struct {
	Tool Tool `json:"tool"`
	// Source is where a lasting change is made, such as "the values of release monitoring/loki".
	Source string `json:"source"`
	// Object is the parent, or holds the tool's settings. It is zero if there is no such object to read.
	Object Ref `json:"object,omitzero"`
}

// Of returns the owner that an object's metadata names. Controllers copy their parent's labels and annotations,
// and GitOps tools run Helm, so the order matters.
func Of(o metav1.Object) Owner {
	labels, annotations := o.GetLabels(), o.GetAnnotations()
	if parent := metav1.GetControllerOfNoCopy(o); parent != nil {
		ref := RefTo(schema.FromAPIVersionAndKind(parent.APIVersion, parent.Kind).GroupKind(), o.GetNamespace(), parent.Name)
		return Owner{Controller, parent.Kind + " " + parent.Name, ref}
	}
	if name := labels["olm.owner"]; name != "" {
		return Owner{Tool: OLM, Source: "the Subscription that installed " + named(labels["olm.owner.namespace"], name)}
	}
	if name := labels["helm.toolkit.fluxcd.io/name"]; name != "" {
		ref := RefTo(HelmRelease, labels["helm.toolkit.fluxcd.io/namespace"], name)
		return Owner{Flux, "the values of " + ref.String(), ref}
	}
	if name := labels["kustomize.toolkit.fluxcd.io/name"]; name != "" {
		ref := RefTo(Kustomization, labels["kustomize.toolkit.fluxcd.io/namespace"], name)
		return Owner{Flux, "the source of " + ref.String(), ref}
	}
	if name := labels["svccontroller.k3s.cattle.io/svcname"]; name != "" {
		ref := Ref{Kind: "Service", Namespace: labels["svccontroller.k3s.cattle.io/svcnamespace"], Name: name}
		return Owner{K3s, ref.String(), ref}
	}
	if app := applicationOf(o); app != "" {
		ref := RefTo(Application, "", app)
		if namespace, name, found := strings.Cut(app, "_"); found { // it is outside Argo CD's own namespace
			ref = RefTo(Application, namespace, name)
		}
		return Owner{ArgoCD, "the source of " + ref.String(), ref}
	}
	switch release, namespace := annotations["meta.helm.sh/release-name"], annotations["meta.helm.sh/release-namespace"]; {
	case hasManager(o, "eks"):
		return Owner{Tool: EKS, Source: "the configuration values of the EKS add-on"}
	case labels["addonmanager.kubernetes.io/mode"] == "Reconcile": // EnsureExists leaves edits alone
		return Owner{Tool: AddonManager, Source: "the add-on's manifest, or the settings of the provider or installer"}
	case annotations["objectset.rio.cattle.io/owner-gvk"] == "k3s.cattle.io/v1, Kind=Addon":
		return Owner{Tool: K3s, Source: "the manifest of AddOn " + annotations["objectset.rio.cattle.io/owner-name"] +
			" (replace a packaged one with your own copy, and add a .skip file for it on every server; --disable would uninstall it)"}
	case strings.HasPrefix(release, "rke2-") && namespace == metav1.NamespaceSystem:
		return Owner{Tool: K3s, Source: "HelmChartConfig " + named(namespace, release)}
	case release != "":
		return Owner{Tool: Helm, Source: "the values of release " + named(namespace, release)}
	case labels["app.kubernetes.io/managed-by"] == "Helm":
		return Owner{Tool: Helm, Source: "the chart's values"}
	case annotations["apf.kubernetes.io/autoupdate-spec"] == "true":
		return Owner{Tool: APIServer, Source: "an object of your own"}
	}
	return Owner{}
}

// applicationOf returns the Argo CD Application that tracks an object, as NAME or NAMESPACE_NAME.
func applicationOf(o metav1.Object) string {
	if id := o.GetAnnotations()["argocd.argoproj.io/tracking-id"]; id != "" {
		return trackedBy(id, o)
	}
	if app := o.GetLabels()["argocd.argoproj.io/instance"]; app != "" {
		return app
	}
	// This label was the default before Argo CD 3.0. Most charts set it too.
	if hasManager(o, "argocd-controller") || hasManager(o, "argocd-application-controller") {
		return o.GetLabels()["app.kubernetes.io/instance"]
	}
	return ""
}

// trackedBy returns the Application in an ID of the form APP:GROUP/KIND:NAMESPACE/NAME, unless the ID was copied from
// another object. Source: isSelfReferencedObj in argoproj/argo-cd, controller/state.go.
func trackedBy(id string, o metav1.Object) string {
	app, rest, _ := strings.Cut(id, ":")
	groupKind, object, _ := strings.Cut(rest, ":")
	_, kind, _ := strings.Cut(groupKind, "/")
	namespace, name, _ := strings.Cut(object, "/")
	if typed, ok := o.(interface{ GetKind() string }); ok && typed.GetKind() != kind {
		return ""
	}
	if name != o.GetName() || (o.GetNamespace() != "" && namespace != o.GetNamespace()) {
		return ""
	}
	return app
}

func hasManager(o metav1.Object, name string) bool {
	return slices.ContainsFunc(o.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool { return e.Manager == name })
}

// NoteLead starts every note about an owner.
const NoteLead = "the object is managed by "

// Note returns what an edit must add about an owner whose settings were not read, or "" if there is none.
func (o Owner) Note() string {
	if o == (Owner{}) {
		return ""
	}
	if o.Tool == K3s && strings.HasPrefix(o.Source, "Service ") { // a Service has none of the workload's fields
		return NoteLead + string(o.Tool) + ", which generates it from " + o.Source + " and reverts direct edits, so a lasting fix must change that Service"
	}
	return NoteLead + string(o.Tool) + ": make the change in " + o.Source + " too, or it is reverted"
}
