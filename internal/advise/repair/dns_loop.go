package repair

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
)

// ForwardingLoop returns the repairs for a CoreDNS that forwards to itself because its node's resolv.conf has a loopback address.
// It returns nil for any other finding, and if none of the views has seen such a file.
func ForwardingLoop(f checks.Finding, views []*collectors.Snapshot) []checks.Remedy {
	if !Quotes(f, "dns-loop") {
		return nil
	}
	looping := map[string]host.Resolver{}
	for _, view := range views {
		node, _ := host.Nodes.One(view)
		network, _ := host.Connections.One(view)
		if r := network.Resolver; r != nil && r.Loopback != "" && plain(node.Name, r.Path) {
			looping[node.Name] = *r
		}
	}
	if len(looping) == 0 {
		return nil
	}
	return endLoop(f, looping)
}

// ownResolvConf is the file that the operator creates if the node has none with upstream servers.
const ownResolvConf = "/etc/kubernetes/resolv.conf"

// endLoop takes the resolvers that have a loopback address, by node.
func endLoop(f checks.Finding, looping map[string]host.Resolver) []checks.Remedy {
	nodes := slices.Sorted(maps.Keys(looping))
	r, on := looping[nodes[0]], strings.Join(nodes, ",")
	areAlike := !slices.ContainsFunc(nodes, func(node string) bool { return looping[node] != r })
	why := fmt.Sprintf("%s on %s has the loopback address %s, which in a pod is the pod itself", r.Path, nodes[0], r.Loopback)
	restart, restartCommand := restartCoreDNS(f)
	useFile := func(file, title string) checks.Remedy {
		unread := slices.DeleteFunc(slices.Clone(f.Values(condition.Node)), func(node string) bool { return slices.Contains(nodes, node) })
		if len(unread) > 0 {
			title += "; CoreDNS also exits on " + checks.List(unread, 3) + ", which may need the same change"
		}
		return setResolvConf(on, file, title)
	}
	if areAlike && r.Configurable && plain(r.Upstream) {
		return []checks.Remedy{useFile(r.Upstream, "set the kubelet's resolvConf to "+r.Upstream+", which lists the upstream servers; "+why), restart}
	}
	choices := []checks.Remedy{{
		Title: "make CoreDNS forward to a DNS server of your network, and restart it; " + why,
		If:    "you want to change only CoreDNS",
		Command: `kubectl -n kube-system get configmap coredns -o yaml | sed 's#forward \. /etc/resolv\.conf#forward . {dns-server}#' | ` +
			"kubectl replace -f - && " + restartCommand,
		Risk: checks.Disruptive, Cost: effect.Cost{Undo: "set the Corefile's forward line back to /etc/resolv.conf"},
	}}
	if !areAlike || !r.Configurable {
		return choices
	}
	create := checks.Remedy{
		Title: "write a resolv.conf for pods that names a DNS server of your network", If: "other pods also use the node's DNS settings",
		Command: "echo 'nameserver {dns-server}' > " + ownResolvConf, On: on, Risk: checks.Disruptive, Cost: effect.Harmless,
	}
	use := useFile(ownResolvConf, "set the kubelet's resolvConf to "+ownResolvConf)
	use.Then = true
	return append(choices, create, use, restart)
}

// restartCoreDNS returns the step that restarts the workload of a finding, and the same as a command of kubectl.
// Without a workload, it restarts the Deployment with the usual label.
func restartCoreDNS(f checks.Finding) (restart checks.Remedy, command string) {
	const rollout = "kubectl -n kube-system rollout restart "
	restart = checks.Remedy{Title: "restart CoreDNS", Then: true, Risk: checks.Disruptive, Cost: effect.Harmless}
	for _, owner := range f.Values(condition.Owner) {
		if kind, name, ok := strings.Cut(owner, " kube-system/"); ok && plain(kind, name) {
			resource := strings.ToLower(kind)
			restart.Action = &edit.Rollout{Resource: resource, Namespace: "kube-system", Name: name}
			return restart, rollout + resource + "/" + name
		}
	}
	restart.Command = rollout + "deployment -l k8s-app=kube-dns"
	return restart, restart.Command
}
