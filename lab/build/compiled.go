package build

import (
	"context"
	"io"
	"path/filepath"
)

// The versions that containerd/go.mod and coredns/go.mod require.
const (
	ContainerdVersion = "v2.4.4"
	CoreDNSVersion    = "v1.15.0"
)

// CompiledNode has the programs of a kubeadm node of the default set, which neither conda-forge nor Debian has.
type CompiledNode struct {
	// KubernetesDir has the control plane's programs, kube-proxy, kubeadm, kubectl and the kubelet.
	KubernetesDir string
	CoreDNS       string
	// Containerd lists the daemon, its shim and ctr.
	Containerd []string
}

// EnsureCompiledNode builds the missing ones, which works only from within the lab module.
func EnsureCompiledNode(ctx context.Context, progress io.Writer) (CompiledNode, error) {
	cache, err := CacheDir()
	if err != nil {
		return CompiledNode{}, err
	}
	if cache, err = filepath.Abs(cache); err != nil {
		return CompiledNode{}, err
	}
	node := CompiledNode{
		KubernetesDir: filepath.Dir(Paths(cache, Default).APIServer),
		CoreDNS:       filepath.Join(cache, "coredns-"+CoreDNSVersion, "coredns"),
	}
	all := []target{{node.CoreDNS, ".", "coredns", strip}}
	for _, name := range []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "kubeadm", "kubectl", "kubelet"} {
		all = append(all, kubernetesTarget(filepath.Join(node.KubernetesDir, name)))
	}
	const containerd = "github.com/containerd/containerd/v2"
	for _, name := range []string{"containerd", "containerd-shim-runc-v2", "ctr"} {
		out := filepath.Join(cache, "containerd-"+ContainerdVersion, name)
		node.Containerd = append(node.Containerd, out)
		all = append(all, target{out, containerd + "/cmd/" + name, "containerd", strip + " -X " + containerd + "/version.Version=" + ContainerdVersion})
	}
	return node, buildMissingFromLab(ctx, all, progress)
}
