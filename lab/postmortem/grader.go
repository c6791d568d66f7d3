package postmortem

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/ktriage/ktriage/lab/trial"
)

// A Result is what became of one incident.
type Result struct {
	// NotReproduced says why the injection or the wait for its effect failed.
	NotReproduced string `json:"notReproduced,omitempty"`
	// Answer is missing in a rehearsal, and if the incident was not reproduced.
	Answer *Answer `json:"answer,omitempty"`
	// NotUndone says why the cluster had to be replaced although the incident has steps to undo it.
	NotUndone string `json:"notUndone,omitempty"`
	// Seconds includes the recovery.
	Seconds int `json:"seconds"`
}

// NewRun returns the run of one build. An incident that has an answer is never repeated.
// One without is repeated only if the selection names it.
func NewRun(s trial.Selection, store *trial.Store[Result], build trial.Build, log io.Writer) *trial.Run[Incident, Result] {
	retry := func(r Result) bool { return s.Match != nil && r.Answer == nil }
	return &trial.Run[Incident, Result]{Selection: s, Store: store, Builds: []trial.Build{build}, Retry: retry, Log: log}
}

// A Cluster is where trials take place, one at a time.
type Cluster interface {
	// Ready makes the cluster healthy, if need be by replacing it.
	Ready(context.Context) error
	// Break injects the incident and waits for its effect.
	Break(context.Context, Incident) error
	// Diagnose runs ktriage.
	Diagnose(context.Context, Incident) (Answer, error)
	// Undo ends the incident and waits until the cluster is healthy.
	Undo(context.Context, Incident) error
	// Close removes the cluster.
	Close(context.Context) error
}

// A Grader is the [trial.Grader] of a cluster.
type Grader struct {
	Cluster
	Incidents []Incident
	Log       io.Writer
}

// Faults implements [trial.Grader].
func (g Grader) Faults(context.Context) ([]Incident, error) { return g.Incidents, nil }

// Try implements [trial.Grader].
func (g Grader) Try(ctx context.Context, t trial.Trial[Incident, Result]) error {
	if err := g.Ready(ctx); err != nil {
		return fmt.Errorf("%w: %w", trial.ErrNoLab, err)
	}
	in := t.Fault
	build := t.Builds[0]
	fmt.Fprintf(g.Log, "%s starts\n", in.Identity())
	var result Result
	start := time.Now()
	if err := g.Break(ctx, in); err != nil {
		result.NotReproduced = err.Error()
	} else if !build.IsRehearsal() {
		after := trial.SecondsSince(start)
		answer, err := g.Diagnose(ctx, in)
		if err != nil {
			return err
		}
		answer.After = after
		result.Answer = &answer
	}
	// The answer is saved first, so that a run that is stopped during the recovery keeps it.
	result.Seconds = trial.SecondsSince(start)
	if err := t.Save(build, result); err != nil {
		return err
	}
	if len(in.Undo) > 0 {
		if err := g.Undo(ctx, in); err != nil {
			result.NotUndone = err.Error()
		}
	}
	result.Seconds = trial.SecondsSince(start)
	fmt.Fprintf(g.Log, "%s: %s, %d s\n", in.Identity(), outcome(in, result), result.Seconds)
	return t.Save(build, result)
}
