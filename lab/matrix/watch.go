package matrix

import (
	"bytes"
	"context"
	"encoding/json"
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

	"github.com/ktriage/ktriage/lab/cluster"
)

// A Program makes the command that runs ktriage from one viewpoint.
type Program func(ctx context.Context, args ...string) *exec.Cmd

// Workstation runs ktriage with the process lab's administrator kubeconfig.
func Workstation(ktriage string, lab *cluster.Lab) Program {
	return func(ctx context.Context, args ...string) *exec.Cmd {
		cmd := exec.CommandContext(ctx, ktriage, args...)
		cmd.Env = append(withoutEtcd(os.Environ()), "KUBECONFIG="+lab.Options.Kubeconfig())
		return cmd
	}
}

// Report runs a command that prints a report, such as doctor.
func (p Program) Report(ctx context.Context, args ...string) (Report, error) {
	var stdout, stderr bytes.Buffer
	cmd := p(ctx, append(args, "--output=json")...)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	start := time.Now()
	if err := cmd.Run(); cmd.ProcessState == nil {
		return Report{}, fmt.Errorf("run ktriage: %w", err)
	}
	r, err := ParseReport(stdout.Bytes(), stderr.String(), cmd.ProcessState.ExitCode())
	r.Took = time.Since(start)
	return r, err
}

// Scheduled runs ktriage report --dir, and returns what it stored. The caller sees that directory as local.
func (p Program) Scheduled(ctx context.Context, dir, local string) (Report, error) {
	start := time.Now()
	out, err := p(ctx, "report", "--fail-on=never", "--dir", dir).CombinedOutput()
	if err != nil {
		return Report{}, fmt.Errorf("run ktriage report: %w\n%s", err, out)
	}
	stored, err := os.ReadFile(filepath.Join(local, "latest.json"))
	if err != nil {
		return Report{}, err
	}
	r, err := ParseReport(stored, string(out), ExitOK)
	r.Took = time.Since(start)
	return r, err
}

// A Line is one that ktriage watch printed.
type Line struct {
	Finding
	Period
	Event   string   `json:"event"`
	Usage   []string `json:"usage"`
	Capture string   `json:"capture"`
}

func (l Line) String() string {
	return fmt.Sprintf("%s (%s) %s %s", l.Event, l.Period, l.Finding, l.Usage)
}

// A Watch is a running ktriage watch.
type Watch struct {
	cmd            *exec.Cmd
	pid            int
	stdout, stderr lockedBuffer
}

// Watch starts ktriage watch, and returns after its first diagnosis. The caller must call Stop.
func (p Program) Watch(ctx context.Context, flags ...string) (*Watch, error) {
	w := &Watch{cmd: p(context.WithoutCancel(ctx), append([]string{"watch", "--output=json"}, flags...)...)}
	w.cmd.Stdout, w.cmd.Stderr = &w.stdout, &w.stderr
	if err := w.cmd.Start(); err != nil {
		return nil, fmt.Errorf("start ktriage watch: %w", err)
	}
	err := cluster.Until(ctx, time.Minute, "ktriage watch to start", func(context.Context) error {
		if text := w.stderr.String(); !strings.Contains(text, "ktriage: watching") {
			return fmt.Errorf("it printed %q", text)
		}
		return nil
	})
	w.pid = behindNsenter(w.cmd.Process.Pid)
	if err != nil {
		return nil, errors.Join(err, w.Stop())
	}
	return w, nil
}

// behindNsenter returns the child of an nsenter, which forwards no signals, and any other process itself.
func behindNsenter(pid int) int {
	if name, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid)); string(name) != "nsenter\n" {
		return pid
	}
	out, _ := exec.Command("pgrep", "--parent", strconv.Itoa(pid)).Output() // no child is no number
	if child, err := strconv.Atoi(strings.TrimSpace(string(out))); err == nil {
		return child
	}
	return pid
}

// Lines returns what it has printed so far.
func (w *Watch) Lines() ([]Line, error) {
	var lines []Line
	for text := range strings.Lines(w.stdout.String()) {
		var l Line
		if err := json.Unmarshal([]byte(text), &l); err != nil {
			return nil, fmt.Errorf("ktriage watch printed %q: %w", text, err)
		}
		lines = append(lines, l)
	}
	return lines, nil
}

// Cost returns the CPU time that it and its finished children have used, and its resident memory.
func (w *Watch) Cost() (cpu time.Duration, rss int, err error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", w.pid))
	if err != nil {
		return 0, 0, err
	}
	// Fields are numbered as in proc(5). The name, field 2, ends with the last parenthesis.
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	field := func(i int) int {
		n, bad := strconv.Atoi(fields[i-3])
		err = errors.Join(err, bad)
		return n
	}
	const tick = 10 * time.Millisecond
	cpu, rss = time.Duration(field(14)+field(15)+field(16)+field(17))*tick, field(24)*os.Getpagesize()
	return cpu, rss, err
}

// Stop ends it as a service manager would. It must exit with code 0. A second call does nothing.
func (w *Watch) Stop() error {
	if w.cmd.ProcessState != nil {
		return nil
	}
	kill := time.AfterFunc(time.Minute, func() { syscall.Kill(w.pid, syscall.SIGKILL) })
	defer kill.Stop()
	if err := errors.Join(syscall.Kill(w.pid, syscall.SIGTERM), w.cmd.Wait()); err != nil && w.cmd.ProcessState.ExitCode() != exitCritical {
		return fmt.Errorf("stop ktriage watch: %w\n%s", err, &w.stderr)
	}
	return nil
}

type lockedBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}
