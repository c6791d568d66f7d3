// Package repair carries out the repairs that ktriage prints, as they are printed, and judges the result without ktriage.
package repair

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/matrix"

	"github.com/ktriage/ktriage/lab/trial"
)

// A Shell runs programs in a lab.
type Shell interface {
	// Command runs a program in the lab's namespaces: on a node or, for "", where the operator is.
	Command(ctx context.Context, node string, args ...string) *exec.Cmd
}

// A Cluster is a running lab with one fault to try.
type Cluster interface {
	// Inject breaks it and waits for the effect.
	Inject(context.Context) error
	// Doctor also saves a capture in that file, unless it is "".
	Doctor(ctx context.Context, capture string) (matrix.Report, error)
	Shell
	// Health measures it without ktriage.
	Health(context.Context) cluster.Probes
}

// A Case is a fault in one of the labs.
type Case struct {
	// Name is LAB/FAULT.
	Name string
	// Recording is the path of a capture of the fault, below the directory of the recordings.
	Recording string
	// Slow says that the fault needs many minutes to show.
	Slow bool
	// BrokenFromStart says that the cluster is never healthy before the repair.
	BrokenFromStart bool
	Grade           func(matrix.Report) matrix.Grade
	// Supports says why the lab cannot execute a step, if it cannot.
	Supports func(matrix.Remedy) error
	// Start returns a cluster. With reuse, that of the previous case was repaired and may serve again.
	Start func(ctx context.Context, reuse bool) (Cluster, error)
}

// Identity implements [trial.Fault].
func (c Case) Identity() trial.Identity { return trial.Identity{ID: c.Name} }

// An Operator follows reports.
type Operator struct {
	// Wait is how long a cluster has to become healthy.
	Wait time.Duration
	// Log gets every command with its output.
	Log io.Writer
}

// Try injects the fault, runs doctor and follows the steps of the first problem. An error is the lab's, not ktriage's.
func (o Operator) Try(ctx context.Context, c Case, lab Cluster, capture string) (Result, error) {
	objects, err := TakeInventory(ctx, lab)
	if err != nil {
		return Result{}, err
	}
	health := func(ctx context.Context) cluster.Probes { return objects.check(ctx, lab) }
	if !c.BrokenFromStart {
		if err := o.await(ctx, health, cluster.Probes.Err).Err(); err != nil {
			return Result{}, fmt.Errorf("unhealthy before the fault: %w", err)
		}
	}
	fmt.Fprintln(o.Log, "injecting the fault")
	if err := lab.Inject(ctx); err != nil {
		return Result{}, err
	}
	fmt.Fprintln(o.Log, "running doctor")
	report, err := lab.Doctor(ctx, capture)
	if err != nil {
		return Result{}, err
	}
	r, p := c.plan(report)
	o.show(report)
	if len(p.repairs) > 0 {
		o.follow(ctx, lab, health, p, &r)
	}
	return r, ctx.Err()
}

// A plan is the steps that can be run as printed.
type plan struct{ repairs, verify []matrix.Remedy }

// plan takes the repairs up to the first that cannot be run. The result's outcome says why it stopped, if it did.
func (c Case) plan(report matrix.Report) (r Result, p plan) {
	r = Result{Name: c.Name, Grade: c.Grade(report)}
	if len(report.Problems) == 0 {
		r.Outcome = NoRepair
		return r, p
	}
	first := report.Problems[0]
	r.Check, r.Confidence = first.Check, first.Confidence
	whole := 0 // how many repairs precede the one that a "then" step completes
	for _, step := range first.Steps {
		if step.Role == matrix.Repair && !step.Then {
			whole = len(p.repairs)
		}
		switch {
		case step.Role == matrix.Verify && step.Runnable() && c.Supports(step) == nil:
			p.verify = append(p.verify, step)
		case step.Role != matrix.Repair || r.Outcome != "":
		case !step.Runnable():
			r.Outcome, r.Detail = Decision, step.Title
			p.repairs, r.Commands = p.repairs[:whole], r.Commands[:whole]
		case c.Supports(step) != nil:
			r.Outcome, r.Detail = NotExecutable, c.Supports(step).Error()
			p.repairs, r.Commands = p.repairs[:whole], append(r.Commands, step.Command)
		default:
			p.repairs = append(p.repairs, step)
			r.Commands = append(r.Commands, step.Command)
		}
	}
	if len(p.repairs) == 0 && r.Outcome == "" {
		r.Outcome = NoRepair
	}
	return r, p
}

type measure func(context.Context) cluster.Probes

func (o Operator) follow(ctx context.Context, lab Cluster, health measure, p plan, r *Result) {
	before := health(ctx)
	fmt.Fprintf(o.Log, "before the repair: %v\n", before.Err())
	var failed error
	for _, step := range p.repairs {
		if failed = o.paste(ctx, lab, step); failed != nil {
			break
		}
	}
	goal := cluster.Probes.Err
	if failed != nil { // all that is left to see is whether it did harm
		goal = func(now cluster.Probes) error { return worse(before, now) }
	}
	after := o.await(ctx, health, goal)
	if failed == nil && after.Err() == nil && len(p.verify) > 0 {
		r.Verification = o.verify(ctx, lab, p.verify)
		after = o.await(ctx, health, goal) // the repair must have lasted
	}
	fmt.Fprintf(o.Log, "after the repair: %v\n", after.Err())
	r.judge(before, after, failed)
}

// await returns the first measurement that meets the goal, or the first that ends after the time is up.
func (o Operator) await(ctx context.Context, health measure, goal func(cluster.Probes) error) cluster.Probes {
	for deadline := time.Now().Add(o.Wait); ; {
		now := health(ctx)
		if goal(now) == nil || !again(ctx, deadline) {
			return now
		}
	}
}

// verify repeats the steps for as long as ktriage may report a repaired fault.
func (o Operator) verify(ctx context.Context, lab Cluster, steps []matrix.Remedy) Verification {
	deadline := time.Now().Add(min(o.Wait, matrix.ClearWithin))
	for slices.ContainsFunc(steps, func(step matrix.Remedy) bool { return o.paste(ctx, lab, step) != nil }) {
		if !again(ctx, deadline) {
			return Fails
		}
	}
	return Passes
}

// again pauses before another attempt, if there is time for one.
func again(ctx context.Context, deadline time.Time) bool {
	return time.Now().Before(deadline) && trial.Sleep(ctx, time.Second) == nil
}

// paste runs a step in a shell on each of its machines in turn, up to the first failure.
func (o Operator) paste(ctx context.Context, lab Cluster, step matrix.Remedy) error {
	for _, node := range step.Machines() {
		start := func(ctx context.Context, args ...string) *exec.Cmd { return lab.Command(ctx, node, args...) }
		if err := o.PasteOn(ctx, start, step); err != nil {
			return err
		}
	}
	return nil
}

// PasteOn runs a step on one machine. It types yes when ktriage fix asks, which it may do once for each node.
func (o Operator) PasteOn(ctx context.Context, terminal trial.Terminal, step matrix.Remedy) error {
	answers := 0
	if strings.Contains(step.Command, "ktriage fix ") {
		answers = max(1, len(step.Nodes))
	}
	pasted, err := trial.Paste(ctx, terminal, step.Command, answers, o.Log)
	if err != nil {
		lines := strings.Split(strings.TrimSpace(pasted.Output), "\n")
		return fmt.Errorf("%w: %s", err, lines[len(lines)-1])
	}
	if step.Role == matrix.Repair && matrix.Misused(pasted.Output) {
		return errors.New("a command before the last one failed")
	}
	return nil
}

func (o Operator) show(report matrix.Report) {
	if len(report.Problems) == 0 {
		return
	}
	for _, p := range report.Problems[1:] {
		fmt.Fprintf(o.Log, "also %s\n", p.Finding)
	}
	p := report.Problems[0]
	fmt.Fprintf(o.Log, "%s (%s)\n", p.Finding, p.Confidence)
	for _, s := range p.Steps {
		fmt.Fprintf(o.Log, "  %s on=%q decision=%t: %s\n      %s\n", s.Role, s.Machines(), s.Decision, s.Title, s.Command)
	}
}
