package kubeadm

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/ktriage/ktriage/lab/matrix"
)

const (
	searchPath = "PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
	// joinCgroups moves the shell into the cgroups listed in the file $0, then runs its arguments.
	// The priority is that of the process lab, whatever the caller's is.
	joinCgroups = `renice --priority -10 $$ >/dev/null; while read -r g; do echo $$ >"$g/cgroup.procs"; done <"$0"; exec "$@"`
	// waitLimit covers the kubelet's longest restart back-off.
	waitLimit = 6 * time.Minute
)

// Machine is a node or the workstation.
type Machine struct {
	Name string
	IP   string
	// PodCIDR is used only in a lab without workers.
	PodCIDR  string
	isWorker bool
	dir      string
}

func (m Machine) path(name string) string { return filepath.Join(m.dir, name) }

// Command runs a program on the machine as root, with a clean environment.
func (m Machine) Command(ctx context.Context, args ...string) *exec.Cmd {
	pid, err := m.initPID()
	cmd := exec.CommandContext(ctx, "sh", append([]string{
		"-ec", joinCgroups, m.path("cgroups"),
		"nsenter", "--target", strconv.Itoa(pid), "--mount", "--uts", "--ipc", "--net", "--pid", "--cgroup",
		"env", "--chdir=/root",
	}, args...)...)
	cmd.Env = []string{searchPath, "HOME=/root", "LANG=C.UTF-8", matrix.HealthyEnv + "=false"}
	cmd.WaitDelay = 5 * time.Second
	if err != nil {
		cmd.Err = err
	}
	return cmd
}

// Output runs a bash script on the machine and returns its standard output.
func (m Machine) Output(ctx context.Context, script string) (string, error) {
	out, err := output(m.Command(ctx, "bash", "-ec", script))
	if err != nil {
		return out, fmt.Errorf("on %s: %s: %w", m.Name, script, err)
	}
	return out, nil
}

// Run runs a bash script on the machine.
func (m Machine) Run(ctx context.Context, script string) error {
	_, err := m.Output(ctx, script)
	return err
}

// Await repeats a script until it succeeds.
func (m Machine) Await(ctx context.Context, script string) error {
	return poll(ctx, waitLimit, func(ctx context.Context) error { return m.Run(ctx, script) })
}

// initPID is the host PID of the machine's PID 1. Its root directory proves that the PID was not reused.
func (m Machine) initPID() (int, error) {
	text, _ := os.ReadFile(m.path("pid")) // a missing file fails below
	pid, badPID := strconv.Atoi(string(text))
	got, noProcess := os.Stat(fmt.Sprintf("/proc/%d/root", pid))
	want, noRoot := os.Stat(m.path("root"))
	if errors.Join(badPID, noProcess, noRoot) != nil || !os.SameFile(got, want) {
		return 0, fmt.Errorf("machine %s is not running", m.Name)
	}
	return pid, nil
}

// PowerOff kills PID 1, which ends every process and mount of the machine.
func (m Machine) PowerOff(ctx context.Context) error {
	return poll(ctx, time.Minute, func(context.Context) error {
		if pid, err := m.initPID(); err == nil {
			if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
				return err
			}
		}
		return removeCgroups(m.path("cgroups"))
	})
}

// output returns what cmd prints. The error of a failed command includes both streams.
func output(cmd *exec.Cmd) (string, error) {
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%w\n%s%s", err, out, &stderr)
	}
	return strings.TrimSpace(string(out)), err
}

// poll repeats try until it succeeds. On timeout it returns the last error that the timeout did not cause.
func poll(ctx context.Context, limit time.Duration, try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var last error
	for pause := 100 * time.Millisecond; ; pause = min(2*pause, 2*time.Second) {
		err := try(ctx)
		if err == nil {
			return nil
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", context.Cause(ctx), last)
		case <-time.After(pause):
		}
	}
}

// each calls do for all machines concurrently.
func each(machines []Machine, do func(Machine) error) error {
	errs := make([]error, len(machines))
	var wg sync.WaitGroup
	for i, m := range machines {
		wg.Go(func() { errs[i] = do(m) })
	}
	wg.Wait()
	return errors.Join(errs...)
}
