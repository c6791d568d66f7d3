package kubeadm

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
)

const (
	// MaxWorkers keeps their addresses below those that faults use.
	MaxWorkers = 20

	networkImage = "registry.lab.test/pod-network:1"
)

// AllNodes lists the control-plane nodes, and then the workers.
func (l *Lab) AllNodes() []Machine { return slices.Concat(l.Nodes, l.Workers) }

// AppNodes lists the nodes that run applications: the workers, or without any the control-plane nodes.
func (l *Lab) AppNodes() []Machine {
	if len(l.Workers) > 0 {
		return l.Workers
	}
	return l.Nodes
}

// AppTolerations is the JSON list of the tolerations with which a pod runs on [Lab.AppNodes].
func (l *Lab) AppTolerations() string {
	if len(l.Workers) > 0 {
		return "[]"
	}
	return `[{"key": "node-role.kubernetes.io/control-plane", "operator": "Exists"}]`
}

func (o Options) checkWorkers() error {
	switch {
	case o.Workers < 0 || o.Workers > MaxWorkers:
		return fmt.Errorf("a lab has 0 to %d workers, not %d", MaxWorkers, o.Workers)
	case o.Workers > 0 && !o.Layout.usesKubeadm():
		return errors.New("a lab with the layout " + o.Layout.String() + " cannot have workers")
	}
	return nil
}

// writeDiscoveryFile makes a kubeconfig with a bootstrap token. Discovery by token alone needs anonymous requests, which a production lab refuses.
const writeDiscoveryFile = `token=$(kubeadm token create)
kubectl config view --raw --minify -o json | jq --arg token $token '.users[0].user = {token: $token}' >/shared/discovery.json`

// joinWorkers leaves no file on a worker that only a control-plane node has.
func (l *Lab) joinWorkers(ctx context.Context) error {
	if len(l.Workers) == 0 {
		return nil
	}
	if err := l.Nodes[0].Run(ctx, writeDiscoveryFile); err != nil {
		return err
	}
	defer os.Remove(l.Shared("discovery.json"))
	err := each(l.Workers, func(m Machine) error {
		return m.Run(ctx, "rm kubeadm.yaml 10-lab.conflist; kubeadm join --discovery-file /shared/discovery.json"+l.release.joinFlags())
	})
	if err != nil || !l.Options.Production {
		return err
	}
	return l.finishProductionWorkers(ctx)
}

// hasNetworkPods reports whether a DaemonSet sets up the pod network. Otherwise the lab writes the CNI files and routes.
func (l *Lab) hasNetworkPods() bool { return len(l.Workers) > 0 && !l.Options.NoCNI }

// installNetworkPods needs the Service proxy on every node.
func (l *Lab) installNetworkPods(ctx context.Context, s Software, progress io.Writer) error {
	if !l.hasNetworkPods() {
		return nil
	}
	agent := image{name: networkImage, files: map[string]string{"/busybox": s.debian("/usr/bin/busybox"), "/usr/bin/kubectl": s.program("kubectl")}}
	dir, err := cached("network-image", fmt.Sprint(agent), progress, func(dir string) error {
		s.addLibraries(ctx, agent)
		return agent.save(filepath.Join(dir, agent.fileName()))
	})
	if err != nil {
		return err
	}
	archives := archivePaths(dir, []image{agent})
	if err := each(l.AllNodes(), func(m Machine) error { return m.importArchives(ctx, archives) }); err != nil {
		return err
	}
	return l.Workstation.Run(ctx, "kubectl create -f network.yaml")
}
