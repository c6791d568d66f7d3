package inventory

import (
	"slices"
	"strings"
)

// A Use is what a certificate in a file is for.
type Use struct {
	Kind   string // serving, client or ca
	Breaks string // what does when it ends

	importance importance
	programs   string
}

// What an expired certificate breaks.
const (
	apiServing       = "clients cannot connect to this API server"
	apiToEtcd        = "this API server cannot connect to etcd"
	apiToKubelet     = "kubectl logs, exec and port-forward fail"
	apiToAggregated  = "aggregated APIs reject proxied requests"
	etcdServing      = "API servers cannot connect to this etcd member"
	etcdPeer         = "this etcd member loses its peers"
	etcdHealth       = "etcdctl and health checks that use it fail"
	schedulerClient  = "this kube-scheduler cannot authenticate"
	controllerClient = "this kube-controller-manager cannot authenticate"
	kubeletClient    = "the kubelet cannot authenticate and the node becomes NotReady"
	kubeletServing   = "logs, exec and metrics fail for clients that verify this kubelet"
	adminClient      = "kubectl cannot authenticate with it"
	anySigned        = "every certificate that it signed is rejected"
)

// A purpose groups the files of kubeadm, k3s, RKE2, k0s and MicroK8s that do one job.
type purpose struct {
	kind, breaks string
	importance   importance
	programs     string // those that fail without it, separated by spaces
	suffixes     string // of the files' paths, likewise
}

type importance int

const (
	controlPlane importance = iota
	writePath
	people
	optional
)

var purposes = []purpose{
	{"client", apiToKubelet, controlPlane, "kubectl", "apiserver-kubelet-client.crt tls/client-kube-apiserver.crt"},
	{"client", apiToEtcd, writePath, "kube-apiserver etcd", "apiserver-etcd-client.crt tls/etcd/client.crt"},
	{"client", apiToAggregated, controlPlane, "workload", "front-proxy-client.crt tls/client-auth-proxy.crt"},
	{"client", etcdHealth, people, "etcdctl", "etcd/healthcheck-client.crt"},
	{"serving", etcdServing, writePath, "etcd kube-apiserver", "etcd/server.crt tls/etcd/server-client.crt"},
	{"serving", etcdPeer, writePath, "etcd", "etcd/peer.crt tls/etcd/peer-server-client.crt"},
	{"serving", apiServing, controlPlane, "kube-apiserver", "apiserver.crt k0s/pki/server.crt current/certs/server.crt"},
	{"client", schedulerClient, controlPlane, "kube-scheduler", "scheduler.conf client-scheduler.crt"},
	{"client", controllerClient, controlPlane, "kube-controller-manager", "controller-manager.conf client-controller.crt"},
	{"client", kubeletClient, controlPlane, "kubelet", "kubelet.conf kubelet-client-current.pem client-kubelet.crt"},
	{"serving", kubeletServing, optional, "kubectl", "kubelet.crt kubelet-server-current.pem"},
	{"client", adminClient, people, "kubectl", "admin.conf client-admin.crt"},
	{"ca", anySigned, controlPlane, "", "ca.crt ca.nochain.crt"},
}

// WritePath reports whether the API server cannot write without the certificate.
func (u Use) WritePath() bool { return u.importance == writePath }

// Programs lists the programs that fail when the certificate expires.
func (u Use) Programs() []string { return strings.Fields(u.programs) }

// Use returns the certificate's purpose. A file may hold a leaf followed by its CA,
// as the kubelet's self-signed kubelet.crt does.
func (f File) Use() Use {
	u := UseOf(f.Path)
	if len(f.Flags) > 0 {
		u = useByFlags(f.Flags)
	}
	if f.Cert.CA && len(f.Cert.DNSNames)+len(f.Cert.IPs) == 0 {
		u.Kind = "ca"
	}
	return u
}

// Critical reports whether the control plane fails when the certificate expires.
func (u Use) Critical() bool { return u.importance == controlPlane || u.importance == writePath }

// UseOf tells what the certificate in a file is for.
func UseOf(path string) Use {
	for _, p := range purposes {
		if slices.ContainsFunc(strings.Fields(p.suffixes), func(s string) bool { return strings.HasSuffix(path, s) }) {
			return Use{p.kind, p.breaks, p.importance, p.programs}
		}
	}
	return Use{Kind: "client", Breaks: "its users fail to authenticate", programs: "workload"}
}
