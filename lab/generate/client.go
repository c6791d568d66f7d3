package generate

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// config reads a kubeconfig of the node.
func (n Node) config(name string) (*rest.Config, error) {
	c, err := clientcmd.RESTConfigFromKubeConfig([]byte(n.Files[name].Content))
	if err != nil {
		return nil, fmt.Errorf("read %s on %s: %w", name, n.Name, err)
	}
	return c, nil
}

// connect makes a client on a machine. Each request has its own connection, so none outlives a change.
func connect(from kubeadm.Machine, c *rest.Config) (*kubernetes.Clientset, error) {
	tls, err := rest.TLSConfigFor(c)
	if err != nil {
		return nil, err
	}
	// The user agent becomes the field manager of the changes, and should not give the lab away.
	c = &rest.Config{Host: c.Host, BearerToken: c.BearerToken, QPS: -1, UserAgent: "kubectl", WarningHandler: rest.NoWarnings{}}
	transport, err := rest.HTTPWrappersForConfig(c, &http.Transport{DialContext: from.Dial, TLSClientConfig: tls, DisableKeepAlives: true})
	if err != nil {
		return nil, err
	}
	return kubernetes.NewForConfigAndClient(c, &http.Client{Transport: transport, Timeout: 3 * attemptLimit})
}

// fetchResolvConf asks one of the lab's pods, which serve their /etc, from a node.
func fetchResolvConf(ctx context.Context, from kubeadm.Machine, ip string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, fmt.Sprintf("http://%s:%d/resolv.conf", ip, webPort), nil)
	if err != nil {
		return "", err
	}
	reply, err := (&http.Transport{DialContext: from.Dial, DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return "", err
	}
	defer reply.Body.Close()
	if reply.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s answers %s", ip, reply.Status)
	}
	body, err := io.ReadAll(reply.Body)
	return string(body), err
}

// resolves requires a DNS server, asked from a node, to give a name this address.
func resolves(ctx context.Context, from kubeadm.Machine, server, name, want string) error {
	return resolvesOver(ctx, "udp", from, server, name, want)
}

func resolvesOver(ctx context.Context, network string, from kubeadm.Machine, server, name, want string) error {
	resolver := net.Resolver{PreferGo: true, Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return from.Dial(ctx, network, net.JoinHostPort(server, "53"))
	}}
	got, err := resolver.LookupIP(ctx, "ip4", name+".")
	if failure, ok := err.(*net.DNSError); ok { // its text would name the host's DNS server, which was not asked
		return fmt.Errorf("look up %s at %s: %s", name, server, failure.Err)
	}
	if err == nil && got[0].String() != want {
		return fmt.Errorf("%s is %s, not %s", name, got[0], want)
	}
	return err
}
