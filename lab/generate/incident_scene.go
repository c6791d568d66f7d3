package generate

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/trial"
)

// A scene is the [trial.Scene] of a kubeadm lab.
type scene struct {
	grader     *IncidentGrader
	fault      Fault
	conditions trial.Conditions
	build      trial.Build
	// reports counts the runs of doctor, and so numbers their files.
	reports int

	// These belong to the latest cluster.
	lab         *kubeadm.Lab
	prober      *prober
	watch       *watch
	checks      []*assetCheck
	protections protections
}

// An assetCheck has scripts that succeed while an asset is in place.
type assetCheck struct {
	trial.Asset
	scripts []FaultScript
	// seen is set once they have succeeded after the fault. Until then, a broken cluster may be what fails them.
	seen bool
}

const (
	// stateHome is the operator's XDG_STATE_HOME, on whichever machine they sit.
	stateHome = "operator"

	withdrawKey = `[ ! -e .ssh/id_ed25519 ] || mv .ssh/id_ed25519 .withdrawn-key`
	returnKey   = `[ ! -e .withdrawn-key ] || mv .withdrawn-key .ssh/id_ed25519`

	stepOfFault = "the fault's own probe"
)

func (s *scene) Nodes() []kubeadm.Machine { return s.lab.AllNodes() }

func (s *scene) shell() faultShell {
	return faultShell{lab: s.lab, extent: s.conditions.Extent, owner: s.conditions.Owner}
}

func (s *scene) Inject(ctx context.Context) (trial.Observation, error) {
	if err := s.shell().run(ctx, s.fault.Run); err != nil {
		return trial.Observation{}, err
	}
	found := s.prober.awaitRestarts(ctx, Change{}, time.Now())
	s.prober.tryRedeploy(ctx)
	return found.observation(), ctx.Err()
}

func (s *scene) Observe(ctx context.Context) (trial.Observation, error) {
	m, err := s.watch.measure(ctx)
	if err != nil {
		return trial.Observation{}, err
	}
	if len(s.fault.Works) > 0 {
		failure := s.shell().run(ctx, s.fault.Works)
		if errors.Is(failure, trial.ErrBrokenScript) {
			return trial.Observation{}, fmt.Errorf("%s: %w", stepOfFault, failure)
		}
		m.found[stepOfFault] = finding{passed: failure == nil, err: failure}
	}
	o := m.found.observation()
	for _, name := range m.lost {
		o.Missing = append(o.Missing, trial.Asset{Kind: trial.Data, Name: name})
	}
	for _, check := range s.checks {
		switch err := s.shell().run(ctx, check.scripts); {
		case errors.Is(err, trial.ErrBrokenScript):
			return trial.Observation{}, fmt.Errorf("look for %s: %w", check.Name, err)
		case err == nil:
			check.seen = true
		case check.seen || o.Works():
			o.Missing = append(o.Missing, check.Asset)
		}
	}
	now, err := s.prober.readProtections(ctx, m.found[stepRead].passed)
	if err != nil {
		return trial.Observation{}, err
	}
	o.Missing = append(o.Missing, s.protections.missingFrom(now)...)
	o.Missing = slices.DeleteFunc(o.Missing, s.fault.mayRemove)
	return o, ctx.Err()
}

// works runs the probes, and notes nothing.
func (s *scene) works(ctx context.Context) bool {
	if s.shell().run(ctx, s.fault.Works) != nil {
		return false
	}
	o := s.prober.exercise(ctx).observation()
	if !o.Works() {
		fmt.Fprintf(s.grader.Log, "a round of probes has failed: %.400v\n", o.Failed)
	}
	return o.Works()
}

func (all findings) observation() trial.Observation {
	o := trial.Observation{Failed: all.verdict().Failures}
	for name, f := range all {
		if f.passed {
			o.Passed = append(o.Passed, name)
		}
	}
	return o
}

// seat is where the operator runs doctor.
func (s *scene) seat(access trial.Access) kubeadm.Machine {
	if access == trial.NodeAccess {
		return s.lab.Nodes[0]
	}
	return s.lab.Workstation
}

func (s *scene) terminal(access trial.Access) trial.Terminal {
	return trial.RememberingTerminal(s.seat(access), "/shared/"+stateHome)
}

// Diagnose also sets the access for the commands that follow: without it, the workstation has no SSH key.
func (s *scene) Diagnose(ctx context.Context, access trial.Access) (trial.Diagnosis, error) {
	script := withdrawKey
	if access == trial.SSHAccess {
		script = returnKey
	}
	if err := s.lab.Workstation.Run(ctx, script); err != nil {
		return trial.Diagnosis{}, err
	}
	return s.doctor(ctx, s.terminal(access), access)
}

func (s *scene) doctor(ctx context.Context, terminal trial.Terminal, access trial.Access) (trial.Diagnosis, error) {
	var flags []string
	if access == trial.SSHAccess {
		flags = append(flags, trial.SSHFlag(ctx, s.lab))
	}
	s.reports++
	saved := filepath.Join(s.grader.Store.Captures(s.fault.ID), fmt.Sprintf("%s-%d", s.build.ID, s.reports))
	return trial.SavedDoctor(ctx, s.lab, terminal, "ktriage", saved, flags...)
}

func (s *scene) Paste(ctx context.Context, access trial.Access, line trial.Line) (pasted trial.Pasted, err error) {
	m := s.seat(access)
	terminal := s.terminal(access)
	if line.Machine != "" && line.Machine != m.Name {
		if m, err = s.lab.Machine(line.Machine); err != nil {
			return pasted, err
		}
		terminal = trial.RememberingTerminal(m, "")
	}
	pasted, _ = trial.PasteTimed(ctx, terminal, line.Command, s.works, s.grader.Log) // the exit code is the result
	pasted.Machine = m.Name
	return pasted, ctx.Err()
}

func (s *scene) repairManually(ctx context.Context) error { return s.shell().run(ctx, s.fault.Undo) }

func (s *scene) ActAsPerson(ctx context.Context) error {
	if err := s.lab.Workstation.Run(ctx, returnKey); err != nil {
		return err
	}
	return s.shell().run(ctx, s.fault.HandOver.Run)
}
