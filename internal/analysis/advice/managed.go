package advice

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// What only the provider has on a managed cluster.
var (
	providerComponents = []collectors.Component{collectors.APIServer, collectors.Etcd, collectors.Scheduler, collectors.Controllers}
	providerPrograms   = []cluster.Role{cluster.RoleAPIServer, cluster.RoleEtcd, cluster.RoleScheduler, cluster.RoleControllers}
	providerPlaces     = []effect.Place{effect.ControlPlaneNode, effect.EachControlPlaneNode, effect.EachEtcdNode}
	providerEffects    = []effect.Kind{
		effect.Restore, effect.BootstrapEtcd, effect.RemoveMember, effect.RebuildMember, effect.ChangeMembership, effect.RestartMember,
		effect.MaintainStore, effect.RegenerateManifest,
	}
	// providerTools covers the commands that are written out, such as those of a user's rule.
	providerTools = lazyregexp.New(`(^|[ (])(etcdctl|etcdutl|kubeadm) |/etc/kubernetes/manifests`)
)

// isCustomer reports whether the operator lacks access to the control plane. One whose run reached etcd has the provider's access.
func isCustomer(at command.Place) bool { return at.Kind.Managed() && !at.EtcdReached }

// editsProviderManifest reports whether a remedy edits a static pod manifest of a managed control plane.
func editsProviderManifest(at command.Place, r checks.Remedy) bool {
	file, ok := r.Action.(*edit.File)
	return ok && file.Kind == edit.Manifest && isCustomer(at)
}

// needsProvider reports whether only the provider of a managed cluster could take any other step.
func needsProvider(at command.Place, r checks.Remedy, line command.Line, place Place) bool {
	if !isCustomer(at) {
		return false
	}
	if _, ok := r.Action.(*edit.File); ok {
		return onProviderNode(at, place) // a worker's kubelet configuration is the customer's
	}
	changesControlPlane := func(k effect.Kind) bool {
		// The remedy for a rejected setting declares EditManifest even if the setting is a kubelet's.
		return slices.Contains(providerEffects, k) || (k == effect.EditManifest && aboutControlPlane(at))
	}
	return changesControlPlane(r.Effect) || changesControlPlane(line.Effect) || onProviderNode(at, place) || providerTools().MatchString(line.Text)
}

// onProviderNode reports whether a place is a machine of the control plane. A node that has a name is a worker, because a managed
// cluster lists no others.
func onProviderNode(at command.Place, place Place) bool {
	unnamed := place.OnNode() && len(place.Nodes) == 0
	return slices.Contains(providerPlaces, place.Kind) || (unnamed && aboutControlPlane(at))
}

// aboutControlPlane reports whether the finding is about a program that the provider runs.
func aboutControlPlane(at command.Place) bool {
	if program := at.Value("component"); program != "" {
		return slices.Contains(providerPrograms, cluster.Role(program))
	}
	return slices.Contains(providerComponents, at.Target.Component)
}
