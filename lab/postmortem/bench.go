package postmortem

import (
	"context"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"

	"github.com/ktriage/ktriage/lab/trial"
)

// onset is the least time from an injection to doctor. Nobody is called to an incident sooner.
const onset = time.Minute

// A Bench is the [Cluster] of a kubeadm lab.
type Bench struct {
	Site  *trial.Site
	Build trial.Build
	// Store says where reports and captures go.
	Store *trial.Store[Result]

	lab     *kubeadm.Lab
	healthy bool
}

// Ready implements [Cluster].
func (b *Bench) Ready(ctx context.Context) (err error) {
	if b.healthy {
		return nil
	}
	if b.lab, err = b.Site.Up(ctx, kubeadm.Options{Nodes: len(nodeNames)}); err != nil {
		return err
	}
	if err := b.lab.CreateWorkload(ctx); err != nil {
		return fmt.Errorf("create the workload: %w", err)
	}
	if err := b.lab.AddChronicTrouble(ctx); err != nil {
		return fmt.Errorf("add chronic trouble: %w", err)
	}
	if err := awaitHealth(ctx, b.lab); err != nil {
		return err
	}
	if !b.Build.IsRehearsal() {
		if err := b.recordHealthyRun(ctx); err != nil {
			return err
		}
	}
	b.healthy = true
	return nil
}

// Break implements [Cluster].
func (b *Bench) Break(ctx context.Context, in Incident) error {
	b.healthy = false
	if err := execute(ctx, b.lab, kubeadm.Machine.Run, stepLimit, in.Inject...); err != nil {
		return fmt.Errorf("inject: %w", err)
	}
	if err := trial.Sleep(ctx, onset); err != nil {
		return err
	}
	if err := execute(ctx, b.lab, kubeadm.Machine.Await, effectLimit, in.Effect...); err != nil {
		return fmt.Errorf("wait for the effect: %w", err)
	}
	return nil
}

// Undo implements [Cluster].
func (b *Bench) Undo(ctx context.Context, in Incident) error {
	if err := execute(ctx, b.lab, kubeadm.Machine.Run, stepLimit, in.Undo...); err != nil {
		return fmt.Errorf("undo: %w", err)
	}
	err := awaitHealth(ctx, b.lab)
	b.healthy = err == nil
	return err
}

// Close implements [Cluster].
func (b *Bench) Close(ctx context.Context) error { return b.Site.Close(ctx) }
