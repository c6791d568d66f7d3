package addon

import (
	"slices"
	"strings"
)

// domainLabels returns the DNS labels of a finalizer or a scheduling gate, such as db, example and com for db.example.com/cleanup.
func domainLabels(name string) []string {
	host, _, _ := strings.Cut(name, "/")
	return strings.Split(host, ".")
}

// IsLeaseOf reports whether a Lease is named after the domain of a finalizer or a scheduling gate. For example, Kubebuilder
// gives the operator with the finalizer db.example.com/cleanup a Lease such as 80807133.example.com.
func IsLeaseOf(lease, name string) bool {
	labels := domainLabels(name)
	if len(labels) < 2 {
		return false
	}
	own := labels[len(labels)-2:]
	if own[0] == "x-k8s" && len(labels) > 2 { // each project of Kubernetes has a subdomain
		own = labels[len(labels)-3:]
	}
	if slices.Contains([]string{"kubernetes", "k8s", "x-k8s"}, own[0]) {
		return false
	}
	return strings.HasSuffix("."+lease, "."+strings.Join(own, ".")) || strings.HasPrefix(lease+"-", own[0]+"-")
}

// commonLabels occur in the finalizers of unrelated products.
var commonLabels = strings.Fields(`api app apps cloud cluster controller core finalizer finalizers k8s kube kubernetes manager
	operator resource resources service services storage system x-k8s`)

// isControllerOf reports whether a pod is named like a controller, and it or its namespace has a label of a finalizer's domain.
// For example, argocd/argocd-application-controller-0 matches resources-finalizer.argocd.argoproj.io.
func isControllerOf(pod, finalizer string) bool {
	labels := domainLabels(finalizer)
	if last := len(labels) - 1; last > 0 && labels[last] != "aws" { // no other top-level domain names a product
		labels = labels[:last]
	}
	words := "-" + strings.ReplaceAll(pod, "/", "-") + "-"
	_, name, _ := strings.Cut(pod, "/")
	return isNamedLikeController(name) && slices.ContainsFunc(labels, func(label string) bool {
		product := strings.TrimSuffix(label, "cd") // fluxcd.io runs in flux-system
		return !slices.Contains(commonLabels, label) && (strings.Contains(words, "-"+label+"-") || strings.Contains(words, "-"+product+"-"))
	})
}

// Running is what shows that controllers are alive. Each entry is NAMESPACE/NAME.
type Running struct {
	// Leases are held, and have not expired.
	Leases []string
	// Pods are ready.
	Pods []string
}

// SignOfLife returns a clause that says why the controller of a finalizer seems to be alive, or "".
// Kubernetes does not record who owns a finalizer. A name that matches is enough, because a removal cannot be undone.
func (r Running) SignOfLife(finalizer string) string {
	for _, id := range r.Leases {
		if _, name, _ := strings.Cut(id, "/"); IsLeaseOf(name, finalizer) {
			return "Lease " + id + " is being renewed"
		}
	}
	for _, id := range r.Pods {
		if isControllerOf(id, finalizer) {
			return "pod " + id + " is ready"
		}
	}
	return ""
}
