// Package addon knows where a cluster's add-ons run.
package addon

import (
	"slices"
	"strings"
)

var vital = []string{
	"kube-system", "kube-node-lease", "kube-flannel", "calico-system", "cilium",
	"openshift-dns", "openshift-etcd", "openshift-apiserver", "openshift-multus", "openshift-ovn-kubernetes", "openshift-sdn",
}

// Vital reports whether a namespace holds add-ons, such as DNS and the CNI plugin, that every other one depends on.
func Vital(namespace string) bool {
	return strings.HasPrefix(namespace, "openshift-kube-") || slices.Contains(vital, namespace)
}

// System reports whether a namespace holds parts of the cluster itself, and no applications.
func System(namespace string) bool {
	return Vital(namespace) || strings.HasPrefix(namespace, "openshift-")
}
