package generate

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"github.com/ktriage/ktriage/lab/kubeadm"

	"github.com/ktriage/ktriage/lab/trial"
)

// seat is where the operator runs doctor: on the only node, or on the workstation.
func (b *Bench) seat() kubeadm.Machine {
	if len(b.lab.Nodes) == 1 {
		return b.lab.Nodes[0]
	}
	return b.lab.Workstation
}

// stateDir is the attempt's XDG_STATE_HOME below /shared. Each has its own, so that two modes can look at the same fault.
func (b *Bench) stateDir(a *attempt) string { return b.subjects[a.build].ID + "/" + string(a.mode) }

// operator runs programs on a machine in the environment of an attempt. Only the seat has its record.
func (b *Bench) operator(a *attempt, m kubeadm.Machine) trial.Terminal {
	if m == b.seat() {
		return trial.RememberingTerminal(m, "/shared/"+b.stateDir(a))
	}
	return trial.RememberingTerminal(m, "")
}

// use makes a build the ktriage of every machine.
func (b *Bench) use(build int) error {
	link := b.lab.Shared("ktriage")
	return errors.Join(os.RemoveAll(link), os.Symlink(b.subjects[build].ID+"/ktriage", link))
}

// accessFlags let doctor see every node from the seat.
func (b *Bench) accessFlags() []string {
	if len(b.lab.Nodes) > 1 {
		return []string{"--ssh"}
	}
	return nil
}

// record gives an attempt a new record of the healthy cluster.
func (b *Bench) record(ctx context.Context, a *attempt) error {
	if err := errors.Join(os.RemoveAll(b.lab.Shared(b.stateDir(a))), b.use(a.build)); err != nil {
		return err
	}
	_, err := awaitRecord(ctx, b.lab.Shared(b.stateDir(a)), func() (trial.Diagnosis, error) {
		return trial.Doctor(ctx, b.operator(a, b.seat()), "ktriage", append(b.accessFlags(), "-o", "json")...)
	})
	return err
}

// awaitRecord repeats doctor until it has a record in stateHome. It records nothing while it still sees a function fail.
func awaitRecord(ctx context.Context, stateHome string, doctor func() (trial.Diagnosis, error)) (d trial.Diagnosis, err error) {
	err = repeat(ctx, healthLimit, func() (err error) {
		if d, err = doctor(); err != nil {
			return err
		}
		if records, _ := os.ReadDir(filepath.Join(stateHome, "ktriage/healthy")); len(records) == 0 {
			return fmt.Errorf("doctor does not record the healthy cluster: %s", ParseAnswer(d.Stdout, d.Exit).Headline())
		}
		return nil
	})
	return d, err
}

// diagnose runs doctor for each attempt. The builds take turns, because --ssh uses the ktriage of the nodes.
func (b *Bench) diagnose(ctx context.Context, c Change, attempts []*attempt) error {
	errs := make([]error, len(attempts))
	for build := range b.subjects {
		if err := b.use(build); err != nil {
			return err
		}
		var wg sync.WaitGroup
		for i, a := range attempts {
			if a.build == build {
				wg.Go(func() { errs[i] = b.diagnoseFor(ctx, c, a) })
			}
		}
		wg.Wait()
	}
	return errors.Join(errs...)
}

// diagnoseFor saves the report and the capture, and takes the attempt's lines from the report.
func (b *Bench) diagnoseFor(ctx context.Context, c Change, a *attempt) error {
	s := b.subjects[a.build]
	if a.mode == WithoutRecord {
		if err := os.RemoveAll(b.lab.Shared(b.stateDir(a))); err != nil {
			return err
		}
	}
	saved := b.savedAs(c, s, a.mode)
	d, err := trial.SavedDoctor(ctx, b.lab, b.operator(a, b.seat()), "ktriage", saved, b.accessFlags()...)
	if err != nil {
		return err
	}
	report, nothingToPaste := d.Report()
	a.lines, a.result = nil, Repair{Status: report.Status, Saved: saved}
	if len(report.Problems) > 0 {
		a.result.Problem = report.Problems[0].Target + ": " + report.Problems[0].Summary
	}
	if nothingToPaste == nil {
		a.lines, nothingToPaste = trial.First(report, b.lab.Nodes)
	}
	if nothingToPaste != nil {
		a.result.Detail = nothingToPaste.Error()
	}
	fmt.Fprintf(b.Log, "  %s, %s: %s %.200q\n", s.Name, a.mode, a.result.Status, a.result.Problem)
	return nil
}

// paste runs the attempt's lines, up to the first that fails.
func (b *Bench) paste(ctx context.Context, a *attempt) ([]trial.Pasted, error) {
	if err := b.use(a.build); err != nil {
		return nil, err
	}
	var all []trial.Pasted
	for _, line := range a.lines {
		m, err := b.seat(), error(nil)
		if line.Machine != "" {
			if m, err = b.lab.Machine(line.Machine); err != nil {
				return nil, err
			}
		}
		pasted, _ := trial.Paste(ctx, b.operator(a, m), line.Command, trial.ManyAnswers, b.Log) // the exit code is the result
		pasted.Machine = m.Name
		if all = append(all, pasted); !pasted.Succeeded() {
			break
		}
	}
	return all, ctx.Err()
}
