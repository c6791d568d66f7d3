package machine

import (
	"errors"
	"maps"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/ktriage/ktriage/collectors/host"
)

func loopbackDown() bool {
	all, _ := net.Interfaces() // without them, nothing is concluded
	return slices.ContainsFunc(all, func(i net.Interface) bool { return i.Flags&(net.FlagLoopback|net.FlagUp) == net.FlagLoopback })
}

// destinations returns addresses that the node's own processes must reach: the first of the Service range, and the pod's that was
// reserved last. An older reservation may be leaked, and a plugin may black-hole the unused part of its range.
func (s *Source) destinations(n host.Node) (out []host.Destination) {
	primary, _, _ := strings.Cut(n.Flag(host.APIServer, "service-cluster-ip-range", ""), ",")
	if services, err := netip.ParsePrefix(primary); err == nil {
		out = append(out, host.Destination{IP: services.Masked().Addr().Next().String(), Service: true})
	}
	networks := slices.Collect(maps.Keys(s.reserved()))
	if len(networks) != 1 { // another may be Podman's
		return out
	}
	last, _ := readSome(s.at(networks[0]+"/last_reserved_ip.0"), smallFile)
	if ip, err := netip.ParseAddr(string(last)); err == nil {
		if _, err := os.Stat(s.at(networks[0] + "/" + ip.String())); err == nil {
			out = append(out, host.Destination{IP: ip.String()})
		}
	}
	return out
}

// lacksRoute asks the kernel for a route, with the policy rules. Connecting a UDP socket sends no packet.
func lacksRoute(ip string) bool {
	c, err := net.Dial("udp", net.JoinHostPort(ip, "443"))
	if err == nil {
		_ = c.Close() // nothing was written
	}
	return errors.Is(err, syscall.ENETUNREACH) || errors.Is(err, syscall.EHOSTUNREACH)
}
