package live

import (
	"cmp"
	"os"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/model/access"
)

// A Kubeconfig yields the address and the credentials of a cluster.
type Kubeconfig interface {
	ToRESTConfig() (*rest.Config, error)
	ToRawKubeConfigLoader() clientcmd.ClientConfig
}

// A Config is what the user gave a run, by flags, to reach a cluster with. Its
// zero value reaches what needs neither a kubeconfig nor a flag.
type Config struct {
	Kubeconfig Kubeconfig // read at the first request that needs it; may be nil
	Context    string     // the kubeconfig's context that was chosen by flag; empty for its current one
	Server     string     // the API server's address that was chosen by flag; empty for the kubeconfig's
	Version    string     // of ktriage, for the User-Agent

	Etcd EtcdFlags

	// Access is told whether requests get through. It is for ktriage's own commands, and may be nil.
	Access *access.Log

	// NodeName is the node that this process runs on, if it runs on one. Pods
	// of that node are asked directly before port-forward is tried.
	NodeName string

	// ForwardToken lets the kubeconfig's bearer token go to components whose
	// serving certificate nobody vouches for.
	ForwardToken bool
	// MetricsAccount is a ServiceAccount that may only read metrics. If it has a name, those components get
	// its token and never the kubeconfig's, even with ForwardToken. Its namespace defaults to the kubeconfig's.
	MetricsAccount types.NamespacedName

	// HostRoot is where the host's file system is mounted: empty outside of a
	// container. Files that were given by flag or environment are not under it.
	HostRoot string

	// Logs are how much of the logs of the control plane's pods is read; nothing
	// if it is zero.
	Logs logs.Bounds

	RequestTimeout time.Duration // until an answer begins; 5 s if zero
	BodyTimeout    time.Duration // until a reply is complete; 30 s if zero
	MaxInFlight    int           // requests at a time, three quarters of them to one server; 8 if zero
	QPS            float64       // requests a second; 20 if zero
	Burst          int           // requests at once before QPS holds; 20 to 60, depending on QPS, if zero
	Budget         Budget        // what the run asks for altogether
	// BusyTimeout replaces RequestTimeout for the metrics and APF dumps of an API server that has answered slowly.
	// If it is zero, it is a RequestTimeout that was set, and else 15 s.
	BusyTimeout time.Duration
	// MinQueueWait is how long a request may wait for a free slot, however short the window; RequestTimeout if zero.
	MinQueueWait time.Duration

	// etcdTimeout is the least time that a connected etcd member gets for a call. See [Source.WaitForEtcd].
	etcdTimeout time.Duration

	// selection, on the node of an [EtcdRelay], is the cluster that the near end's kubeconfig selects.
	selection *selectedCluster

	// LocalEtcds returns the settings of the etcd processes on this machine, by flag name. It may be nil.
	LocalEtcds func() []map[string]string
	// LocalAPIServer returns the flags of the API server on this machine, by name. It may be nil.
	LocalAPIServer func() map[string]string

	Getenv func(string) string // os.Getenv if nil
}

// EtcdFlags are the flags about etcd, named as etcdctl names its own.
type EtcdFlags struct {
	Endpoints          []string
	CACert, Cert, Key  string
	InsecureSkipVerify bool

	// ViaExec reaches each member through etcdctl in its pod. The other fields are then unused.
	ViaExec bool
	// Relay, if set, reaches etcd from a node, with that node's certificates.
	Relay *EtcdRelay
	// Fallback are endpoints discovered earlier, for when the API server no longer answers.
	Fallback []string

	// User and Password log in to an etcd with authentication. Without them, the user is the certificate's CN.
	User, Password string
	// Store selects the separate etcd of a resource in --etcd-servers-overrides. Endpoints is then unused.
	Store string
}

// The defaults. Five seconds is what a control plane that works needs by a
// factor of a hundred; eight requests at a time are fewer than one kubelet
// restart causes; 20 a second is less than half of what kubectl allows itself.
// DefaultQPS is the rate of requests, unless [Config] sets one.
const DefaultQPS = 20

const (
	defaultRequestTimeout = 5 * time.Second
	defaultBusyTimeout    = 15 * time.Second
	defaultBodyTimeout    = 30 * time.Second
	defaultMaxInFlight    = 8
	defaultBurst          = 20
	burstSeconds          = 3 // the requests behind the first findings should not wait for the rate limit
)

// crucial is how urgent a request is without whose answer little can be judged:
// that many facts are asked by it. It is given more time than others.
const crucial = 10

// patience is how long a request may take until an answer begins.
func (c Config) patience(urgency int) time.Duration {
	if urgency >= crucial {
		return c.RequestTimeout * 8 / 5
	}
	return c.RequestTimeout
}

// impatience is how long is waited for a way that has another behind it.
func (c Config) impatience() time.Duration { return c.RequestTimeout * 3 / 10 }

// connectWithin is how much of the time until an answer a connection may take.
// Less of it than for an answer shows that nobody is there: neither TCP nor TLS
// has to wait for a store.
func (c Config) connectWithin(answer time.Duration) time.Duration {
	return min(answer, c.RequestTimeout*3/5)
}

func (c Config) withDefaults() Config {
	c.BusyTimeout = cmp.Or(c.BusyTimeout, c.RequestTimeout, defaultBusyTimeout)
	c.RequestTimeout = cmp.Or(c.RequestTimeout, defaultRequestTimeout)
	c.MinQueueWait = cmp.Or(c.MinQueueWait, c.RequestTimeout)
	c.BodyTimeout = cmp.Or(c.BodyTimeout, defaultBodyTimeout)
	c.MaxInFlight = cmp.Or(c.MaxInFlight, defaultMaxInFlight)
	c.QPS = cmp.Or(c.QPS, DefaultQPS)
	c.Burst = cmp.Or(c.Burst, max(defaultBurst, int(min(c.QPS, DefaultQPS)*burstSeconds)))
	c.Version = cmp.Or(c.Version, "dev")
	if c.Getenv == nil {
		c.Getenv = os.Getenv
	}
	return c
}
