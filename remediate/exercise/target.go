package exercise

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"net/url"
	"time"

	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/live/kubeapi"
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
	// StartTestPod, if set, runs the canary on a node that lacks the identity [Admin], as a worker does.
	StartTestPod canary.Runner
	// APIServer, if set, is dialled in the place of each kubeconfig's server, which may be a load balancer.
	APIServer string
	// Advertised is the host and port that the API server publishes for pods, if a flag gives it.
	Advertised string
	// Lease is the name of the edited component's leader Lease.
	Lease string
	// RestartsKubelet makes the canary pod run on this node, and requires the node's pods to stay Ready.
	RestartsKubelet bool
	// RestartsNothing says that the kubelet keeps running, so its next heartbeat would show nothing about the edit.
	RestartsNothing bool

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

const requestTimeout = 10 * time.Second

func (t Target) config(as Identity) (*rest.Config, error) {
	config, err := t.Kubeconfig(as)
	if err != nil || t.APIServer == "" {
		return config, err
	}
	// The certificate is still verified against the kubeconfig's server name.
	config.Proxy = noProxy
	config.Dial = func(ctx context.Context, network, _ string) (net.Conn, error) {
		return (&net.Dialer{Timeout: requestTimeout}).DialContext(ctx, network, t.APIServer)
	}
	return config, nil
}

func noProxy(*http.Request) (*url.URL, error) { return nil, nil }

func isNotFound(err error) bool { return kubeapi.StatusCode(err) == http.StatusNotFound }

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
	config = rest.CopyConfig(config)
	config.Timeout = cmp.Or(config.Timeout, requestTimeout)
	config.NextProtos = []string{"http/1.1"} // one request needs no HTTP/2
	if config.Proxy == nil {
		config.Proxy = noProxy // the node's components do not have this process's environment
	}
	client, err := kubeapi.New(config)
	if err != nil {
		return err
	}
	client.Fresh = true
	return client.Do(ctx, kubeapi.Request{Method: method, Path: path, In: in, Out: out})
}
