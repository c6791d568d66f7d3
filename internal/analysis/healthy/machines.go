package healthy

import (
	"maps"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// A Machine is a node that ran a part of the control plane.
type Machine struct {
	Name    string
	Address string // the IP address that its API server or etcd advertised; may be empty
}

// plainHostName leaves out a user, a port and anything that ssh could take for an option.
var plainHostName = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9_.-]*$`)

// ControlPlane returns the record's control-plane and etcd nodes, sorted by name. The record may be nil.
func (r *Record) ControlPlane() (out []Machine) {
	if r == nil {
		return nil
	}
	names := map[string]bool{}
	for _, p := range r.Setup.Parts {
		if p.Kind == "Node" && p.Missed.IsZero() && hasControlPlaneRole(p) {
			names[p.Name] = true
		}
	}
	hasLabels := len(names) > 0
	for _, p := range r.Setup.Parts {
		isServer := p.Aspect != "" && (p.Kind == string(condition.APIServer) || p.Kind == string(condition.Etcd))
		mayBeRemoved := hasLabels && !p.Seen.IsZero() // it was carried over from an earlier run
		if isServer && !mayBeRemoved {
			names[p.Name] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		if plainHostName().MatchString(name) && !IsRedacted(name) {
			out = append(out, Machine{name, r.advertised(name)})
		}
	}
	return out
}

func hasControlPlaneRole(node Part) bool {
	labels := map[string]string{}
	for name := range node.Values {
		if label, ok := strings.CutPrefix(name, "label "); ok {
			labels[label] = ""
		}
	}
	_, runsEtcd := labels["node-role.kubernetes.io/etcd"]
	return runsEtcd || cluster.RunsControlPlane(labels)
}

// advertised returns the IP address in the flags of a node's API server or etcd, or "".
func (r *Record) advertised(node string) string {
	for _, p := range r.Setup.Parts {
		if p.Name != node {
			continue
		}
		address := p.Values["--advertise-address"]
		first, _, _ := strings.Cut(p.Values["--initial-advertise-peer-urls"], ",")
		if u, err := url.Parse(first); err == nil && address == "" {
			address = u.Hostname()
		}
		if ip, err := netip.ParseAddr(address); err == nil && ip.IsGlobalUnicast() && !IsRedacted(address) {
			return address
		}
	}
	return ""
}
