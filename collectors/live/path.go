package live

import (
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/access"
)

// describePath records what lies between this machine and the API server. node is empty on a machine that is none.
func (k *kube) describePath(node string) {
	g := &k.given
	g.ForwardProxy = k.proxyAddr(k.base)
	g.LocalPort = access.IsLoopback(k.base.Hostname()) && node == "" && g.ForwardProxy == ""
	// kind, minikube and their like need neither another server name nor a credential plugin.
	hasRemoteName := g.TLSServerName != "" && !access.IsLoopback(g.TLSServerName)
	g.Tunnel = g.LocalPort && (hasRemoteName || k.config.ExecProvider != nil)
}

func (k *kube) path() access.Path {
	g := k.given
	return access.Path{Server: g.Server, TLSServerName: g.TLSServerName, ForwardProxy: g.ForwardProxy, LocalPort: g.LocalPort, Tunnel: g.Tunnel}
}

// routed returns an attempt at the kubeconfig's server, with the access proxy that this names.
func (k *kube) routed(a attempt) attempt {
	a.prefix = strings.TrimSuffix(k.base.Path, "/")
	if path := k.path(); path.Proxy() != access.NoProxy {
		a.accessProxy = path.Intermediary()
	}
	return a
}

// attributeToPath is [access.Path.Attribute]. It reads no kubeconfig for a request that needs none.
func (s *Source) attributeToPath(g *collectors.Gap) *collectors.Gap {
	if scheme := g.Scheme(); scheme != "kube" && scheme != "pod+https" {
		return g
	}
	k, gap := s.kube()
	if gap != nil {
		return g
	}
	return k.path().Attribute(g)
}
