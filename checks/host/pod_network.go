package host

import (
	_ "embed"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/setup"
)

//go:embed pod_network.md
var podNetworkDoc string

// PodNetwork checks what pods need of their node in order to get an address and to be reached.
var PodNetwork = &checks.Check{
	ID:        "host-pod-network",
	Component: collectors.Host,
	Title:     "the node forwards its pods' traffic, and reserves no addresses for pods that are gone",
	Doc:       podNetworkDoc,
	Observes:  condition.ForwardingOff,
	Needs:     []collectors.Any{host.Nodes, host.Connections},
	Remedies: []checks.Remedy{
		{Title: "list the node's interfaces", Command: "ip -brief link", Risk: checks.ReadOnly, Where: effect.Node},
	},
	Run: podNetwork,
}

// leakWarn is a quarter of the default range of a node, a /24 (project default).
const leakWarn = 64

type sysctlHarm struct{ cause, effect string }

// withoutSysctl says what fails while a sysctl is 0.
var withoutSysctl = map[string]sysctlHarm{
	host.ForwardIPv4:   {"IP forwarding is off", "the node's pods reach nothing beyond the node and cannot be reached"},
	host.ForwardIPv6:   {"IPv6 forwarding is off", "the node's pods reach nothing beyond the node and cannot be reached"},
	host.BridgeFilters: {"bridged traffic bypasses iptables", "the node's pods get no replies from Service endpoints on the same node"},
}

func podNetwork(p *checks.Pass) {
	if _, ok := anyNode(p); !ok {
		return
	}
	network, gap := checks.One(p, host.Connections)
	switch {
	case gap != nil && gap.Reason != collectors.NotAsked:
		p.Unknown(self(p), gap)
		return
	case network.Pods == nil:
		p.Nothing(self(p), "the node's pod network was not collected")
		return
	}
	pods, fine := *network.Pods, true
	if pods.Unusable != nil {
		suspectCNI(p, pods.Unusable)
	}
	for _, s := range pods.Off {
		if harm, known := withoutSysctl[s.Name]; known && pods.Veths > 0 {
			fine = false
			turnedOff(p, s, harm)
		}
	}
	if pods.Dropped != nil {
		fine = false
		droppedByPolicy(p, *pods.Dropped)
	}
	if pods.Unrouted {
		fine = false
		p.Warn(placeNamed(p, "routes"), "the routes to the node's pods are missing, as the routing table leads to none of %s", checks.Count(pods.Veths, "pod interface")).
			About(onNode(p, condition.RefHost, "")).Flag(condition.Failure).OnlyRemedy(listRoutes, restoreRoutes)
	}
	for _, d := range pods.NoRouteTo {
		if fine = false; d.Service {
			p.Warn(placeNamed(p, "service-route"), "there is no route to the Service range, because the default route is missing, or a routing rule rejects %s", d.IP).
				WithEffect("processes in the host network cannot connect to a cluster IP, since the kernel looks for a route before kube-proxy's rules apply").
				About(onNode(p, condition.RefHost, "")).Flag(condition.Failure).OnlyRemedy(listRules, restoreDefaultRoute)
		} else if !pods.Unrouted {
			p.Warn(placeNamed(p, "routes"), "the node has no route to its own pods, because a route is missing, or a routing rule rejects %s", d.IP).
				About(onNode(p, condition.RefHost, "")).Flag(condition.Failure).OnlyRemedy(listRules, correctRules)
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(pods.Reserved)) {
		// A pod has one address of each family.
		if n := pods.Reserved[dir]; n-2*pods.Veths >= leakWarn {
			fine = false
			p.Warn(placeNamed(p, "ipam"), "pod addresses have leaked, as %s holds %s but the node has %s",
				dir, checks.Count(n, "reservation"), checks.Count(pods.Veths, "pod interface")).
				SawAmount(host.Connections, "reservations without a pod", checks.CountOf(n-pods.Veths), checks.CountOf(leakWarn), "a quarter of a /24").
				About(onNode(p, condition.RefHost, "")).Observes(condition.PodIPsLeaked).With(condition.File, dir).OnlyRemedy(releaseAddresses(dir))
		}
	}
	switch {
	case fine && pods.Veths == 0:
		p.Nothing(self(p), "no pod has a veth interface on the node")
	case fine:
		p.OK(self(p), "forwards the traffic of %s", checks.Count(pods.Veths, "pod interface"))
	}
}

// suspectCNI gives advice, since the runtime may read another directory. An error about CNI makes it the cause, however old the file is.
func suspectCNI(p *checks.Pass, f *host.CNIConfig) {
	s := setup.Suspect{Setting: f.Path, Serves: []condition.Kind{condition.StartPodsFails}, Words: [][]string{{"CNI"}, {"cni"}, {"failed to setup network for sandbox"}}}
	v := p.Info(placeNamed(p, "cni"), "the CNI configuration %s %s", f.Path, f.Flaw).About(onNode(p, condition.RefHost, "")).
		Note(checks.NoteTime, "the file was modified %s ago", checks.Span(max(p.Now().Sub(f.Modified), time.Second)))
	s.Mark(v).On(condition.Runtime, nodeName(p)).With(condition.File, f.Path).With(addon.NetworkAgent, strings.Fields(f.Agents)...)
	remove := checks.Remedy{
		Title: "move {file} aside, so that the runtime loads the next file", Unless: "the cluster is meant to use the network plugin of that file",
		Command: "mv -n {file} {file}.disabled", Risk: checks.Disruptive, Where: effect.Node, Effect: effect.StartPods,
		Equivalent: &edit.File{Kind: edit.CNI, Changes: []edit.Change{{Op: edit.RemoveLeftover, Name: f.Path}}},
		Cost:       effect.Cost{Undo: "rename the file back", GivesUp: "that plugin's NetworkPolicies for the pods that start afterwards"},
	}
	switch {
	case f.Hides != "":
		v.Flag(setup.Shadows).WithEffect("the runtime ignores %s, because it loads only the first file", f.Hides).OnlyRemedy(remove)
		return
	case f.Renamed != "" && !needsQuotes(f.Renamed):
		original := strings.TrimSuffix(f.Renamed, path.Ext(f.Renamed))
		remove.Title = "move {file} aside, and bring back " + original
		remove.Command = "cp -pn " + f.Renamed + " " + original + " && " + remove.Command
		v.Flag(setup.Shadows).WithEffect("the runtime ignores %s, which that plugin has renamed", f.Renamed).OnlyRemedy(remove)
		return
	}
	v.OnlyRemedy(listDirectory, checks.Remedy{
		Title: "restore {file}; most network plugins write that file when their pod on this node starts; if the file is a leftover, move it out of its directory instead",
		Risk:  checks.Disruptive, Where: effect.Node,
	})
}

var (
	listRoutes    = checks.Remedy{Title: "list the routes", Command: "ip route show table all", Risk: checks.ReadOnly, Where: effect.Node}
	restoreRoutes = checks.Remedy{
		Title: "restart the network plugin's pod on this node; if the routes do not return, have the node's other pods recreated by their controllers",
		Risk:  checks.Disruptive,
	}
	listRules           = checks.Remedy{Title: "list the routing rules and routes", Command: "ip rule; ip route show table all", Risk: checks.ReadOnly, Where: effect.Node}
	restoreDefaultRoute = checks.Remedy{
		Title: "restore the default route, or add a route to the Service range; remove any rule that makes that range unreachable", Risk: checks.Disruptive, Where: effect.Node,
	}
	correctRules = checks.Remedy{
		Title: "remove the rule or route that makes the pod network unreachable, or restart the network plugin's pod on this node",
		Risk:  checks.Disruptive, Where: effect.Node,
	}
)

func releaseAddresses(dir string) checks.Remedy {
	return checks.Remedy{
		Title:  "free the leaked addresses, by deleting the files in {file} whose sandbox no longer exists",
		Action: &edit.File{Kind: edit.CNI, Changes: []edit.Change{{Op: edit.ReleaseLeaked, Name: dir}}},
		Risk:   checks.Disruptive, Where: effect.Node, Cost: effect.Harmless,
	}
}

// unlessSysctl says when turning a sysctl on cuts off traffic that passes now.
var unlessSysctl = map[string]string{
	// A router ignores advertisements (Linux, Documentation/networking/ip-sysctl.rst).
	host.ForwardIPv6:   "the node's default route comes from router advertisements (set accept_ra=2 on its interface first)",
	host.BridgeFilters: "the FORWARD chain of iptables would drop traffic on the node's bridges",
}

func turnedOff(p *checks.Pass, s host.Sysctl, harm sysctlHarm) {
	why, fix := s.Name+" is 0", checks.Remedy{
		Title: "set " + s.Name + " to 1 until the next boot", Command: "sysctl -w " + s.Name + "=1", Risk: checks.Safe, Where: effect.Node,
		Cost: effect.Cost{Confined: true, Undo: "set the sysctl to 0"},
	}
	if s.File != "" {
		why, fix.Title = why+", set by "+s.File, fix.Title+"; also correct {file}, which the command does not change"
	}
	if s.Module != "" {
		why, fix.Title = "the br_netfilter module is not loaded", "load br_netfilter until the next boot; list the module in /etc/modules-load.d to load it at every boot"
		fix.Command, fix.Cost.Undo = "modprobe br_netfilter && "+fix.Command, "set the sysctl to 0"
	}
	if unless := unlessSysctl[s.Name]; unless != "" {
		fix.Unless, fix.Risk = unless, checks.Disruptive
	}
	p.Warn(placeNamed(p, s.Name), "%s (%s)", harm.cause, why).WithEffect("%s", harm.effect).About(onNode(p, condition.RefHost, "")).
		Flag(condition.Failure).With(condition.File, s.File).OnlyRemedy(fix)
}
