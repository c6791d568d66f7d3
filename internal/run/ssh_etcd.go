package run

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"net"
	"net/url"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/live/sshnode"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// RelayCommand is the subcommand of etcd that runs [Env.ServeEtcdRelay].
const RelayCommand = "relay"

// ServeEtcdRelay is the far end of --ssh for the etcd commands. It returns when standard input ends.
func (env *Env) ServeEtcdRelay() {
	live.ServeEtcdRelay(live.Config{
		Version: env.Version, Getenv: func(string) string { return "" }, // the near end's variables select the etcd
		LocalEtcds: func() []map[string]string { return machine.EtcdSettings(machine.Config{}) },
		LocalAPIServer: func() map[string]string {
			flags, _ := machine.APIServerFlags(machine.Config{}) // a host that runs only etcd has none
			return flags
		},
	}, env.Stdin, env.Stdout)
}

// RelayEtcd makes the options reach etcd through the first host that accepts a login. Without hosts, it tries the control-plane
// nodes. The connection outlives ctx, so that an interrupted recipe can finish its step and release its lock.
func (env *Env) RelayEtcd(ctx context.Context, opts *Options, ssh SSHOptions) (hangUp func(), _ error) {
	if err := cmp.Or(ssh.validate(*opts, NodeOptions{}), checkRelayed(*opts)); err != nil {
		return nil, err
	}
	var hosts []sshHost
	for _, name := range ssh.Hosts {
		hosts = append(hosts, sshHost{name: name})
	}
	if len(hosts) == 0 {
		var err error
		if hosts, err = env.controlPlaneHosts(ctx, *opts); err != nil {
			return nil, err
		}
	}
	defer env.EraseProgress()
	var failures []error
	var hint string
	for _, host := range hosts {
		env.ProgressNote("logging in to %s", host.name)
		node, hangUp, gap := startRelay(ctx, host.name)
		if sshnode.TryAddress(gap) && net.ParseIP(host.address) != nil {
			node, hangUp, gap = startRelay(ctx, host.address)
		}
		if gap == nil {
			opts.Etcd.Relay = node
			return hangUp, nil
		}
		if failures, hint = append(failures, errors.New(gap.Detail)), cmp.Or(hint, gap.Remedy); ctx.Err() != nil {
			break
		}
	}
	return nil, usererr.Hint(errors.Join(failures...), hint)
}

func checkRelayed(opts Options) error {
	switch {
	case opts.Etcd.ViaExec:
		return usererr.Usagef("--ssh and --etcd-via exec are two routes to etcd: choose one")
	case opts.HostRoot != "":
		return usererr.Usagef("--host-root and --ssh cannot be used together")
	}
	return nil
}

// An sshHost is tried by its name first, since ssh's configuration and known hosts usually go by that.
type sshHost struct{ name, address string }

// controlPlaneHosts lists the Ready nodes first. If the API server is down, the kubeconfig's server may be a node.
func (env *Env) controlPlaneHosts(ctx context.Context, opts Options) (hosts []sshHost, _ error) {
	const nameOne = "name a control-plane node: --ssh=HOST"
	if !opts.Kube.Rereadable() {
		return nil, usererr.Hint(usererr.Usagef("--ssh cannot list the nodes with a kubeconfig that can be read only once"), nameOne)
	}
	quiet := *env
	quiet.Access = nil // the command reports for itself whether it can use the API server
	o, err := quiet.Login(ctx, opts)
	if err != nil {
		return nil, err
	}
	defer o.Close()
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	s := collectors.Collect(ctx, o.Source, env.Now(), 0, collectors.Options{}, machines, cluster.HowReached).Snapshot
	listed, gap := machines.One(s)
	for _, isReady := range []bool{true, false} {
		for _, name := range slices.Sorted(maps.Keys(listed)) {
			if m := listed[name]; m.controlPlane && m.ready == isReady && isRemoteHost(name) {
				hosts = append(hosts, sshHost{name, m.address})
			}
		}
	}
	access, _ := cluster.HowReached.One(s)
	server, err := url.Parse(access.Server)
	switch {
	case len(hosts) > 0:
		return hosts[:min(len(hosts), kube.MaxControlPlane)], nil
	case gap == nil:
		return nil, usererr.Hint(errors.New("--ssh: the cluster lists no control-plane node"), nameOne)
	case err == nil && mayBeNode(server.Hostname()) && !distro.IsHostedName(server.Hostname()):
		return []sshHost{{name: server.Hostname()}}, nil
	}
	return nil, usererr.Hint(errors.New("--ssh cannot list the nodes: "+gap.Detail), nameOne)
}

// relayStart bounds the wait for the first answer of a process that has started.
const relayStart = 30 * time.Second

func startRelay(ctx context.Context, host string) (_ *live.EtcdRelay, hangUp func(), _ *collectors.Gap) {
	session, end := context.WithCancel(context.WithoutCancel(ctx))
	defer context.AfterFunc(ctx, end)()
	output, toOutput := io.Pipe() // the session reads the rest of the output itself
	context.AfterFunc(session, func() { output.Close() })
	connected, ended := make(chan *live.EtcdRelay, 1), make(chan *collectors.Gap, 1)
	talk := func(stdin io.WriteCloser, stdout io.Reader) error {
		go func() {
			start, cancel := context.WithTimeout(session, relayStart)
			defer cancel()
			if node, err := live.ConnectEtcdRelay(start, host, output, stdin); err == nil {
				connected <- node
			} else {
				output.Close()
				stdin.Close()
			}
		}()
		io.Copy(toOutput, stdout) // it ends with either side
		toOutput.Close()
		return errors.New("the relay to etcd has ended")
	}
	go func() {
		client := sshnode.Client{Binary: sshnode.Self(), Command: "etcd " + RelayCommand, Args: []string{"--" + PeerFlag}}
		_, gap := client.Run(session, host, talk)
		ended <- gap
	}()
	select {
	case gap := <-ended:
		end()
		return nil, nil, gap
	case node := <-connected:
		return node, func() {
			node.Close()
			end()
			select {
			case <-ended: // the node has removed its copy of ktriage
			case <-time.After(2 * time.Second): // ssh ends by itself
			}
		}, nil
	}
}
