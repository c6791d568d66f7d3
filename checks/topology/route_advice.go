package topology

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/routes"
)

// rules lists those of the fault's node that are in the way.
func (f routeFault) rules() (out []string) {
	for _, b := range f.breaks {
		for _, r := range b.rules[f.node] {
			if !slices.Contains(out, r.String()) {
				out = append(out, r.String())
			}
		}
	}
	return out
}

// quoteRules quotes the first rules that are in the way.
func (f routeFault) quoteRules(v *checks.Verdict) {
	const most = 2
	rules := f.rules()
	for _, rule := range rules[:min(len(rules), most)] {
		v.Quote(checks.Quote{Text: rule, Writer: "iptables"})
	}
	if len(rules) > most {
		v.Note(checks.NoteDetail, "%d firewall rules block these connections", len(rules))
	}
}

func (f routeFault) adviseFirewall(v *checks.Verdict, m routeMap) {
	if !f.adviseAccept(v, m) {
		v.Remedy(checks.Remedy{
			Title: fmt.Sprintf("allow TCP %s %s in the host firewall, security group or network ACL", f.ports(), f.ends()),
			Risk:  checks.Disruptive,
		})
	}
	b := f.breaks[0]
	if server, err := netip.ParseAddrPort(cmp.Or(b.Remote, b.Addr)); err == nil && server.Addr().Zone() == "" && b.From != "" {
		v.Remedy(checks.Remedy{
			Title:   "check that the port is open",
			Command: fmt.Sprintf("timeout 5 bash -c '</dev/tcp/%s/%d' && echo open", server.Addr(), server.Port()),
			Risk:    checks.ReadOnly, Role: checks.Verify, On: b.From,
		})
	}
}

func (f routeFault) adviseMTU(v *checks.Verdict, m routeMap) {
	// The ping goes from the fault's node to any other.
	var peer netip.Addr
	for _, ip := range slices.Backward(slices.Sorted(maps.Keys(m.Names))) {
		if a, err := netip.ParseAddr(ip); err == nil && m.Names[ip] != f.node && a.Zone() == "" {
			peer = a
		}
	}
	for _, b := range f.breaks {
		if a, err := netip.ParseAddr(routes.Host(b.Remote)); err == nil && b.From == f.node && a.Zone() == "" {
			peer = a
		}
	}
	own, headers := m.Nodes[f.node], 28 // of IP and ICMP
	if peer.Is6() {
		headers = 48
	}
	mtu := cmp.Or(own.MTU, 1500)
	ping := checks.Remedy{
		Title:   fmt.Sprintf("send packets of %d bytes; lower the size until they pass to find the path MTU", mtu),
		Command: fmt.Sprintf("ping -c 3 -W 1 -M do -s %d %s", mtu-headers, peer),
		Risk:    checks.ReadOnly, On: f.node,
	}
	f.adviseAccept(v, m) // spares only the control plane's connections
	v.OnlyRemedy(checks.Remedy{
		Title: fmt.Sprintf("make the switch, tunnel or firewall on the path carry %d bytes, or lower the MTU of %s to the path's",
			mtu, cmp.Or(own.Interface, "the interface")),
		Risk: checks.Disruptive,
	})
	if peer.IsValid() {
		v.Remedies = slices.Insert(v.Remedies, 0, ping)
	}
}
