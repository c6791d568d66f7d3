package entity

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
)

// A Node is a machine that runs a part of the control plane, or that was seen from within.
type Node struct {
	Name string
	// Aliases are what else a message may call it: its addresses, its etcd member, its pods.
	Aliases []string
}

// A Host is a node as seen from within.
type Host struct {
	host.Node
	View *collectors.Snapshot
}

// Nodes lists each node once.
type Nodes []Node

func (ns *Nodes) add(name string, aliases ...string) {
	if name == "" {
		return
	}
	i := slices.IndexFunc(*ns, func(n Node) bool { return n.Name == name })
	if i < 0 {
		i, *ns = len(*ns), append(*ns, Node{Name: name})
	}
	for _, a := range aliases {
		if ip, _ := netip.ParseAddr(a); a != "" && a != name && !ip.IsLoopback() && !slices.Contains((*ns)[i].Aliases, a) {
			(*ns)[i].Aliases = append((*ns)[i].Aliases, a)
		}
	}
}

// NameOf returns the node that has a name or an alias, or "" if none or several have it.
func (ns Nodes) NameOf(name string) (found string) {
	owners := 0
	for _, n := range ns {
		if n.Name == name {
			return name
		}
		if slices.Contains(n.Aliases, name) {
			found, owners = n.Name, owners+1
		}
	}
	if owners > 1 {
		return ""
	}
	return found
}

// MayBeOne reports whether two different names can be of one node. The facts decide if they have both. Otherwise
// names that differ only in a final number are taken for two nodes.
func (ns Nodes) MayBeOne(a, b string) bool {
	if x, y := ns.NameOf(a), ns.NameOf(b); x != "" && y != "" {
		return x == y
	}
	const digits = "0123456789"
	return strings.TrimRight(a, digits) != strings.TrimRight(b, digits)
}
