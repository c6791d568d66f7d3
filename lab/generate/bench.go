package generate

import (
	"context"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"

	"github.com/ktriage/ktriage/lab/trial"
)

// A Bench is the [Grader] of a kubeadm lab.
type Bench struct {
	Plan *Plan
	*trial.Site
	// Idle is the least time from a change to the idle run.
	Idle time.Duration
	// Quick keeps only the plain and the remote run, and so shows ktriage no harmless change.
	Quick bool
	// DoctorFlags are added to every run of doctor.
	DoctorFlags []string
	// Record is a directory for recordings of the last build's plain runs. It is optional.
	Record string
	// KeepLab leaves a healthy lab running, for the next run to use.
	KeepLab bool
	// Wait is how long a cluster has to heal after a repair.
	Wait time.Duration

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

// Faults implements [trial.Grader].
func (b *Bench) Faults(ctx context.Context) ([]Label, error) {
	if !b.Plan.isDerived() {
		return b.Plan.order(nil), nil
	}
	changes, err := b.Ready(ctx)
	return b.Plan.order(changes), err
}

// Ready makes the cluster healthy, if need be by replacing it, and returns its changes.
func (b *Bench) Ready(ctx context.Context) ([]Change, error) {
	if b.healthy {
		return b.changes, nil
	}
	if err := b.up(ctx); err != nil {
		return nil, err
	}
	b.inventory = Inventory{}
	for _, m := range b.lab.Nodes {
		n, err := readNode(ctx, m, b.Plan.Layout)
		if err != nil {
			return nil, err
		}
		b.inventory.Nodes = append(b.inventory.Nodes, n)
	}
	var err error
	if b.prober, err = newProber(ctx, b.lab); err != nil {
		return nil, fmt.Errorf("create the workload: %w", err)
	}
	if err := b.inventory.readObjects(ctx, b.prober.root); err != nil {
		return nil, err
	}
	if b.Plan.Chronic {
		if err := b.lab.AddChronicTrouble(ctx); err != nil {
			return nil, fmt.Errorf("add chronic trouble: %w", err)
		}
	}
	if err := b.prober.awaitHealth(ctx, true); err != nil {
		return nil, err
	}
	if err := b.installBuilds(ctx); err != nil {
		return nil, err
	}
	if b.Plan.ThroughFix {
		return b.prepareEdits(ctx)
	}
	if b.Plan.Repairs {
		if err := b.saveConfiguration(ctx); err != nil {
			return nil, err
		}
	}
	if b.Plan.Scripted != "" {
		b.changes, b.healthy = b.Plan.scriptedChanges(), true
		return b.changes, nil
	}
	b.changes, b.healthy = Derive(b.inventory, b.Plan.Seed), true
	fmt.Fprintf(b.Log, "the cluster is healthy, and has %d changes of these kinds\n", len(b.Plan.Seed.Order(b.changes, b.Plan.Kinds)))
	return b.changes, nil
}

func (b *Bench) prepareEdits(ctx context.Context) (changes []Change, err error) {
	if err := runScript(ctx, b.lab.Nodes[0], "FILES="+editFilesDir+"\n"+editFilesScript); err != nil {
		return nil, err
	}
	b.changes, err = b.inventory.editChanges(b.Plan.Sample())
	b.healthy = err == nil
	return b.changes, err
}

// up takes over a lab that an earlier run has kept, or creates one.
func (b *Bench) up(ctx context.Context) (err error) {
	if b.lab, err = b.TakeOver(ctx, b.Plan.name()); err != nil || b.lab != nil {
		return err
	}
	b.lab, err = b.Up(ctx, kubeadm.Options{Nodes: b.Plan.Nodes, Layout: b.Plan.Layout, Kubernetes: b.kubernetes})
	return err
}

// Close removes or keeps the lab.
func (b *Bench) Close(ctx context.Context) error {
	isUnchanged := b.healthy || b.changes == nil
	if b.KeepLab && b.lab != nil && isUnchanged {
		return b.Keep(b.Plan.name())
	}
	return b.Site.Close(ctx)
}
