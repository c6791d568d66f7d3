package advise

import (
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

// offerInstalledNetwork replaces the repair of a node's CNI configuration if the cluster still has that plugin. The file is
// then no leftover, and with the next one, new pods would reach no other node and obey no NetworkPolicy.
func (r Run) offerInstalledNetwork(f checks.Finding) []offer {
	if len(f.Values(addon.NetworkAgent)) == 0 {
		return nil
	}
	return repairInstalledNetwork(f, r.daemonSets()) // without them, the step's own condition warns
}

// daemonSets returns those of the first view that could list them.
func (r Run) daemonSets() (none addon.Directory) {
	for _, view := range r.snapshots() {
		if all, gap := addon.DaemonSets.One(view); gap == nil {
			return all
		}
	}
	return none
}

func repairInstalledNetwork(f checks.Finding, daemonSets addon.Directory) []offer {
	agent := daemonSets.Containing(f.Values(addon.NetworkAgent))
	namespace, name, _ := strings.Cut(agent, "/")
	if !command.Usable(namespace) || !command.Usable(name) {
		return nil
	}
	return installedNetwork.offers([]checks.Remedy{
		{
			Title:   "see why DaemonSet " + agent + " has no working pod on that node",
			Command: "kubectl -n " + command.Quote(namespace) + " describe daemonset " + command.Quote(name),
			Risk:    checks.ReadOnly,
		},
		{
			Title: "get the pod of DaemonSet " + agent + " running on that node, or restart it; it installs the plugin and writes {file}",
			Risk:  checks.Disruptive,
		},
	})
}

// tokenWriters are the DaemonSets that write a network plugin's token to each node, with the class of the plugin's
// error for an expired one.
var tokenWriters = []struct {
	names []string
	class string
}{
	{names: []string{"calico-node", "canal"}, class: "calico-token"},
	{names: []string{"multus", "multus-ds"}, class: "multus-token"},
}

// offerNewNetworkToken repairs a network plugin's expired token. Its DaemonSet writes a new one when it starts.
func (r Run) offerNewNetworkToken(f checks.Finding) []offer {
	if !f.Status.Bad() || len(f.Quotes) == 0 {
		return nil
	}
	return renewNetworkToken(f, r.daemonSets())
}

func renewNetworkToken(f checks.Finding, daemonSets addon.Directory) []offer {
	for _, writer := range tokenWriters {
		namespace, name, isInstalled := strings.Cut(daemonSets.Named(writer.names), "/")
		if !isInstalled || !repair.Quotes(f, writer.class) {
			continue
		}
		return networkToken.offers([]checks.Remedy{{
			Title:  "restart DaemonSet " + namespace + "/" + name + ", which writes a new token for the network plugin",
			Action: &edit.Rollout{Resource: "daemonset", Namespace: namespace, Name: name},
			Risk:   checks.Disruptive,
			Cost:   effect.Cost{Restarts: "the network agent of each node in turn", Undo: effect.Needless},
		}})
	}
	return nil
}
