package kubeadm

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/lab/build"
)

// Release is a Kubernetes release, and what its kubeadm expects.
type Release struct {
	// Versions has only Kubernetes and etcd, of the minor version that kubeadm installs.
	build.Versions
	// configAPI is the newest version of kubeadm.k8s.io.
	configAPI string
	// pause and coreDNS are named as by "kubeadm config images list".
	pause, coreDNS string
}

// Releases lists the releases, oldest first. All but the last are downloaded from conda-forge.
func Releases() []Release {
	release := func(kubernetes, etcd, configAPI, pause, coreDNS string) Release {
		return Release{
			build.Versions{Kubernetes: kubernetes, Etcd: etcd}, configAPI,
			"registry.k8s.io/pause:" + pause, "registry.k8s.io/coredns/coredns:" + coreDNS,
		}
	}
	return []Release{
		release("v1.30.3", build.EarlyEtcd, "v1beta3", "3.9", "v1.11.1"),
		release("v1.32.3", build.EarlyEtcd, "v1beta4", "3.10", "v1.11.3"),
		release("v1.33.4", build.Prebuilt.OldEtcd, "v1beta4", "3.10", "v1.12.0"),
		release(build.Prebuilt.Kubernetes, build.Prebuilt.Etcd, "v1beta4", "3.10.1", "v1.12.1"),
		release(build.Default.Kubernetes, build.Default.Etcd, "v1beta4", "3.10.2", build.CoreDNSVersion),
	}
}

// FindRelease returns the release of a minor version, such as 1.32. The default for "" is the newest that needs no compiling.
func FindRelease(line string) (Release, error) {
	line = cmp.Or(line, build.Prebuilt.Line())
	var lines []string
	for _, r := range Releases() {
		if r.Line() == line {
			return r, nil
		}
		lines = append(lines, r.Line())
	}
	return Release{}, fmt.Errorf("no kubeadm %q: the lab has %s", line, strings.Join(lines, ", "))
}

func (r Release) etcdTag() string { return strings.TrimPrefix(r.Etcd, "v") + "-0" }

// isCompiled reports whether the release is built from its modules. It then has containerd 2 and the systemd cgroup driver.
func (r Release) isCompiled() bool { return r.Kubernetes == build.Default.Kubernetes }

// joinFlags accepts the host's cgroup v1, which kubeadm rejects from 1.35 on. kubeadm.yaml does that for kubeadm init.
func (r Release) joinFlags() string {
	if r.isCompiled() {
		return " --ignore-preflight-errors=SystemVerification"
	}
	return ""
}
