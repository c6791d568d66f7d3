package generate

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
	"github.com/ktriage/ktriage/lab/repair"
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
func (b *Bench) operator(a *attempt, m kubeadm.Machine) func(context.Context, ...string) *exec.Cmd {
	env := []string{"env", "-u", matrix.HealthyEnv}
	if m == b.seat() {
		env = append(env, "XDG_STATE_HOME=/shared/"+b.stateDir(a))
	}
	return func(ctx context.Context, args ...string) *exec.Cmd {
		return m.Command(ctx, slices.Concat(env, args)...)
	}
}

// use makes a build the ktriage of every machine.
func (b *Bench) use(build int) error {
	link := b.lab.Shared("ktriage")
	return errors.Join(os.RemoveAll(link), os.Symlink(b.subjects[build].ID+"/ktriage", link))
}

func (b *Bench) doctorCommand(ctx context.Context, a *attempt, flags ...string) *exec.Cmd {
	args := []string{"timeout", "--kill-after=10", fmt.Sprint(doctorLimit.Seconds()), "ktriage", "doctor", "-o", "json"}
	if len(b.lab.Nodes) > 1 {
		args = append(args, "--ssh")
	}
	return b.operator(a, b.seat())(ctx, append(args, flags...)...)
}

// record gives an attempt a new record of the healthy cluster. doctor records nothing while it still sees a function fail.
func (b *Bench) record(ctx context.Context, a *attempt) error {
	if err := errors.Join(os.RemoveAll(b.lab.Shared(b.stateDir(a))), b.use(a.build)); err != nil {
		return err
	}
	return repeat(ctx, healthLimit, func() error {
		out, err := b.doctorCommand(ctx, a).Output()
		if records, _ := os.ReadDir(b.lab.Shared(b.stateDir(a) + "/ktriage/healthy")); len(records) > 0 {
			return nil
		}
		return fmt.Errorf("%s does not record the healthy cluster (%v): %s", b.subjects[a.build].Name, err, ParseAnswer(out, 0).Headline())
	})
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
	s, capture := b.subjects[a.build], b.stateDir(a)+".tar.gz"
	if a.mode == WithoutRecord {
		if err := os.RemoveAll(b.lab.Shared(b.stateDir(a))); err != nil {
			return err
		}
	}
	var stdout, stderr bytes.Buffer
	cmd := b.doctorCommand(ctx, a, "--record", "/shared/"+capture)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); cmd.ProcessState == nil {
		return fmt.Errorf("run %s on %s: %w", s.Name, b.seat().Name, err)
	}
	saved := filepath.Join(b.Run.dir(b.Run.Dir), fileName(c.ID), s.ID+"-"+string(a.mode))
	report, nothingToPaste := matrix.ParseReport(stdout.Bytes(), stderr.String(), cmd.ProcessState.ExitCode())
	a.lines, a.result = nil, Repair{Status: report.Status, Saved: saved}
	if len(report.Problems) > 0 {
		a.result.Problem = report.Problems[0].Target + ": " + report.Problems[0].Summary
	}
	if nothingToPaste == nil {
		a.lines, nothingToPaste = repair.First(report, b.lab.Nodes)
	}
	if nothingToPaste != nil {
		a.result.Detail = nothingToPaste.Error()
	}
	fmt.Fprintf(b.Log, "  %s, %s: %s %.200q\n", s.Name, a.mode, a.result.Status, a.result.Problem)

	if err := errors.Join(os.MkdirAll(filepath.Dir(saved), 0o755), os.WriteFile(saved+".json", stdout.Bytes(), 0o644)); err != nil {
		return err
	}
	if err := copyFile(b.lab.Shared(capture), saved+".tar.gz"); err != nil && !errors.Is(err, fs.ErrNotExist) { // a run that gives up records nothing
		return err
	}
	return os.RemoveAll(b.lab.Shared(capture))
}

// answers is more than any command asks. ktriage fix may ask twice for each node.
const answers = 20

// paste runs the attempt's lines, up to the first that fails.
func (b *Bench) paste(ctx context.Context, a *attempt) ([]repair.Pasted, error) {
	if err := b.use(a.build); err != nil {
		return nil, err
	}
	var all []repair.Pasted
	for _, line := range a.lines {
		m, err := b.seat(), error(nil)
		if line.Machine != "" {
			if m, err = b.lab.Machine(line.Machine); err != nil {
				return nil, err
			}
		}
		pasted, _ := repair.Operator{Log: b.Log}.Paste(ctx, b.operator(a, m), line.Command, answers) // the exit code is the result
		pasted.Machine = m.Name
		if all = append(all, pasted); pasted.Exit != 0 {
			break
		}
	}
	return all, ctx.Err()
}
