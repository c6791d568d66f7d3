package e2e

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/faults"
	"github.com/ktriage/ktriage/lab/matrix"
)

// BenchmarkAnswer measures how long an operator at a terminal waits until the default run exits (s-default), and in a
// run with the whole window for the first finding (s-first) and for the report (s-report).
// KTRIAGE_BASELINE_BIN may name another build, which runs at the same time on the same fault.
func BenchmarkAnswer(b *testing.B) {
	const wholeWindow = "--window=10s"
	for _, name := range []string{
		"pending-resources", "etcd-member-down", "etcd-quorum-lost", "etcd-nospace", "scheduler-down", "scheduler-frozen",
		"apiserver-down",
	} {
		b.Run(name, func(b *testing.B) {
			lab := brokenLab(b, name)
			var byDefault, first, full, baseline time.Duration
			for b.Loop() {
				_, exited := answerTimes(b, os.Getenv("KTRIAGE_BIN"), lab)
				byDefault += exited
				other := make(chan time.Duration, 1)
				go func() {
					defer close(other)
					if program := os.Getenv("KTRIAGE_BASELINE_BIN"); program != "" {
						_, took := answerTimes(b, program, lab, wholeWindow)
						other <- took
					}
				}()
				early, took := answerTimes(b, os.Getenv("KTRIAGE_BIN"), lab, wholeWindow)
				first, full, baseline = first+early, full+took, baseline+<-other
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(byDefault.Seconds()/float64(b.N), "s-default")
			b.ReportMetric(first.Seconds()/float64(b.N), "s-first")
			b.ReportMetric(full.Seconds()/float64(b.N), "s-report")
			if baseline > 0 {
				b.ReportMetric(full.Seconds()/baseline.Seconds(), "report/baseline")
			}
		})
	}
}

func brokenLab(b *testing.B, fault string) *cluster.Lab {
	f, err := faults.Find(fault)
	if err != nil {
		b.Fatal(err)
	}
	// The supervisor's socket needs a shorter path than b.TempDir has.
	dir, err := os.MkdirTemp("", "ktriage-bench-")
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() {
		if err := cluster.Down(context.Background(), dir); err != nil {
			b.Fatal(err)
		}
		os.RemoveAll(dir)
	})
	lab, err := up(b.Context(), f.Options(cluster.Options{Dir: dir}))
	if err == nil {
		err = faults.Inject(b.Context(), lab, f)
	}
	if err != nil {
		b.Fatal(err)
	}
	return lab
}

// answerTimes runs doctor with stderr on a terminal. Without an early finding, the first one is in the report.
func answerTimes(b *testing.B, program string, lab *cluster.Lab, flags ...string) (first, full time.Duration) {
	screen, tty, err := openTerminal()
	if err != nil {
		b.Error(err)
		return 0, 0
	}
	defer screen.Close()
	cmd := exec.CommandContext(b.Context(), program, slices.Concat([]string{"doctor"}, flags, matrix.EtcdFlags(lab))...)
	cmd.Env, cmd.Stderr = append(os.Environ(), "KUBECONFIG="+lab.Options.Kubeconfig(), "TERM=xterm"), tty
	start := time.Now()
	err = cmd.Start()
	tty.Close()
	if err != nil {
		b.Error(err)
		return 0, 0
	}
	for progress := bufio.NewReader(screen); ; {
		line, err := progress.ReadString('\r') // each progress line replaces the last
		if err != nil {
			break
		}
		if _, finding, ok := strings.Cut(line, "so far: "); ok && first == 0 {
			first = time.Since(start)
			b.Log(finding)
		}
	}
	err = cmd.Wait()
	full = time.Since(start)
	if code := cmd.ProcessState.ExitCode(); code != 1 && code != 2 {
		b.Errorf("%s reports no problem: %v", program, err)
	}
	if first == 0 {
		first = full
	}
	return first, full
}

func openTerminal() (screen, tty *os.File, err error) {
	if screen, err = os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0); err != nil {
		return nil, nil, err
	}
	n, err := unix.IoctlGetInt(int(screen.Fd()), unix.TIOCGPTN)
	if err == nil {
		err = unix.IoctlSetPointerInt(int(screen.Fd()), unix.TIOCSPTLCK, 0)
	}
	if err == nil {
		tty, err = os.OpenFile(fmt.Sprint("/dev/pts/", n), os.O_RDWR|unix.O_NOCTTY, 0)
	}
	if err != nil {
		screen.Close()
	}
	return screen, tty, err
}
