package exercise

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// routesClusterIPs reports whether this process runs on a registered node, which has a service proxy.
func (t Target) routesClusterIPs(ctx context.Context) bool {
	if !t.IsLocal {
		return false
	}
	_, err := t.NodeObject(ctx)
	return err == nil
}

func (t Target) hasClusterDNS() bool { return len(t.ClusterDNS) > 0 && t.ClusterDomain != "" }

// dns makes the lookup of a new pod, whose resolv.conf the kubelet writes from its two DNS settings.
func (*Session) dns(ctx context.Context, t Target) error {
	if !t.hasClusterDNS() {
		return errors.New("the kubelet lacks clusterDNS or clusterDomain, so new pods cannot resolve Services")
	}
	return t.resolveService(ctx, metav1.NamespaceDefault, "kubernetes", netip.Addr{})
}

// resolveService asks each of the kubelet's DNS servers. If want is valid, it must be among the answers.
func (t Target) resolveService(ctx context.Context, namespace, service string, want netip.Addr) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	name := service + "." + namespace + ".svc." + strings.TrimSuffix(t.ClusterDomain, ".") + "."
	for _, server := range t.ClusterDNS {
		resolver := net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, net.JoinHostPort(server, "53"))
		}}
		answers, err := resolver.LookupHost(ctx, name)
		if lookup, ok := errors.AsType[*net.DNSError](err); ok {
			lookup.Server = server // it names the one of the node's resolv.conf
		}
		if err != nil {
			return err
		}
		if want.IsValid() && !slices.Contains(answers, want.String()) {
			return fmt.Errorf("%s resolves %s to %s, not to %s", server, name, strings.Join(answers, ", "), want)
		}
	}
	return nil
}
