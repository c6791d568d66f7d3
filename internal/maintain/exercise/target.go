package exercise

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
)

// An Identity is one of the node's kubeconfigs, by the name that kubeadm gives it.
type Identity string

// The identities.
const (
	Admin             Identity = "admin"
	Kubelet           Identity = "kubelet"
	Scheduler         Identity = "scheduler"
	ControllerManager Identity = "controller-manager"
)

// A Target is the edited node, as its files describe it before a write or after it.
type Target struct {
	Node     string // the name of its Node object
	Hostname string // which starts the holder identity of a leader Lease
	// Kubeconfig returns an error of [Unavailable] if the node lacks the identity.
	Kubeconfig func(Identity) (*rest.Config, error)
	// APIServer, if set, is dialled in the place of each kubeconfig's server, which may be a load balancer.
	APIServer string
	// Advertised is the host and port that the API server publishes for pods, if a flag gives it.
	Advertised string
	// Lease is the name of the edited component's leader Lease.
	Lease string
	// RestartsKubelet makes the canary pod run on this node, and requires the node's pods to stay Ready.
	RestartsKubelet bool

	// IsLocal says that this process runs in the node's network. Anywhere else, a cluster IP may be somebody else's address.
	IsLocal bool
	// ClusterDNS and ClusterDomain are the kubelet's settings.
	ClusterDNS    []string
	ClusterDomain string

	// PodTokens returns the ServiceAccount tokens that running pods got before the edit, by pod.
	PodTokens func(context.Context) (map[string]string, error)
	// EtcdAlarms and EtcdPeers ask the edited member.
	EtcdAlarms, EtcdPeers func(context.Context) error
}

const (
	requestTimeout = 10 * time.Second
	maxResponse    = 32 << 20 // the pods of a node
)

func (t Target) config(as Identity) (*rest.Config, error) {
	config, err := t.Kubeconfig(as)
	if err != nil || t.APIServer == "" {
		return config, err
	}
	// The certificate is still verified against the kubeconfig's server name.
	config.Proxy = func(*http.Request) (*url.URL, error) { return nil, nil }
	config.Dial = func(ctx context.Context, network, _ string) (net.Conn, error) {
		return (&net.Dialer{Timeout: requestTimeout}).DialContext(ctx, network, t.APIServer)
	}
	return config, nil
}

// A statusError is the API server's refusal of a request.
type statusError struct {
	code    int
	message string
}

func (e statusError) Error() string { return fmt.Sprintf("HTTP %d: %s", e.code, e.message) }

func isNotFound(err error) bool {
	status, ok := errors.AsType[statusError](err)
	return ok && status.code == http.StatusNotFound
}

func (t Target) get(ctx context.Context, as Identity, path string, out any) error {
	return t.request(ctx, as, http.MethodGet, path, nil, out)
}

func (t Target) request(ctx context.Context, as Identity, method, path string, in, out any) error {
	config, err := t.config(as)
	if err != nil {
		return err
	}
	return send(ctx, config, method, path, in, out)
}

// send makes one request on a new connection. In and out may be nil.
func send(ctx context.Context, config *rest.Config, method, path string, in, out any) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	tlsConfig, err := rest.TLSConfigFor(config)
	if err != nil {
		return err
	}
	transport, err := rest.HTTPWrappersForConfig(config,
		&http.Transport{TLSClientConfig: tlsConfig, Proxy: config.Proxy, DialContext: config.Dial, DisableKeepAlives: true})
	if err != nil {
		return err
	}
	var body bytes.Buffer
	if in != nil {
		if err := json.NewEncoder(&body).Encode(in); err != nil {
			return err
		}
	}
	req, err := http.NewRequestWithContext(ctx, method, strings.TrimSuffix(config.Host, "/")+path, &body)
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	if method == http.MethodPatch {
		req.Header.Set("Content-Type", "application/merge-patch+json")
	}
	resp, err := transport.RoundTrip(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	decoder := json.NewDecoder(io.LimitReader(resp.Body, maxResponse))
	switch {
	case resp.StatusCode >= http.StatusMultipleChoices:
		var status metav1.Status
		_ = decoder.Decode(&status) // a proxy's error is no Status
		return statusError{resp.StatusCode, cmp.Or(status.Message, http.StatusText(resp.StatusCode))}
	case out == nil:
		return nil
	}
	return decoder.Decode(out)
}
