package run

import (
	"context"
	"net"
	"net/url"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/ktriage/ktriage/collectors/live/machine"
)

// rootKubeconfig is where an administrator keeps one if no installer has.
const rootKubeconfig = "/root/.kube/config"

// openPeer opens the far end of --ssh. It always has the node, and adds the API if the node has an admin kubeconfig.
func (env *Env) openPeer(ctx context.Context, opts Options, n NodeOptions) (*Origin, error) {
	if opts.Kube.File = env.peerKubeconfig(n); opts.Kube.File != "" {
		o, err := env.openViews(ctx, opts, n)
		if err == nil && o.companion != nil {
			return o, nil
		}
		if err == nil {
			o.Close()
		}
	}
	n.Only = true
	return env.openViews(ctx, opts, n)
}

// peerKubeconfig returns the admin kubeconfig of a control-plane node, or "". Root's own may be for any cluster, so it counts only
// if it leads to this node's API server.
func (env *Env) peerKubeconfig(n NodeOptions) string {
	if file := adminKubeconfig(); file != "" && isControlPlane() {
		return file
	}
	if _, own := machine.APIServerAddresses(env.machine(n)); leadsTo(rootKubeconfig, own) {
		return rootKubeconfig
	}
	return ""
}

// leadsTo reports whether a kubeconfig's current context is for a local address, and needs no credential plugin.
func leadsTo(kubeconfig, address string) bool {
	conf, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil || conf.ExecProvider != nil || conf.AuthProvider != nil {
		return false
	}
	server, err := url.Parse(conf.Host)
	_, port, noAddress := net.SplitHostPort(address)
	return err == nil && noAddress == nil && (server.Host == address || server.Host == net.JoinHostPort("127.0.0.1", port))
}
