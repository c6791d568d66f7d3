package generate

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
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

// An EditResult is what ktriage fix did with a change. The trial's Verdict describes the cluster with the change in effect.
type EditResult struct {
	Outcome Outcome `json:"outcome"`
	Output  string  `json:"output"`
	// Recovered is set if the probes passed after a rollback, without help from the lab.
	Recovered bool `json:"recovered,omitempty"`
}

// editTimeout is long enough for a harmless restart of the only API server.
const editTimeout = 100 * time.Second

// pausedLine is printed by pausingScript.
const pausedLine = "lab: ktriage is paused"

// pausingScript runs ktriage, and stops it as it announces a rollback, until a line arrives on standard input.
const pausingScript = `exec 3< <(exec "$0" "$@" 2>&1 </dev/null); pid=$!
while IFS= read -r line <&3; do
	if [[ $line == *": restoring: "* ]]; then kill -STOP $pid; echo "` + pausedLine + `"; read -r; kill -CONT $pid; fi
	echo "$line"
done
wait $pid`

// tryEdit makes a change with ktriage fix, and probes the cluster while the change is in effect.
func (b *Bench) tryEdit(ctx context.Context, c Change) ([]Trial, error) {
	start, trial := time.Now(), Trial{Label: c.Label}
	b.healthy = false
	probe := func(patience time.Duration) {
		found := b.settle(ctx, start, patience, c.Nodes, c.Restart)
		if !found.verdict().Breaking() {
			found = b.prober.exercise(ctx)
		}
		if found.verdict().Breaking() {
			found = found.confirmedBy(b.prober.exercise(ctx))
			trial.Transient = !found.verdict().Breaking()
		}
		trial.Verdict = found.verdict()
	}
	untilDiagnosis := func() time.Duration { return time.Until(start.Add(diagnoseAfter)) }
	var err error
	if trial.Edit, err = b.runFix(ctx, c, func() { probe(untilDiagnosis()) }); err != nil {
		return nil, err
	}
	switch trial.Edit.Outcome {
	case Refused: // the lab makes the change, to learn whether the refusal was needed
		if err := b.apply(ctx, c); err != nil {
			return nil, err
		}
		probe(untilDiagnosis())
	case RolledBack:
		trial.Edit.Recovered = b.awaitHealth(ctx, true) == nil
	default:
		probe(max(untilDiagnosis(), 2*renewDeadline))
	}
	// An unfinished edit would block the next, so that cluster is replaced.
	b.healthy = trial.Edit.Recovered || (trial.Edit.Outcome != Unfinished && b.undo(ctx, c, trial) == nil)
	trial.Seconds = int(time.Since(start).Seconds())
	fmt.Fprintf(b.Log, "  %s: %s; %s; done in %d s\n", c.ID, trial.Edit.Outcome, trial.effect(), trial.Seconds)
	return []Trial{trial}, ctx.Err()
}

// runFix calls beforeRollback while ktriage is paused, if it is about to restore the file.
func (b *Bench) runFix(ctx context.Context, c Change, beforeRollback func()) (*EditResult, error) {
	node, file := b.lab.Nodes[0], c.Files[0]
	cmd := node.Command(ctx, slices.Concat([]string{"bash", "-c", pausingScript, b.subjects[0].program(), "fix"}, c.Fix,
		[]string{"--yes", "--allow-single-member", "--timeout=" + editTimeout.String()})...)
	resume, errIn := cmd.StdinPipe()
	stdout, errOut := cmd.StdoutPipe()
	if err := errors.Join(errIn, errOut, cmd.Start()); err != nil {
		return nil, err
	}
	var output strings.Builder
	var missed error
	for lines := bufio.NewScanner(stdout); lines.Scan(); {
		if lines.Text() != pausedLine {
			fmt.Fprintln(&output, lines.Text())
			continue
		}
		beforeRollback()
		if now, err := node.Output(ctx, "cat "+quote(file.Path)); err != nil || strings.TrimSpace(now) == strings.TrimSpace(file.Before.Content) {
			missed = errors.Join(err, errors.New("the change was not seen in effect during the probes"))
		}
		fmt.Fprintln(resume)
	}
	_ = cmd.Wait() // the exit code is part of the outcome
	outcome, err := outcomeOf(cmd.ProcessState.ExitCode(), output.String())
	return &EditResult{Outcome: outcome, Output: output.String()}, errors.Join(err, missed)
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
