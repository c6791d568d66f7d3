package generate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// A Bench is the [Cluster] of a kubeadm lab.
type Bench struct {
	Run *Run
	// Dir is the lab's directory.
	Dir string
	// Idle is the least time from a change to the idle run.
	Idle time.Duration
	// Quick keeps only the plain and the remote run, and so shows ktriage no harmless change.
	Quick bool
	// DoctorFlags are added to every run of doctor.
	DoctorFlags []string
	// Record is a directory for recordings of the last build's plain runs. It is optional.
	Record string
	// Keep leaves a healthy lab running, for the next run to use.
	Keep bool
	// Wait is how long a cluster has to heal after a repair.
	Wait time.Duration
	Log  io.Writer

	lock      *os.File
	lab       *kubeadm.Lab
	inventory Inventory
	prober    *prober
	changes   []Change
	// healthy is unset from a change until the probes pass again.
	healthy  bool
	subjects []*subject
	// kubernetes is the minor version of the next new cluster. Empty means the newest.
	kubernetes string
	// original has each node's configuration files as they were on the new cluster, in a series of repairs.
	original map[string]map[string]NodeFile
}

// ownerFile marks a lab as the generator's. It holds the series' directory while the lab is idle and fit for that series.
const ownerFile = "generator"

// Ready implements [Cluster].
func (b *Bench) Ready(ctx context.Context) ([]Change, error) {
	if b.healthy {
		return b.changes, nil
	}
	if err := b.up(ctx); err != nil {
		return nil, err
	}
	b.inventory = Inventory{}
	for _, m := range b.lab.Nodes {
		n, err := readNode(ctx, m, b.Run.Layout)
		if err != nil {
			return nil, err
		}
		b.inventory.Nodes = append(b.inventory.Nodes, n)
	}
	var err error
	if b.prober, err = newProber(ctx, b.lab, b.inventory.Nodes[0]); err != nil {
		return nil, fmt.Errorf("create the workload: %w", err)
	}
	if err := b.inventory.readObjects(ctx, b.prober.root); err != nil {
		return nil, err
	}
	if b.Run.Chronic {
		if err := b.lab.AddChronicTrouble(ctx); err != nil {
			return nil, fmt.Errorf("add chronic trouble: %w", err)
		}
	}
	if err := b.awaitHealth(ctx, true); err != nil {
		return nil, err
	}
	if err := b.installBuilds(ctx); err != nil {
		return nil, err
	}
	if b.Run.ThroughFix {
		return b.prepareEdits(ctx)
	}
	if b.Run.Repairs {
		if err := b.saveConfiguration(ctx); err != nil {
			return nil, err
		}
	}
	if b.Run.Scripted != "" {
		b.changes, b.healthy = b.Run.scriptedChanges(), true
		return b.changes, nil
	}
	b.changes, b.healthy = Derive(b.inventory, b.Run.Seed), true
	fmt.Fprintf(b.Log, "the cluster is healthy, and has %d changes of these kinds\n", len(b.Run.Seed.Order(b.changes, b.Run.Kinds)))
	return b.changes, nil
}

func (b *Bench) prepareEdits(ctx context.Context) (changes []Change, err error) {
	if err := runScript(ctx, b.lab.Nodes[0], "FILES="+editFilesDir+"\n"+editFilesScript); err != nil {
		return nil, err
	}
	b.changes, err = b.inventory.editChanges(b.Run.Sample())
	b.healthy = err == nil
	return b.changes, err
}

// up takes over a lab that an earlier run has kept, or replaces one that it has left. It touches no other.
func (b *Bench) up(ctx context.Context) error {
	if b.lock == nil {
		lock, err := kubeadm.Lock(b.Dir)
		if err != nil {
			return err
		}
		b.lock = lock
	}
	owner := filepath.Join(b.Dir, ownerFile)
	kept, err := os.ReadFile(owner)
	if err == nil && string(kept) == b.Run.dir("") {
		if lab, err := kubeadm.Open(b.Dir); err == nil && lab.Nodes[0].Run(ctx, "true") == nil {
			b.lab = lab
			return os.WriteFile(owner, nil, 0o644)
		}
	}
	if err == nil {
		if err := kubeadm.Down(ctx, b.Dir); err != nil {
			return err
		}
	}
	_, absent := os.Lstat(b.Dir)
	if b.lab, err = kubeadm.Up(ctx, b.Dir, kubeadm.Options{Nodes: b.Run.Nodes, Layout: b.Run.Layout, Kubernetes: b.kubernetes}, b.Log); err == nil {
		return os.WriteFile(owner, nil, 0o644)
	}
	if absent != nil {
		err = errors.Join(err, kubeadm.Down(context.WithoutCancel(ctx), b.Dir))
	}
	return err
}

// Close removes or keeps the lab.
func (b *Bench) Close(ctx context.Context) error {
	if b.lock != nil {
		defer b.lock.Close()
	}
	switch {
	case b.lab == nil:
		return nil
	case b.Keep && (b.healthy || b.changes == nil):
		return os.WriteFile(filepath.Join(b.Dir, ownerFile), []byte(b.Run.dir("")), 0o644)
	}
	return kubeadm.Down(context.WithoutCancel(ctx), b.Dir)
}
