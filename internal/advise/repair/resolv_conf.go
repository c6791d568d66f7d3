package repair

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
)

// MissingResolvConf returns the repair for a kubelet whose resolvConf does not exist, if its node has another such file that lists
// remote servers. on is the node of the finding. It returns nil for any other finding.
func MissingResolvConf(f checks.Finding, on string, views []*collectors.Snapshot) []checks.Remedy {
	for _, view := range views {
		node, _ := host.Nodes.One(view)
		network, _ := host.Connections.One(view)
		if r := network.Resolver; r != nil && node.Name == on && slices.Contains(f.Values(condition.MissingFile), r.Path) {
			return replaceResolvConf(node.Name, *r)
		}
	}
	return nil
}

func replaceResolvConf(node string, r host.Resolver) []checks.Remedy {
	if !r.Missing || !r.Configurable || !plain(node, r.Path, r.Upstream) {
		return nil
	}
	remedy := setResolvConf(node, r.Upstream, "set the kubelet's resolvConf to "+r.Upstream+", which exists and lists remote DNS servers")
	remedy.Unless = "the service that writes " + r.Path + " is only stopped, and you can start it"
	return []checks.Remedy{remedy}
}

func setResolvConf(nodes, file, title string) checks.Remedy {
	return checks.Remedy{
		Title: title, On: nodes, Risk: checks.Disruptive, Effect: effect.StartPods, Cost: effect.Cost{Undo: effect.Journal},
		Action: &edit.File{Kind: edit.KubeletConfig, Changes: []edit.Change{{Op: edit.Set, Name: "resolvConf", Value: file}}},
	}
}
