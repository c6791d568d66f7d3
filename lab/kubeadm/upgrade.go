package kubeadm

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"
)

// A Stage is a step of "Upgrading kubeadm clusters" on one node. One that has failed can be repeated.
type Stage string

const (
	RunKubeadm     Stage = "kubeadm upgrade"
	Drain          Stage = "drain"
	ReplaceKubelet Stage = "replace the kubelet"
	Uncordon       Stage = "uncordon"
)

// Stages lists them in order.
func Stages() []Stage { return []Stage{RunKubeadm, Drain, ReplaceKubelet, Uncordon} }

// An Upgrade is one in progress. Run each stage on each node, then call Finish.
type Upgrade struct {
	// ManifestTimeout is how long kubeadm waits for a static pod before it rolls back. Zero means kubeadm's default.
	ManifestTimeout time.Duration

	lab *Lab
	to  Software
}

// Upgrade takes the cluster to the next minor version, one node at a time.
func (l *Lab) Upgrade(ctx context.Context, line string, progress io.Writer) error {
	u, err := l.PrepareUpgrade(ctx, line, progress)
	if err != nil {
		return err
	}
	start := time.Now()
	for _, m := range l.AllNodes() {
		for _, stage := range Stages() {
			fmt.Fprintf(progress, "%4.0fs %s: %s\n", time.Since(start).Seconds(), m.Name, stage)
			err := u.Run(ctx, m, stage)
			if err != nil && stage == Drain { // an API server has just restarted
				err = poll(ctx, waitLimit, func(ctx context.Context) error { return u.Run(ctx, m, stage) })
			}
			if err != nil {
				return err
			}
		}
	}
	return u.Finish(ctx)
}

// PrepareUpgrade installs the images and the kubeadm of the next minor version, and pins its etcd. It restarts nothing.
func (l *Lab) PrepareUpgrade(ctx context.Context, line string, progress io.Writer) (*Upgrade, error) {
	to, err := FindRelease(line)
	if err != nil {
		return nil, err
	}
	s, err := Install(ctx, to, progress)
	if err != nil {
		return nil, err
	}
	err = each(l.AllNodes(), func(m Machine) error {
		if err := m.importImages(ctx, s); err != nil {
			return err
		}
		return m.replacePrograms(ctx, s, "kubeadm")
	})
	if err != nil {
		return nil, err
	}
	// kubeadm keeps an etcd whose tag is pinned in its configuration.
	return &Upgrade{lab: l, to: s}, l.Workstation.Run(ctx, fmt.Sprintf(`kubectl -n kube-system get configmap kubeadm-config -o yaml |
		sed 's/imageTag: %s/imageTag: %s/' | kubectl replace -f -`, l.release.etcdTag(), to.etcdTag()))
}

// Run carries out a stage. Only Uncordon waits for the new kubelet.
func (u *Upgrade) Run(ctx context.Context, m Machine, stage Stage) error {
	version := u.to.release.Kubernetes
	switch stage {
	case RunKubeadm:
		args := "node"
		if m == u.lab.Nodes[0] {
			args = "apply --yes " + version
		}
		if u.ManifestTimeout > 0 {
			const write = "echo 'apiVersion: kubeadm.k8s.io/%s\nkind: UpgradeConfiguration\ntimeouts: {upgradeManifests: %s}' >upgrade.yaml"
			if err := m.Run(ctx, fmt.Sprintf(write, u.to.release.configAPI, u.ManifestTimeout)); err != nil {
				return err
			}
			args += " --config=upgrade.yaml"
		}
		return m.Run(ctx, "kubeadm upgrade "+args+" --skip-phases=addon/coredns")
	case Drain:
		drain := "kubectl drain --ignore-daemonsets --timeout=1m " + m.Name
		if u.lab.Options.AddOns {
			drain += " --delete-emptydir-data" // metrics-server and Kueue have emptyDir volumes
		}
		return u.lab.Workstation.Run(ctx, drain)
	case ReplaceKubelet:
		if err := m.replacePrograms(ctx, u.to, "kubelet", "kubectl"); err != nil {
			return err
		}
		return m.Run(ctx, "systemctl restart kubelet")
	case Uncordon:
		return u.lab.Workstation.Await(ctx, fmt.Sprintf(`kubectl get node %[1]s | grep ' Ready.*%[2]s'; kubectl uncordon %[1]s`, m.Name, version))
	}
	return fmt.Errorf("no upgrade stage %q", stage)
}

// Finish upgrades CoreDNS and waits for the pods.
func (u *Upgrade) Finish(ctx context.Context) error {
	l, to := u.lab, u.to.release
	l.release, l.Options.Kubernetes = to, to.Line()
	if err := l.saveOptions(); err != nil {
		return err
	}
	err := l.Workstation.Await(ctx, `kubectl -n kube-system set image deployment/coredns coredns=`+to.coreDNS+`
		kubectl -n kube-system rollout status deployment/coredns --timeout=3m
		kubectl -n kube-system rollout status daemonset/kube-proxy --timeout=3m`)
	if err != nil {
		return err
	}
	return l.awaitPods(ctx)
}

// replacePrograms stands for the package manager. The programs that a machine boots with are mount points.
func (m Machine) replacePrograms(ctx context.Context, s Software, names ...string) error {
	for _, name := range names {
		program, err := os.Open(s.program(name))
		if err != nil {
			return err
		}
		cmd := m.Command(ctx, "bash", "-ec", `! mountpoint -q $0 || umount --lazy $0
			rm $0; cat >$0; chmod +x $0; sync $0`, "/usr/bin/"+name)
		cmd.Stdin = program
		_, err = output(cmd)
		program.Close()
		if err != nil {
			return fmt.Errorf("install %s on %s: %w", name, m.Name, err)
		}
	}
	return nil
}
