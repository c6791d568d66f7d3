package host

import (
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/graph"
)

//go:embed address_missing.md
var addressMissingDoc string

// AddressMissing checks that the node has the IP addresses that its components are configured with.
var AddressMissing = &checks.Check{
	ID:        "host-address-missing",
	Component: collectors.Host,
	Title:     "the node has the IP addresses that its components are configured with",
	Doc:       addressMissingDoc,
	Observes:  condition.AddressMissing,
	Needs:     []collectors.Any{host.Nodes, host.Advertised, host.Connections},
	Remedies: []checks.Remedy{
		{
			Title:   "show the node's addresses",
			Command: `ip -brief address`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{
			Title:   "list the files that use the missing address",
			Command: `grep -rlFw {address} {etc manifests} {etc *.conf}`,
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{
			Title:   "read how to move the node to a new address",
			Command: `ktriage explain host-address-missing`,
			Risk:    checks.ReadOnly,
		},
		{Title: "give the node its old address back, or update the manifests, kubeconfigs and certificates", Risk: checks.Disruptive},
	},
	Run: addressMissing,
}

// reclaimAddress takes the interface from a failed ARP lookup, so it fails if another machine has the address, or if
// the address is not on a local network. ARP does not show a lease that is held by a machine that is off, or given out later.
var reclaimAddress = checks.Remedy{
	Title: "add {address} back to the node until the next boot; the command fails if another machine uses that address",
	Command: `ping -c 2 -W 1 {address}; ` +
		`ip address add {address}/32 dev "$(ip neigh show {address} | awk '/FAILED|INCOMPLETE/ {print $3}')"`,
	Risk: checks.Disruptive,
	If:   "no DHCP server can lease {address} to another machine", Where: effect.Node, Cost: effect.Cost{Confined: true},
}

// The steps for a node that has moved to another network.
var (
	keepOnLoopback = checks.Remedy{
		Title:   "add {address} to the loopback interface until the next boot; other machines have no route to it",
		Command: "ip address add {address}/32 dev lo",
		Risk:    checks.Disruptive,
		If:      "this is the cluster's only node, and {address} is not that of an interface or VPN that is down",
		Where:   effect.Node, Cost: effect.Cost{Confined: true, Undo: "delete the address with ip address del"},
	}
	moveNode = checks.Remedy{
		Title: "move the cluster to the new address with the commands that ktriage explain host-address-missing prints",
		Risk:  checks.Disruptive, Then: true,
	}
)

var raiseLoopback = checks.Remedy{
	Title: "bring the loopback interface up", Command: "ip link set lo up", Risk: checks.Disruptive, Where: effect.Node, Cost: effect.Harmless,
}

// An addressUse lists what is configured with one IP address.
type addressUse struct{ roles, flags, labels []string }

func addressMissing(p *checks.Pass) {
	n, ok := inNodeNetwork(p)
	if !ok {
		return
	}
	if network, _ := checks.One(p, host.Connections); network.LoopbackDown { // without that fact, the other addresses are still checked
		p.Critical(self(p), "the loopback interface is down").WithEffect("no process can connect to an address of its own node").
			OnlyRemedy(raiseLoopback)
		return
	}
	missing := map[string]addressUse{}
	foreign := func(ip string) bool { return net.ParseIP(ip) != nil && !n.IsLocal(ip) }
	add := func(ip string, r host.Role, flag string) {
		u := missing[ip]
		missing[ip] = addressUse{append(u.roles, string(r)), append(u.flags, flag), append(u.labels, fmt.Sprintf("%s --%s", r, flag))}
	}
	for _, r := range host.Components {
		for _, l := range graph.Listens(&n, r) {
			if foreign(l.Host) {
				add(l.Host, r, l.Flag)
			}
		}
	}
	status := checks.Critical
	if len(missing) == 0 {
		status = checks.Warning // NAT without hairpinning looks the same
	}
	probe, _ := checks.One(p, host.Advertised)
	serving := slices.ContainsFunc(n.Listeners, func(l host.Listener) bool { return slices.Contains(graph.Ports(&n, host.APIServer), l.Port) })
	if ip := n.Flag(host.APIServer, "advertise-address", ""); foreign(ip) {
		if _, bound := missing[ip]; bound || serving && probe.Failed != "" {
			add(ip, host.APIServer, "advertise-address")
		}
	}
	if len(missing) == 0 {
		p.OK(self(p), "every listen address is assigned to an interface")
	}
	own := slices.DeleteFunc(slices.Clone(n.Addresses), func(a string) bool { return !net.ParseIP(a).IsGlobalUnicast() })
	own = slices.Compact(own)
	for _, ip := range slices.Sorted(maps.Keys(missing)) {
		u := missing[ip]
		v := p.Judge(self(p), status, "IP address %s is not on any interface (the node has %s)", ip, cmp.Or(checks.List(own, 3), "only loopback")).
			Note(checks.NoteReason, "the address is used by %s", checks.List(u.labels, 3)).With(condition.FlagName, u.flags...).
			Saw(host.Nodes, "addresses", checks.List(own, 8), "", "").
			With(condition.Role, u.roles...).With(condition.Address, ip)
		// An address that only one component has may be a typo, or that of a machine which is down.
		if status == checks.Critical && net.ParseIP(ip).To4() != nil && len(slices.Compact(slices.Sorted(slices.Values(u.roles)))) > 1 {
			if hasMovedAway(n, ip) {
				v.Remedy(keepOnLoopback, moveNode)
			} else {
				v.Remedy(reclaimAddress)
			}
		}
	}
}

// hasMovedAway reports whether a node is on a network now, and on none that has an address. It is false for a node with known
// etcd peers. The first node of a cluster does not name its peers, so the steps also ask whether the node is alone.
func hasMovedAway(n host.Node, ip string) bool {
	contains := func(subnet string) bool {
		_, network, err := net.ParseCIDR(subnet)
		return err != nil || network.Contains(net.ParseIP(ip))
	}
	isOnNetwork := n.Uplink != "" && !strings.HasSuffix(n.Uplink, "/32")
	hasPeers := strings.Contains(n.Flag(host.Etcd, "initial-cluster", ""), ",")
	return isOnNetwork && !hasPeers && !slices.ContainsFunc(n.Subnets, contains)
}
