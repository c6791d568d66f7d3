package kube

import (
	"cmp"
	"net"
	"net/url"
)

// ServerAddress returns the host and port of a kubeconfig's server, or "" if the URL has no host.
func ServerAddress(server string) string {
	u, err := url.Parse(server)
	if err != nil || u.Hostname() == "" {
		return ""
	}
	return net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "443"))
}
