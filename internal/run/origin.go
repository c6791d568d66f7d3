package run

import (
	"cmp"
	"context"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/collectors/live/prometheus"
	"github.com/ktriage/ktriage/internal/live/etcdnode"
	"github.com/ktriage/ktriage/internal/live/prober"
	"github.com/ktriage/ktriage/internal/model/unfinished"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// An Origin is an open source: a cluster, the local node, a capture or files.
type Origin struct {
	Source collectors.Source
	Live   *live.Source  // the cluster itself, without Prometheus; nil offline
	Name   string        // as the report gives it
	Meta   *capture.Meta // nil if live
	Cost   func() collectors.Cost
	Close  func()
	Deep   bool    // holds data that is otherwise collected only with --deep
	Node   bool    // reads a node, not the API
	Before *Origin // the same cluster at an earlier time; may be nil
	After  *Origin // and at a later time, in the capture of an episode; may be nil

	Window, Timeout time.Duration

	distribution   string // as the user named it
	noFollowUp     bool
	windowGrowsFor func(checks.ID) bool
	period         period
	membership     Membership         // of this machine, in a live cluster
	past           *prometheus.Source // may be nil
	files          *givenFiles        // nil without loose evidence
	companion      collectors.Source  // see Spec
	nodes          []nodeCapture      // other viewpoints, in a capture
	ssh            *sshPlan           // other viewpoints, live; may be nil
	prober         *prober.Prober     // nil without --probe
}

// Open opens the files that the options name, or else the cluster.
func (env *Env) Open(ctx context.Context, opts Options) (*Origin, error) {
	if err := opts.Validate(); err != nil {
		return nil, err
	}
	if len(opts.From) > 0 {
		return env.openFiles(ctx, opts)
	}
	if own := opts.Kube.NodeFile(); own != "" {
		env.Note("no kubeconfig given: querying this node's cluster with %s", own)
	}
	return env.Login(ctx, opts)
}

// Login is Connect, and waits for the credential plugin. Call it before starting a deadline.
func (env *Env) Login(ctx context.Context, opts Options) (*Origin, error) {
	if state := etcdnode.Root(opts.HostRoot).Unfinished(); state.Kind != unfinished.None {
		env.Note("an etcd %s is unfinished on this node; ktriage doctor --node shows how to continue", state.Kind)
	}
	o, err := env.Connect(opts)
	if err == nil {
		o.Live.Login(ctx, func(plugin string) { env.Note("waiting for the kubeconfig's credential plugin %s", plugin) })
	}
	return o, err
}

// Connect opens the live cluster.
func (env *Env) Connect(opts Options) (*Origin, error) {
	if err := env.resolveEtcd(&opts.Etcd); err != nil {
		return nil, err
	}
	etcdNamed := len(opts.Etcd.Endpoints) > 0 || opts.Etcd.Relay != nil || env.Getenv("ETCDCTL_ENDPOINTS") != ""
	if err := opts.Kube.check(etcdNamed); err != nil {
		return nil, err
	}
	membership, local := opts.Kube.localNode()
	node := cmp.Or(opts.NodeName, env.Getenv("NODE_NAME"), local)
	var request time.Duration
	if v := opts.Kube.Overrides.Timeout; v != "" && v != "0" {
		d, err := time.ParseDuration(v)
		if err != nil || d <= 0 {
			return nil, usererr.Usagef("--request-timeout %q is not a duration, for example 5s", v)
		}
		request = d
	}
	burst, queueWait := opts.pace()
	src, err := live.New(live.Config{
		Kubeconfig: &opts.Kube, Context: opts.Kube.Overrides.CurrentContext, Server: opts.Kube.Overrides.ClusterInfo.Server,
		Version: env.Version, Etcd: opts.Etcd, NodeName: node, ForwardToken: opts.ForwardToken, MetricsAccount: opts.MetricsAccount,
		Logs: opts.logBounds(), RequestTimeout: request, MaxInFlight: opts.MaxInFlight,
		QPS: opts.QPS, Burst: burst, MinQueueWait: queueWait,
		Budget: opts.Budget, HostRoot: opts.HostRoot, Getenv: env.Getenv, Access: env.Access,
		LocalEtcds: func() []map[string]string { return machine.EtcdSettings(machine.Config{Root: opts.HostRoot}) },
		LocalAPIServer: func() (flags map[string]string) {
			if membership != Foreign {
				flags, _ = machine.APIServerFlags(machine.Config{Root: opts.HostRoot})
			}
			return flags
		},
	})
	if err != nil {
		return nil, err
	}
	o := &Origin{Source: src, Live: src, Name: "live", Cost: src.Cost, Close: func() { src.Close() }}
	o.membership = membership
	if o.prober = env.newProber(opts.Probe, src, local); o.prober != nil {
		o.Cost = func() collectors.Cost {
			c := src.Cost()
			c.Requests += o.prober.Requests()
			return c
		}
	}
	o.limit(opts)
	if err := env.usePrometheus(opts, o); err != nil {
		o.Close()
		return nil, err
	}
	if hasOtherSource := etcdNamed || o.past != nil; hasOtherSource && !opts.OnlyAPI {
		env.Access.Dismiss()
	}
	return o, nil
}

// limit applies the bounds and the distribution of the options. A capture keeps its own window.
func (o *Origin) limit(opts Options) {
	o.Window, o.Timeout, o.noFollowUp = opts.Window, opts.Timeout, opts.NoFollowUp
	o.windowGrowsFor = opts.WindowGrowsFor
	o.period = period{opts.Since, opts.Last}
	if o.distribution = opts.Distribution; o.distribution != "" {
		o.Source = givenDistribution{o.Source, o.distribution}
	}
	if o.Meta != nil {
		o.Window = seconds(o.Meta.WindowSeconds)
	}
	for _, other := range []*Origin{o.Before, o.After} {
		if other != nil {
			other.limit(opts)
		}
	}
}

// Views returns the sources of the cluster and of the local node. Either may be nil.
func (o *Origin) Views() (cluster, node collectors.Source) {
	if o.Node {
		return o.companion, o.Source
	}
	return o.Source, o.companion
}

// HasFiles reports whether the origin includes files other than captures.
func (o *Origin) HasFiles() bool { return o.files != nil }

// with returns the origin with another view of its cluster as the companion.
func (o *Origin) with(other *Origin) *Origin {
	both := *o
	both.companion, both.prober = other.Source, cmp.Or(o.prober, other.prober)
	both.Cost = func() collectors.Cost {
		x, y := o.Cost(), other.Cost()
		return collectors.Cost{
			Requests: x.Requests + y.Requests, Bytes: x.Bytes + y.Bytes,
			PeakInFlight: max(x.PeakInFlight, y.PeakInFlight), // each source has its own limit
		}
	}
	both.Close = func() {
		o.Close()
		other.Close()
	}
	return &both
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }
