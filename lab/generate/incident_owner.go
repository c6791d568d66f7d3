package generate

import (
	"context"
	_ "embed"
	"errors"
	"os"
	"regexp"
	"slices"

	"github.com/ktriage/ktriage/lab/trial"
)

// ownerTools defines the shell function deliver for a fault's scripts, and the owners behind it.
//
//go:embed owners.sh
var ownerTools string

// A FaultCorrection is the repair of a fault in the source of its objects.
type FaultCorrection struct {
	// Cause is what a report must name for a hand-over.
	Cause Names `json:"cause"`
	// Run delivers the corrected objects.
	Run []FaultScript `json:"run"`
}

// sourceNames is how a step names the source of an owner that reverts edits. The names are those of owners.sh.
var sourceNames = map[trial.Owner]Names{
	trial.ArgoCD:   {{"git.lab.test/platform/cluster"}, {"apps"}},
	trial.Flux:     {{"git.lab.test/platform/cluster"}, {"apps"}},
	trial.Operator: {{"Stack"}},
}

var callsDeliver = regexp.MustCompile(`(?m)(^|\|)\s*deliver\s`)

func (f Fault) delivers() bool {
	return slices.ContainsFunc(f.Run, func(s FaultScript) bool { return callsDeliver.MatchString(s.Script) })
}

func (f Fault) validateOwnerRules() error {
	switch {
	case f.delivers() && f.Correction == nil:
		return errors.New("run calls deliver, so the file needs a correction")
	case f.delivers():
		return errors.Join(validateNames("correction.cause", f.Correction.Cause), f.validateScripts("correction.run", f.Correction.Run))
	case f.Correction != nil || len(f.choices().Owner) > 0:
		return errors.New("an owner and a correction need a call of deliver in run")
	}
	return nil
}

// ownedBy returns the fault as it is under an owner. If that owner reverts edits, a person may have to correct the source.
func (f Fault) ownedBy(owner trial.Owner) Fault {
	if names, reverts := sourceNames[owner]; reverts && f.HandOver == nil {
		f.HandOver = &FaultHandOver{Cause: f.Correction.Cause, Action: names, Run: f.Correction.Run, isOfSource: true}
	}
	return f
}

func (s *scene) installOwner(ctx context.Context) error {
	switch s.conditions.Owner {
	case "", trial.NoOwner:
		return nil
	case trial.Helm:
		return s.lab.InstallHelm(ctx, s.grader.Log)
	}
	if err := os.WriteFile(s.lab.Shared("owners.sh"), []byte(ownerTools), 0o644); err != nil {
		return err
	}
	return s.shell().run(ctx, []FaultScript{{Node: "workstation", Script: "start_owner"}})
}
