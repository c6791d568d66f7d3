// Package setup compares how a cluster is set up with what is known to be good. A difference is advice, until the diagnosis
// finds it on the path of a failure. What cannot be compared is out of scope, and never unknown.
//
// Each part of the setup is compared with:
//
//   - flags, mounts and probes of static pods; the kubelet's configuration: the other replicas, and what kubeadm writes
//     for that version and the cluster's ClusterConfiguration; check: ha-flag-drift.
//   - files that a flag names: the other replicas' CAs and servers; otherwise only the mtime is known; check:
//     ha-flag-drift.
//   - default roles and bindings: those of Kubernetes and kubeadm; check: setup-rbac-defaults.
//   - CoreDNS and kube-proxy: their own references, and kubeadm's settings; check: setup-addon-defaults.
//   - all settings on nodes; admission, flow control, classes and add-ons: the last healthy run; check: ha-flag-drift,
//     setup-changed.
//
// On a node, the comparison covers a static pod's flags, image, resources, mounts, probes, security context, sidecars and
// the names of its environment variables.
package setup

import "github.com/ktriage/ktriage/checks"

// All lists the checks of this package.
var All = []*checks.Check{RBACDefaults, AddonDefaults, Changed, OwnerPaused}
