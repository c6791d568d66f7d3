package machine

import (
	"cmp"
	"errors"
	"io/fs"
	"net/netip"
	"os"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/host"
)

// upstreamFiles are where systemd-resolved, NetworkManager and resolvconf list the servers behind a local resolver.
var upstreamFiles = []string{
	"/run/systemd/resolve/resolv.conf", "/run/NetworkManager/no-stub-resolv.conf", "/run/dnsmasq/resolv.conf", "/etc/resolv.conf",
}

// resolver reads the kubelet's resolv.conf. It returns nil if it cannot tell which file that is, or read it.
func (s *Source) resolver(n host.Node) *host.Resolver {
	file := n.Flag(host.Kubelet, "resolv-conf", "")
	isConfigurable := file == "" && n.Flag(host.Kubelet, "config-dir", "") == ""
	if isConfigurable {
		config, err := readSome(s.at(n.Flag(host.Kubelet, "config", "/var/lib/kubelet/config.yaml")), smallFile)
		if err != nil {
			return nil
		}
		file = cmp.Or(host.Setting(config, "resolvConf"), "/etc/resolv.conf")
	}
	servers := s.nameServers(file)
	_, err := os.Stat(s.at(file))
	out := &host.Resolver{Path: file, Configurable: isConfigurable, Missing: errors.Is(err, fs.ErrNotExist)}
	switch local := slices.IndexFunc(servers, netip.Addr.IsLoopback); {
	case out.Missing:
	case len(servers) == 0:
		return nil
	case local < 0:
		return out
	default:
		out.Loopback = servers[local].String()
	}
	for _, other := range upstreamFiles {
		if servers := s.nameServers(other); len(servers) > 0 && !slices.ContainsFunc(servers, netip.Addr.IsLoopback) {
			out.Upstream = other
			break
		}
	}
	return out
}

func (s *Source) nameServers(file string) (servers []netip.Addr) {
	b, _ := readSome(s.at(file), smallFile) // an unreadable file lists none
	for line := range strings.Lines(string(b)) {
		if words := strings.Fields(line); len(words) > 1 && words[0] == "nameserver" {
			if ip, err := netip.ParseAddr(words[1]); err == nil {
				servers = append(servers, ip)
			}
		}
	}
	return servers
}
