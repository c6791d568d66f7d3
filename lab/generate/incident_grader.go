package generate

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ktriage/ktriage/lab/trial"
)

// ChangeAge is how long before the fault an innocent change is made, or an earlier fault repaired.
// It is the least that counts as a few minutes.
const ChangeAge = 2 * time.Minute

// An IncidentGrader is the [trial.Grader] that plays scripted faults as whole incidents, each on a new cluster.
type IncidentGrader struct {
	*trial.Site
	List []Fault
	Seed trial.Seed
	trial.Limits
	// Age is [ChangeAge], except in tests.
	Age time.Duration
	// Store says where reports and captures go.
	Store *trial.Store[trial.Outcome]
}

// Faults implements [trial.Grader].
func (g *IncidentGrader) Faults(context.Context) ([]Fault, error) { return g.List, nil }

// Try implements [trial.Grader]. It also saves a trial without a grade, so that the page can say why.
func (g *IncidentGrader) Try(ctx context.Context, t trial.Trial[Fault, trial.Outcome]) error {
	f := t.Fault
	conditions := f.Draw(g.Seed)
	for _, build := range t.Builds {
		fmt.Fprintf(g.Log, "=== %s with %s: %s\n", f.ID, build.Name, conditions)
		s := &scene{grader: g, fault: f.ownedBy(conditions.Owner), conditions: conditions, build: build}
		incident := trial.Incident{Scene: s, Conditions: conditions, HandOver: s.fault.handOver(), Limits: g.Limits, Log: g.Log}
		if conditions.Owner == trial.Helm {
			incident.NextRelease = func(ctx context.Context) error { return s.shell().run(ctx, f.Correction.Run) }
		}
		outcome, summary, err := s.play(ctx, incident)
		if err := errors.Join(err, t.Save(build, outcome)); err != nil {
			return err
		}
		fmt.Fprintf(g.Log, "--- %s: %s after %d s %s\n", f.ID, summary, outcome.Seconds, outcome.Reason)
	}
	return nil
}

// play runs the trial that the scene's build stands for, and sums up its outcome for the log.
func (s *scene) play(ctx context.Context, incident trial.Incident) (outcome trial.Outcome, summary string, err error) {
	if s.build.IsManual() {
		outcome, err = incident.TimeManualRepair(ctx, s.repairManually, s.works)
		return outcome, fmt.Sprintf("repaired in %.1f s, done", outcome.ManualSeconds), err
	}
	outcome, err = incident.Play(ctx)
	return outcome, string(outcome.Grade), err
}
