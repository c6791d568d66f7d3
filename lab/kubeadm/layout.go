package kubeadm

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
)

// A Layout is how the control plane is run.
type Layout string

// The layouts. All but the first have one node.
const (
	// Stacked is kubeadm's default: etcd and the other components are static pods.
	Stacked Layout = ""
	// EtcdUnit is kubeadm with an external etcd on the same node, set up as Debian's package does.
	EtcdUnit Layout = "etcd-unit"
	// Units has no kubeadm and no static pods: each component is a systemd service.
	Units Layout = "units"
	// K0s is one k0s controller that is also a worker. Unless it has embedded binaries, it runs the lab's.
	K0s Layout = "k0s"
)

// K0sEnv names the k0s binary, which the lab does not supply.
const K0sEnv = "KTRIAGE_K0S"

// Set implements [flag.Value].
func (l *Layout) Set(name string) error {
	if name == "stacked" {
		name = string(Stacked)
	}
	if !slices.Contains([]Layout{Stacked, EtcdUnit, Units, K0s}, Layout(name)) {
		return fmt.Errorf("no layout %q: there are stacked, %s, %s and %s", name, EtcdUnit, Units, K0s)
	}
	*l = Layout(name)
	return nil
}

func (l Layout) String() string {
	if l == Stacked {
		return "stacked"
	}
	return string(l)
}

// Services lists the systemd services of a node, in the order in which they start.
func (l Layout) Services() []string {
	switch l {
	case EtcdUnit:
		return []string{"containerd", "etcd", "kubelet"}
	case Units:
		return []string{"containerd", "etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy"}
	case K0s:
		return []string{"k0scontroller"}
	}
	return []string{"containerd", "kubelet"}
}

// StaticPods lists the programs that a node runs as static pods.
func (l Layout) StaticPods() []string {
	return slices.DeleteFunc([]string{"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"}, func(program string) bool {
		return l == K0s || slices.Contains(l.Services(), program)
	})
}

// usesKubeadm reports whether kubeadm sets the cluster up.
func (l Layout) usesKubeadm() bool { return l == Stacked || l == EtcdUnit }

// programs lists the binaries that a node needs beside those of a stacked one.
func (l Layout) programs(s Software) []string {
	etcd := []string{s.built.Etcd, s.built.Etcdctl, s.built.Etcdutl}
	switch l {
	case EtcdUnit:
		return etcd
	case Units, K0s:
		return append(etcd, s.program("kube-apiserver"), s.program("kube-controller-manager"), s.program("kube-scheduler"), s.program("kube-proxy"))
	}
	return nil
}

func (o Options) checkLayout() error {
	if o.Layout != Stacked && (o.Nodes != 1 || o.Production || o.Customised) {
		return errors.New("a lab with the layout " + o.Layout.String() + " has one node, and cannot be customised")
	}
	return nil
}

// copyK0s puts the user's binary where the layout's installation script finds it.
func (l *Lab) copyK0s() error {
	binary, err := os.ReadFile(os.Getenv(K0sEnv))
	if err != nil {
		return fmt.Errorf("the layout %s needs a k0s binary in $%s: %w", K0s, K0sEnv, err)
	}
	return os.WriteFile(l.Shared("k0s"), binary, 0o755)
}

// installLayout runs the layout's installation script, which is in its tree of rootfs.
func (l *Lab) installLayout(ctx context.Context) error {
	return l.Nodes[0].Run(ctx, "bash -eo pipefail install.sh; rm install.sh certificate.sh")
}

// initWithoutKubeadm does what kubeadm init does for the other layouts.
func (l *Lab) initWithoutKubeadm(ctx context.Context, s Software) error {
	if err := l.installLayout(ctx); err != nil {
		return err
	}
	if l.Options.Layout == K0s { // its containerd runs only now
		if err := l.Nodes[0].importImages(ctx, s); err != nil {
			return err
		}
	}
	if err := l.Nodes[0].Run(ctx, "cp .kube/config /shared/admin.conf"); err != nil {
		return err
	}
	return l.Workstation.Run(ctx, "mv /shared/admin.conf .kube/config")
}

// removeKubeadm leaves no trace of the program that printed CoreDNS's manifest.
func (l *Lab) removeKubeadm(ctx context.Context) error {
	return l.Nodes[0].Run(ctx, "umount /usr/bin/kubeadm; rm /usr/bin/kubeadm kubeadm.yaml")
}
