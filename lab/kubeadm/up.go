package kubeadm

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"
)

// Up installs the software, creates a cluster in the new directory dir and waits until its pods are ready.
// After an error the machines stay up for inspection; Down removes them.
func Up(ctx context.Context, dir string, o Options, progress io.Writer) (*Lab, error) {
	l, err := newLab(dir, o)
	if err != nil {
		return nil, err
	}
	if _, err := os.Lstat(l.Dir); err == nil {
		return nil, fmt.Errorf("%s exists: run lab kubeadm down, or set %s to a new directory", l.Dir, DirEnv)
	}
	if err := Preflight(ctx, l.Dir, o.Nodes+o.Workers); err != nil {
		return nil, err
	}
	s, err := Install(ctx, l.release, progress)
	if err != nil {
		return nil, err
	}
	type step struct {
		name string
		run  func(context.Context) error
	}
	steps := []step{
		{"create " + l.Dir, l.create},
		{"boot the machines", func(ctx context.Context) error {
			return each(l.machines(), func(m Machine) error { return l.boot(ctx, m, s) })
		}},
		{"connect the machines", l.connect},
		{"set up SSH", l.installSSH},
		{"load the images", func(ctx context.Context) error {
			return each(l.AllNodes(), func(m Machine) error { return l.provision(ctx, m, s) })
		}},
		{"start the control plane", func(ctx context.Context) error {
			switch {
			case o.Production:
				return l.initProduction(ctx, progress)
			case !o.Layout.usesKubeadm():
				return l.initWithoutKubeadm(ctx, s)
			}
			return l.initCluster(ctx)
		}},
		{"kubeadm join", l.joinNodes},
		{"join the workers", l.joinWorkers},
		{"wait for the Service proxy", l.awaitServiceProxy},
		{"install the pod network", func(ctx context.Context) error { return l.installNetworkPods(ctx, s, progress) }},
		{"install CoreDNS", l.installDNS},
		{"wait for the pods", l.awaitPods},
	}
	if o.AddOns {
		addOnSoftware, err := s.InstallAddOns(ctx, progress)
		if err != nil {
			return nil, err
		}
		steps = append(steps, step{"start the add-ons", func(ctx context.Context) error {
			return l.startAddOns(ctx, addOnSoftware)
		}})
	}
	start := time.Now()
	for _, step := range steps {
		fmt.Fprintf(progress, "%4.0fs %s\n", time.Since(start).Seconds(), step.name)
		if err := step.run(ctx); err != nil {
			return nil, fmt.Errorf("%s: %w", step.name, err)
		}
	}
	fmt.Fprintf(progress, "%4.0fs ready\n", time.Since(start).Seconds())
	return l, nil
}

func (l *Lab) create(context.Context) error {
	if err := os.MkdirAll(l.Shared(""), 0o700); err != nil {
		return err
	}
	if err := l.saveOptions(); err != nil {
		return err
	}
	if l.Options.Layout == K0s {
		if err := l.copyK0s(); err != nil {
			return err
		}
	}
	if l.Options.Ktriage == "" {
		return nil
	}
	binary, err := os.ReadFile(l.Options.Ktriage)
	if err != nil {
		return err
	}
	return os.WriteFile(l.Shared("ktriage"), binary, 0o755)
}

// provision does what an administrator does before running kubeadm.
func (l *Lab) provision(ctx context.Context, m Machine, s Software) error {
	script := "mkdir -p /opt/cni /etc/cni/net.d; ln -s /usr/lib/cni /opt/cni/bin"
	if !l.Options.NoCNI && !l.hasNetworkPods() {
		script += "; cp 10-lab.conflist /etc/cni/net.d"
	}
	if l.Options.Layout == K0s {
		return m.Run(ctx, script)
	}
	if err := m.Run(ctx, script+"; mkdir -p /etc/kubernetes/manifests; systemctl enable kubelet containerd; systemctl start containerd"); err != nil {
		return err
	}
	return m.importImages(ctx, s)
}

func (l *Lab) initCluster(ctx context.Context) error {
	if len(l.Nodes) > 1 {
		if err := l.Workstation.Run(ctx, "systemctl start haproxy"); err != nil {
			return err
		}
	}
	if l.Options.Layout == EtcdUnit {
		if err := l.installLayout(ctx); err != nil {
			return err
		}
	}
	switch {
	case !l.Options.Customised:
		return l.kubeadmInit(ctx, "")
	case l.Options.Nodes > 1:
		return l.kubeadmInit(ctx, customise)
	}
	return l.kubeadmInit(ctx, customise+customiseGates)
}

// kubeadmInit runs edits, unless it is empty, once the manifests are written and before the kubelet starts.
func (l *Lab) kubeadmInit(ctx context.Context, edits string) error {
	skip := "addon/coredns"
	if l.Options.Production {
		skip += ",addon/kube-proxy"
	}
	if edits != "" {
		if err := l.Nodes[0].Run(ctx, firstPhases+faultHelpers+edits); err != nil {
			return err
		}
		skip += ",preflight,certs,kubeconfig,etcd,control-plane"
	}
	err := l.Nodes[0].Run(ctx, `kubeadm init --config kubeadm.yaml --skip-token-print --skip-phases=`+skip+`
		cp /etc/kubernetes/admin.conf .kube/config
		cp /etc/kubernetes/admin.conf /shared`)
	if err != nil {
		return err
	}
	return l.Workstation.Run(ctx, "mv /shared/admin.conf .kube/config")
}

// joinNodes adds one node at a time: etcd accepts only one learner.
func (l *Lab) joinNodes(ctx context.Context) error {
	if len(l.Nodes) == 1 {
		return nil
	}
	join, err := l.Nodes[0].Output(ctx, `key=$(kubeadm init phase upload-certs --upload-certs --config kubeadm.yaml)
		kubeadm token create --print-join-command --certificate-key "$(tail -n1 <<<"$key")"`)
	if err != nil {
		return err
	}
	for _, m := range l.Nodes[1:] {
		if err := m.Run(ctx, join+l.release.joinFlags()+"\ncp /etc/kubernetes/admin.conf .kube/config"); err != nil {
			return err
		}
	}
	return nil
}

// awaitServiceProxy precedes the pods that use the API server's Service: a connection that is opened earlier hangs for 30s.
func (l *Lab) awaitServiceProxy(ctx context.Context) error {
	return each(l.AllNodes(), func(m Machine) error { return m.Await(ctx, "iptables-save -t nat | grep default/kubernetes") })
}

func (l *Lab) installDNS(ctx context.Context) error {
	var edit string
	if !l.release.isCompiled() { // conda-forge's CoreDNS predates the cache plugin's "disable" option
		edit = `/disable (success|denial)/d`
	}
	if l.Options.Production {
		edit += `; 0,/name: coredns/s//name: ` + ProductionDNS + `/` // the Deployment comes first
	}
	// kubeadm 1.30 refuses --config here.
	err := l.Nodes[0].Run(ctx, `kubeadm init phase addon coredns --kubernetes-version=`+l.release.Kubernetes+` --print-manifest |
		sed -E '`+edit+`' | kubectl create -f -`)
	if err != nil || l.Options.Layout.usesKubeadm() {
		return err
	}
	return l.removeKubeadm(ctx)
}

func (l *Lab) awaitPods(ctx context.Context) error {
	want := len(l.Options.Layout.StaticPods()) * len(l.Nodes)
	if l.Options.Layout != Units {
		want += len(l.Nodes) // kube-proxy or keepalived
	}
	if !l.Options.Production {
		want += len(l.Workers) // kube-proxy
	}
	if l.hasNetworkPods() {
		want += len(l.AllNodes())
	}
	if !l.Options.NoCNI {
		want += 2 // CoreDNS
	}
	return l.Workstation.Await(ctx, fmt.Sprintf(`pods=$(kubectl -n kube-system get pods); echo "$pods"
		[ "$(grep -cE ' ([0-9])/\1 +Running' <<<"$pods")" = %d ]`, want))
}
