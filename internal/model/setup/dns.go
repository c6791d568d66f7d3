package setup

import (
	"net/netip"
	"slices"
	"strings"
)

// DNS is what a run has seen of cluster DNS. It is the zero value unless a name has resolved.
type DNS struct {
	Domain    string   // in which the Service kubernetes resolved
	Addresses []string // of every Service with port 53
	Services  string   // the Service CIDRs, separated by commas; may be empty
}

// Unresolved says what is wrong with a DNS setting that a kubelet gives its pods, or returns "". own has its node's addresses.
func (d DNS) Unresolved(setting, value string, own []string) string {
	if d.Domain == "" || len(d.Addresses) == 0 {
		return ""
	}
	servers := strings.Fields(strings.Trim(value, "[]"))
	switch {
	case setting == "clusterDomain" && strings.TrimSuffix(value, ".") != d.Domain:
		return "new pods do not search " + d.Domain + ", where Services resolve"
	case setting != "clusterDNS":
	case len(servers) == 0:
		return "new pods get the node's resolver, which does not know Services"
	case !slices.Contains(d.Addresses, servers[0]) && !slices.Contains(own, servers[0]) && d.isService(servers[0]):
		return "new pods query an address that no DNS Service has"
	}
	return ""
}

func (d DNS) isService(address string) bool {
	ip, _ := netip.ParseAddr(address) // no prefix contains an invalid one
	return slices.ContainsFunc(strings.Split(d.Services, ","), func(cidr string) bool {
		prefix, err := netip.ParsePrefix(cidr)
		return err == nil && prefix.Contains(ip)
	})
}
