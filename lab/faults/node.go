package faults

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
)

// Node lists the ways in which the API server of a node can be gone, which
// ktriage is to tell on that node, cp-1, without it; and a node that is well.
func Node() []Fault {
	return []Fault{
		nodeHealthy,
		nodeEtcdDown,
		nodeEtcdGone,
		nodeQuorumLost,
		nodeFrozen,
		nodeEtcdFrozen,
		nodeOOMKilled,
		nodeBadFlag,
		nodePortTaken,
		nodeManifestBroken,
		nodeWrongEtcdCert,
		nodeEtcdCertExpired,
		nodeCertsExpired,
		nodeDiskFull,
	}
}

// nodeLab is as kubeadm makes a control plane: each API server knows the etcd
// member of its own node only. There is no more in it than what these faults need.
func nodeLab(o *cluster.Options) {
	o.StackedEtcd, o.Bare = true, true
	o.ControllerManagers, o.Schedulers, o.Workers = 1, 1, 1
}

// firstEtcd is the member that the first API server asks.
func firstEtcd(lab *cluster.Lab) cluster.Component {
	return lab.Options.Components(cluster.Etcd)[0]
}

// waitSays waits until the first API server does not answer and a component has
// written a text, in its log on its node.
func waitSays(ctx context.Context, lab *cluster.Lab, c cluster.Component, text string) error {
	return cluster.Until(ctx, effectTimeout, "an API server that does not answer, and why", func(ctx context.Context) error {
		return checkOutage(ctx, lab, c, text)
	})
}

// checkOutage returns nil if the first API server is not ready and the component has logged the text.
func checkOutage(ctx context.Context, lab *cluster.Lab, c cluster.Component, text string) error {
	if lab.Probe(ctx, firstAPIServer(lab)) == nil {
		return errors.New("it is ready")
	}
	logs, err := filepath.Glob(filepath.Join(lab.Options.NodeDir(c.Node), "var/log/pods/kube-system_"+c.Name()+"_*", string(c.Kind), "*.log"))
	if err != nil {
		return err
	}
	for _, path := range logs {
		if b, err := os.ReadFile(path); err == nil && bytes.Contains(b, []byte(text)) {
			return nil
		}
	}
	return fmt.Errorf("%s has not written %q", c.Name(), text)
}

// restart starts components again, as they are configured.
func restart(ctx context.Context, lab *cluster.Lab, components ...cluster.Component) error {
	for _, c := range components {
		if err := lab.Reconfigure(ctx, c, nil); err != nil {
			return err
		}
	}
	return nil
}

// oneYear is how long certificates last that are made anew.
const oneYear = 365 * 24 * time.Hour
