package gate

import (
	"path/filepath"
	"slices"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/cert"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/kube/distro"
)

// A Node is what a machine's own files say about its cluster.
type Node struct {
	Name string
	// Identity has the CAs of several files, because one of them may be the fault.
	Identity clusterid.Identity
	// Admin is the node's own administrator's kubeconfig, or nil.
	Admin *rest.Config
	// RunsOnlyEtcd says that the machine is a member of an external etcd. Only its data identifies a Kubernetes cluster.
	RunsOnlyEtcd bool
	// IsWorker says that the machine has no part of a control plane, running or not.
	IsWorker bool

	root  string
	found host.Node
}

// kubeletKubeconfigs are where installers put them. A running kubelet's flag names any other.
var kubeletKubeconfigs = []string{
	"/etc/kubernetes/kubelet.conf", "/var/lib/kubelet/kubeconfig",
	"/var/lib/rancher/k3s/agent/kubelet.kubeconfig", "/var/lib/rancher/rke2/agent/kubelet.kubeconfig",
}

// ReadNode reads the machine whose root directory is mounted at root, or this machine if root is empty.
func ReadNode(root string) Node {
	found, _ := machine.Describe(machine.Config{Root: root})
	n := Node{Name: found.Name, IsWorker: found.IsWorker(), root: root, found: found}
	addCA := func(file string) {
		bundle, _ := cert.CertsFromFile(filepath.Join(root, file)) // most of these files are another distribution's
		n.Identity = n.Identity.With(identityOf(bundle))
	}
	addKubeconfig := func(file string) {
		config, err := clientcmd.LoadFromFile(filepath.Join(root, file))
		if err != nil || config.Contexts[config.CurrentContext] == nil {
			return
		}
		if cluster := config.Clusters[config.Contexts[config.CurrentContext].Cluster]; cluster != nil {
			bundle, _ := cert.ParseCertsPEM(cluster.CertificateAuthorityData)
			n.Identity = n.Identity.With(identityOf(bundle))
			addCA(cluster.CertificateAuthority)
		}
	}
	for _, p := range distro.All {
		addCA(distro.Path(p.Node.Home, p.Node.CA))
		if file := distro.Path(p.Node.Home, p.Node.Kubeconfig); file != "" && n.Admin == nil {
			addKubeconfig(file)
			n.Admin, _ = clientcmd.BuildConfigFromFlags("", filepath.Join(root, file))
		}
	}
	for _, file := range slices.Concat(kubeletKubeconfigs, []string{cmdline.Values(found.Args(host.Kubelet))["kubeconfig"]}) {
		addKubeconfig(file)
	}
	if n.Identity.IsZero() {
		addCA(cmdline.Values(found.Args(host.APIServer))["client-ca-file"])
	}
	n.RunsOnlyEtcd = n.Identity.IsZero() && found.HasEtcd() && len(found.Args(host.APIServer)) == 0
	return n
}
