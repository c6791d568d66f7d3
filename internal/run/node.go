package run

import (
	"cmp"
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// NodeOptions say when the local node is checked instead of the cluster.
type NodeOptions struct {
	Only         bool   // --node
	Never        bool   // --node=false
	Root         string // where the node's file system is mounted
	ClusterNamed bool   // a flag selects the cluster, which may not be this node's
	KeepPriority bool   // do not yield CPU and I/O to the node's processes

	SSH  SSHOptions // the other nodes to capture
	Peer bool       // this run is the far end of --ssh
}

// validate also makes Root absolute.
func (n *NodeOptions) validate(opts Options) error {
	switch {
	case n.Root != "" && !n.Only:
		return usererr.Usagef("--host-root requires --node")
	case n.Only && opts.Probe.On:
		return usererr.Usagef("--probe needs the Kubernetes API and cannot be used with --node")
	case n.Only && len(opts.From) > 0:
		return usererr.Usagef("--node checks this machine and cannot be used with files")
	}
	if n.Root == "" {
		return nil
	}
	root, err := filepath.Abs(n.Root)
	if err != nil {
		return usererr.Usagef("--host-root %s: %v", n.Root, err)
	}
	switch st, err := os.Stat(root); {
	case err != nil:
		return usererr.Usagef("--host-root %s: %v", n.Root, err)
	case !st.IsDir():
		return usererr.Usagef("--host-root %s: not a directory", n.Root)
	}
	n.Root = root
	return nil
}

// OpenWithNode is Open for a run that also checks the local node, if it belongs to
// the cluster. The node becomes the primary source when the API server is down.
func (env *Env) OpenWithNode(ctx context.Context, opts Options, n NodeOptions) (*Origin, error) {
	if err := cmp.Or(n.SSH.validate(opts, n), n.validate(opts)); err != nil {
		return nil, err
	}
	if n.Peer && !n.Only {
		return env.openPeer(ctx, opts, n)
	}
	if n.SSH.On {
		env.Access.Dismiss()
	}
	o, err := env.openViews(ctx, opts, n)
	if err == nil {
		o.ssh = newSSHPlan(n.SSH, opts)
	}
	return o, err
}

// OpenWithSSH is [Env.Open] for a command that can reach nodes over SSH, and does not look at the machine that it runs on.
func (env *Env) OpenWithSSH(ctx context.Context, opts Options, ssh SSHOptions) (*Origin, error) {
	if !ssh.On {
		return env.Open(ctx, opts)
	}
	return env.OpenWithNode(ctx, opts, NodeOptions{SSH: ssh, Never: true})
}

func (env *Env) openViews(ctx context.Context, opts Options, n NodeOptions) (*Origin, error) {
	if n.Only {
		if err := opts.Validate(); err != nil {
			return nil, err
		}
		return env.openNode(opts, n)
	}
	if env.isOnWorkerWithoutKubeconfig(opts, n) {
		env.Note("there is no kubeconfig, and this is a worker: checking the node itself, as --node does")
		n.Only = true
		return env.openViews(ctx, opts, n)
	}
	o, err := env.Open(ctx, opts)
	if err != nil || n.Never || len(opts.From) > 0 {
		return o, err
	}
	if o.membership == Foreign || o.membership == Unproven && n.ClusterNamed {
		return o, nil
	}
	var outage string
	if len(opts.Etcd.Endpoints) == 0 {
		outage = apiOutage(ctx, o)
	}
	if outage != "" && o.membership == Member {
		if local, server := env.bypassEndpoint(ctx, opts, n); local != nil {
			env.Note("the control-plane endpoint %s: querying this node's API server at %s instead", outage, server)
			o.Close()
			o, outage = local, ""
		}
	}
	down := outage != ""
	if down {
		env.Note("the API server %s, and this is a control-plane node: checking the node itself, as --node does; "+
			"ktriage doctor --node=false checks the cluster anyway", outage)
	}
	if !down && (o.membership != Member || o.past != nil) {
		return o, nil
	}
	node, err := env.openNode(opts, n)
	if err != nil {
		o.Close()
		return nil, err
	}
	if down {
		return node.with(o), nil
	}
	return o.with(node), nil
}

func (env *Env) openNode(opts Options, n NodeOptions) (*Origin, error) {
	env.Access.Dismiss()
	// Certificates on disk are read as in every run.
	files, err := live.New(live.Config{HostRoot: n.Root, Version: env.Version, Getenv: func(string) string { return "" }})
	if err != nil {
		return nil, err
	}
	src := machine.New(env.machine(n), files)
	o := &Origin{Source: src, Name: "node", Node: true, Cost: src.Cost, Close: func() { files.Close() }}
	o.limit(opts)
	return o, nil
}

func (env *Env) machine(n NodeOptions) machine.Config {
	return machine.Config{
		Root: n.Root, Proc: env.Getenv("HOST_PROC"), Sys: env.Getenv("HOST_SYS"), Dev: env.Getenv("HOST_DEV"), ForPeer: n.Peer,
		KeepPriority: n.KeepPriority || !n.Only, // a niced run would miss its window and mistime API requests on a busy node
	}
}

// isOnWorkerWithoutKubeconfig reports whether this machine's own kubelet is all that a run can see.
func (env *Env) isOnWorkerWithoutKubeconfig(opts Options, n NodeOptions) bool {
	hasOtherSource := len(opts.From) > 0 || n.SSH.On || opts.Probe.On || len(opts.Etcd.Endpoints) > 0 || env.Getenv("ETCDCTL_ENDPOINTS") != ""
	if _, err := os.Stat(kubeletPodsDir); err != nil || hasOtherSource || n.Never || n.ClusterNamed || !opts.Kube.Rereadable() || isControlPlane() {
		return false
	}
	config, err := opts.Kube.ToRESTConfig()
	return err == nil && IsFallback(config)
}

// kubeletPodsDir exists wherever a kubelet has run.
const kubeletPodsDir = "/var/lib/kubelet/pods"

func isControlPlane() bool { return machine.IsControlPlane(machine.Config{}) }

// bypassEndpoint opens the cluster at this node's own API server, if that serves and the kubeconfig names the control-plane
// endpoint. The node's view tries that endpoint too, so its failure is still reported.
func (env *Env) bypassEndpoint(ctx context.Context, opts Options, n NodeOptions) (o *Origin, server string) {
	endpoint, own := machine.APIServerAddresses(env.machine(n))
	if config, err := opts.Kube.ToRESTConfig(); err != nil || own == "" || own == endpoint || config.Host != "https://"+endpoint {
		return nil, ""
	}
	server = "https://" + own
	opts.Kube.File = cmp.Or(opts.Kube.File, opts.Kube.NodeFile())
	opts.Kube.Overrides.ClusterInfo.Server = server
	o, err := env.Connect(opts)
	if err != nil {
		return nil, ""
	}
	if apiOutage(ctx, o) != "" {
		o.Close()
		return nil, ""
	}
	return o, server
}

// apiOutage says how the API server fails, if it is down or has lost etcd. It is empty otherwise.
func apiOutage(ctx context.Context, o *Origin) string {
	ctx, cancel := context.WithTimeout(ctx, min(5*time.Second, o.Timeout/4))
	defer cancel()
	// Without etcd an API server still tells its version, and nothing else.
	reply, err := o.Source.Fetch(ctx, collectors.Request{Verb: collectors.Get, URL: "kube:/readyz?verbose"})
	if err == nil {
		b, _ := io.ReadAll(io.LimitReader(reply.Body, maxReadyz))
		reply.Body.Close()
		if reply.Status < 500 || !strings.Contains(string(b), "[-]etcd ") {
			return ""
		}
		err = collectors.Gapf(collectors.Unreachable, "its etcd health check fails")
	}
	g, what := collectors.AsGap(err, collectors.Unreachable), "does not answer"
	switch g.Reason {
	case collectors.Unreachable:
		if reply != nil {
			what = "has no etcd"
		}
	case collectors.Timeout, collectors.NoPath, collectors.Absent:
	case collectors.NotAsked:
		what = "cannot be queried"
	default:
		return ""
	}
	return what + " (" + g.Detail + ")"
}

// maxReadyz is far more than the list of an API server's checks.
const maxReadyz = 64 << 10
