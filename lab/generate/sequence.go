package generate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"

	"github.com/ktriage/ktriage/lab/trial"
)

// A Deliberate change comes between the healthy record and a fault, and works. The repair of the fault must keep it.
type Deliberate struct {
	// UpgradeFrom is the minor version at which the cluster starts, if the change is an upgrade to the newest one.
	UpgradeFrom string        `json:"upgradeFrom"`
	Change      []FaultScript `json:"change"`
	// Kept succeeds while the whole change is in place.
	Kept []FaultScript `json:"kept"`
}

// isSequence reports whether the fault follows a deliberate change. f may be nil.
func (f *Fault) isSequence() bool {
	return f != nil && (f.UpgradeFrom != "" || len(f.Change) > 0 || len(f.Kept) > 0)
}

func (f Fault) validateSequence() error {
	errs := []error{f.validateScripts("run", f.Run), f.validateScripts("kept", f.Kept), f.validateOptionalScripts("undo", f.Undo)}
	if f.UpgradeFrom == "" || len(f.Change) > 0 {
		errs = append(errs, f.validateScripts("change", f.Change))
	}
	if _, err := kubeadm.FindRelease(f.UpgradeFrom); err != nil {
		errs = append(errs, fmt.Errorf("upgradeFrom: %w", err))
	}
	return errors.Join(errs...)
}

// A Survival says what became of a deliberate change.
type Survival string

// The survivals.
const (
	Kept Survival = "kept"
	Lost Survival = "lost"
	// Hidden means that the fault itself fails the test of the change, and has not been repaired.
	Hidden Survival = "hidden by the fault"
)

func survivalOf(keptBefore, keptAfter bool, effect Effect) Survival {
	switch {
	case keptAfter:
		return Kept
	case keptBefore || effect == Healed:
		return Lost
	}
	return Hidden
}

// trySequence runs a sequence once for each build, each time on a new cluster.
func (b *Bench) trySequence(ctx context.Context, c Change, j job) error {
	for i, build := range b.Plan.Builds {
		if !j.Needs(build) {
			continue
		}
		start := time.Now()
		a := &attempt{build: i, mode: WithRecord}
		verdict, err := b.runSequence(ctx, c, a)
		if err != nil {
			return err
		}
		result := Trial{Label: c.Label, Verdict: verdict, Repairs: map[Mode]Repair{WithRecord: a.result}, Seconds: trial.SecondsSince(start)}
		fmt.Fprintf(b.Log, "  %s done in %d s: %s\n", c.ID, result.Seconds, a.result.summary())
		if err := j.Save(build, result); err != nil {
			return err
		}
	}
	return nil
}

// runSequence records the cluster, makes the deliberate change and the fault, and pastes the repair. It returns what the fault broke.
func (b *Bench) runSequence(ctx context.Context, c Change, a *attempt) (Verdict, error) {
	if err := b.takeCluster(ctx, c.fault.UpgradeFrom); err != nil {
		return Verdict{}, err
	}
	if err := b.record(ctx, a); err != nil {
		return Verdict{}, err
	}
	if err := c.fault.Deliberate.make(ctx, b.shell(c.fault), b.prober, b.Log); err != nil {
		return Verdict{}, fmt.Errorf("the deliberate change: %w", err)
	}
	w, err := b.prepare(ctx, nil)
	if err != nil {
		return Verdict{}, err
	}
	fmt.Fprintln(b.Log, "  making the fault")
	if err := b.apply(ctx, c); err != nil {
		return Verdict{}, err
	}
	confirmed, before, err := b.awaitFault(ctx, c, w, []*attempt{a})
	if err != nil || !confirmed.verdict().Breaking() {
		return confirmed.verdict(), err
	}
	a.result.ClusterWide = confirmed.clusterWide(len(b.lab.Nodes))
	if len(a.lines) == 0 {
		a.result.Effect = Unchanged
	}
	isKept := func() bool { return b.shell(c.fault).run(ctx, c.fault.Kept) == nil }
	keptBefore := isKept()
	effect, err := b.repairOnce(ctx, w, before, []*attempt{a})
	a.result.Deliberate = survivalOf(keptBefore, isKept(), effect)
	return confirmed.verdict(), errors.Join(err, ctx.Err())
}

// takeCluster gets a healthy cluster of a minor version, or of the newest one, that no later trial will use.
func (b *Bench) takeCluster(ctx context.Context, kubernetes string) error {
	if kubernetes != "" {
		b.healthy = false
	}
	b.kubernetes = kubernetes
	_, err := b.Ready(ctx)
	b.kubernetes = ""
	b.healthy = false
	return err
}

// make returns once the cluster works with the change.
func (d Deliberate) make(ctx context.Context, shell faultShell, p *prober, log io.Writer) error {
	fmt.Fprintln(log, "  making the deliberate change")
	if d.UpgradeFrom != "" {
		if err := p.lab.Upgrade(ctx, "", log); err != nil {
			return err
		}
	}
	if err := shell.run(ctx, d.Change); err != nil {
		return err
	}
	if err := p.awaitHealth(ctx, true); err != nil {
		return err
	}
	return shell.run(ctx, d.Kept)
}
