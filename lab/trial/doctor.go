package trial

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

// doctorLimit is far above what a run may take.
const doctorLimit = 5 * time.Minute

// A Terminal runs programs where an operator would type them.
type Terminal func(ctx context.Context, args ...string) *exec.Cmd

// RememberingTerminal is a terminal on which doctor keeps its record of a healthy run, which the labs otherwise turn off.
// The record is in stateHome, or in the default place if that is empty.
func RememberingTerminal(m kubeadm.Machine, stateHome string) Terminal {
	env := []string{"env", "-u", matrix.HealthyEnv}
	if stateHome != "" {
		env = append(env, "XDG_STATE_HOME="+stateHome)
	}
	return func(ctx context.Context, args ...string) *exec.Cmd {
		return m.Command(ctx, slices.Concat(env, args)...)
	}
}

// A Diagnosis is one run of ktriage doctor.
type Diagnosis struct {
	Stdout []byte
	Stderr string
	Exit   int
	Took   time.Duration
}

// Report reads the output of a run with -o json.
func (d Diagnosis) Report() (matrix.Report, error) {
	return matrix.ParseReport(d.Stdout, d.Stderr, d.Exit)
}

// Doctor runs the doctor command of a program. Any exit code is a result, so an error is the lab's.
func Doctor(ctx context.Context, terminal Terminal, program string, flags ...string) (Diagnosis, error) {
	args := []string{"timeout", "--kill-after=10", fmt.Sprint(doctorLimit.Seconds()), program, "doctor"}
	cmd := terminal(ctx, append(args, flags...)...)
	var stdout, stderr bytes.Buffer
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	start := time.Now()
	if err := cmd.Run(); cmd.ProcessState == nil || ctx.Err() != nil {
		return Diagnosis{}, fmt.Errorf("run doctor: %w", errors.Join(err, ctx.Err()))
	}
	return Diagnosis{Stdout: stdout.Bytes(), Stderr: stderr.String(), Exit: cmd.ProcessState.ExitCode(), Took: time.Since(start)}, nil
}

// SavedDoctor runs doctor in a kubeadm lab. It saves the JSON report as path.json, and the capture as path.tar.gz.
func SavedDoctor(ctx context.Context, lab *kubeadm.Lab, terminal Terminal, program, path string, flags ...string) (Diagnosis, error) {
	capture := rand.Text() + ".tar.gz" // several runs may look at one fault at once
	defer os.Remove(lab.Shared(capture))
	d, err := Doctor(ctx, terminal, program, append([]string{"-o", "json", "--record", "/shared/" + capture}, flags...)...)
	if err != nil {
		return d, err
	}
	if err := WriteFile(path+".json", d.Stdout, 0o644); err != nil {
		return d, err
	}
	return d, CopyCapture(lab.Shared(capture), path+".tar.gz")
}

// CopyCapture replaces a capture. It only removes the old one if doctor gave up, and so recorded nothing.
func CopyCapture(from, to string) error {
	err := CopyFile(from, to, 0o644)
	if errors.Is(err, fs.ErrNotExist) {
		return os.RemoveAll(to)
	}
	return err
}

// SSHFlag is the flag with which doctor logs in to the nodes from the workstation. It names them if the API cannot.
func SSHFlag(ctx context.Context, lab *kubeadm.Lab) string {
	if lab.Workstation.Run(ctx, "kubectl --request-timeout=5s get nodes") == nil {
		return "--ssh"
	}
	var names []string
	for _, m := range lab.Nodes {
		names = append(names, m.Name)
	}
	return "--ssh=" + strings.Join(names, ",")
}
