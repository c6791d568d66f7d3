package generate

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/lab/trial"
)

// An Outcome is how ktriage fix ended.
type Outcome string

// The outcomes.
const (
	Refused     Outcome = "refused"
	RolledBack  Outcome = "rolled back"
	Unfinished  Outcome = "failed, not rolled back"
	NotVerified Outcome = "not verified"
	Verified    Outcome = "verified"
)

// An EditResult is what ktriage fix did with a change. The trial's Verdict describes the cluster as ktriage has left it.
type EditResult struct {
	Outcome Outcome `json:"outcome"`
	Output  string  `json:"output"`
	// Lost says when and how the bare pod or its file was lost. It is empty if both remain.
	Lost string `json:"lost,omitempty"`
}

const (
	// editTimeout is ktriage's default. A harmless edit of the only API server or etcd member can take over 100 s.
	editTimeout = 3 * time.Minute
	// fixLimit ends a ktriage that hangs. It is far above an edit and its rollback.
	fixLimit = 3 * editTimeout
	// editSettleLimit lets the leaders that lost their Leases during an edit start again.
	editSettleLimit = 30 * time.Second
)

// tryEdit makes a change with ktriage fix, probes the cluster, and undoes the change if ktriage has kept it.
func (b *Bench) tryEdit(ctx context.Context, c Change, j job) error {
	start := time.Now()
	result := Trial{Label: c.Label}
	b.healthy = false
	err := b.prober.ensureBarePod(ctx)
	if err != nil {
		return fmt.Errorf("start the bare pod: %w", err)
	}
	if result.Edit, err = b.runFix(ctx, c); err != nil {
		return err
	}
	fixTook, outcome := time.Since(start), result.Edit.Outcome
	checkBarePod := func(when string) {
		losses, unseen := b.prober.barePodLosses(ctx)
		if err = errors.Join(err, unseen); len(losses) > 0 {
			result.Edit.Lost = when + ": " + strings.Join(losses, ", ")
		}
	}
	checkBarePod("while ktriage ran")

	kept := outcome == Verified || outcome == NotVerified
	if kept {
		err = errors.Join(err, b.recreate(ctx, c.Recreate))
	}
	result.Verdict, result.Transient = b.probeAfterEdit(ctx, outcome)
	checkBarePod("during the probes")

	if kept {
		failure := b.undo(ctx, c, result)
		if b.healthy = failure == nil; !b.healthy {
			fmt.Fprintf(b.Log, "  the cluster has not recovered: %v\n", failure)
		}
		checkBarePod("while the lab undid the edit")
	} else {
		b.healthy = outcome != Unfinished && !result.Breaking() // an unfinished edit would block the next
	}
	result.Seconds = int(time.Since(start).Seconds())
	fmt.Fprintf(b.Log, "  %s: %s after %.0f s; %s; done in %d s\n", c.ID, outcome, fixTook.Seconds(), result.effect(), result.Seconds)
	if err != nil {
		return err
	}
	return j.Save(j.Builds[0], result)
}

// probeAfterEdit also reports whether a probe failed only at first.
func (b *Bench) probeAfterEdit(ctx context.Context, outcome Outcome) (v Verdict, transient bool) {
	found := b.prober.settle(ctx, time.Now().Add(-renewDeadline), editSettleLimit, nil, nil)
	if outcome != Refused && !found.verdict().Breaking() {
		found = b.prober.exercise(ctx)
	}
	if v = found.verdict(); !v.Breaking() {
		return v, false
	}
	v = b.prober.exercise(ctx).verdict()
	return v, !v.Breaking()
}

// runFix saves the command and its output with the results.
func (b *Bench) runFix(ctx context.Context, c Change) (*EditResult, error) {
	ctx, cancel := context.WithTimeout(ctx, fixLimit)
	defer cancel()
	build := b.subjects[0]
	args := slices.Concat([]string{build.program(), "fix"}, c.Fix, []string{"--yes", "--timeout=" + editTimeout.String()})
	cmd := b.lab.Nodes[0].Command(ctx, args...)
	output, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		return nil, fmt.Errorf("run %s: %w", build.Name, err)
	}
	saved := filepath.Join(b.Plan.store.Captures(c.ID), build.ID+".txt")
	transcript := fmt.Appendf(nil, "%q\n%s%s\n", args, output, cmd.ProcessState)
	if err := trial.WriteFile(saved, transcript, 0o644); err != nil {
		return nil, err
	}
	outcome, err := outcomeOf(cmd.ProcessState.ExitCode(), string(output))
	return &EditResult{Outcome: outcome, Output: string(output)}, err
}

func outcomeOf(exit int, output string) (Outcome, error) {
	switch {
	case exit == 0 && strings.Contains(output, " is verified\n"):
		return Verified, nil
	case exit == 0 && strings.Contains(output, " is applied, but not verified"):
		return NotVerified, nil
	case exit == 4:
		return Refused, nil
	case exit == 5 && strings.Contains(output, "the previous content was restored"):
		return RolledBack, nil
	case exit == 5:
		return Unfinished, nil
	}
	return "", fmt.Errorf("ktriage fix exits %d: %s", exit, output)
}
