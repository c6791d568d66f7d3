package owner

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/analysis/operator"
)

// leadOfProvisioner prefers the Lease that is named after the provisioner, because that names its pod.
// Source: sigs.k8s.io/sig-storage-lib-external-provisioner, controller/controller.go;
// github.com/kubernetes-csi/csi-lib-utils, leaderelection/leader_election.go.
func leadOfProvisioner(s *collectors.Snapshot, f checks.Finding) (operator.Lead, bool) {
	sanitize := strings.NewReplacer("/", "-", ".", "-").Replace
	name := sanitize(cmp.Or(f.Values(addon.Provisioner)...))
	held, _ := leases.Leases.One(s)
	if i := slices.IndexFunc(held.Leases, func(l leases.Lease) bool { return sanitize(l.Name) == name }); i >= 0 {
		return leadOfLease(s, held.Leases[i], held.At), true
	}
	return leadOfDeployment(s, f)
}

// leadOfDeployment leads to the Deployment that a finding names. If that has a Lease, it shares the Lease's examination.
func leadOfDeployment(s *collectors.Snapshot, f checks.Finding) (operator.Lead, bool) {
	namespace, name, ok := strings.Cut(cmp.Or(f.Values(addon.Deployment)...), "/")
	if !ok {
		return operator.Lead{}, false
	}
	held, _ := leases.Leases.One(s)
	if i := slices.IndexFunc(held.Leases, func(l leases.Lease) bool { return l.Name == name+"-leader-election" }); i >= 0 {
		return leadOfLease(s, held.Leases[i], held.At), true
	}
	return operator.Lead{Namespace: namespace, Deployment: name}, true
}
