//go:build kubeadm

package e2e

import (
	"bufio"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// BenchmarkOperator measures how long an operator waits on three idle nodes. The targets are 3 s for the functions on a
// terminal, the 10-second window plus 5 s for --probe, and 20 s for --ssh beside chronic trouble.
func BenchmarkOperator(b *testing.B) {
	ctx, lab := b.Context(), up(b, kubeadm.Options{Nodes: 3})
	must(b, lab.CreateWorkload(ctx))
	report := func(flag string) func(*testing.B) time.Duration {
		return func(b *testing.B) time.Duration {
			r, err := command(flag, lab.Workstation, "doctor", flag).report(ctx)
			must(b, err)
			b.Log(r)
			return r.Took
		}
	}
	measure(b, "functions", func(b *testing.B) time.Duration { return untilFunctions(b, lab.Workstation) })
	measure(b, "probe", report("--probe"))
	must(b, lab.AddChronicTrouble(ctx))
	measure(b, "ssh", report("--ssh"))
}

// measure reports the median and the longest of the times that run returns.
func measure(b *testing.B, name string, run func(*testing.B) time.Duration) {
	b.Run(name, func(b *testing.B) {
		var times []time.Duration
		for b.Loop() {
			times = append(times, run(b))
		}
		slices.Sort(times)
		b.ReportMetric(0, "ns/op")
		b.ReportMetric(times[len(times)/2].Seconds(), "s-median")
		b.ReportMetric(slices.Max(times).Seconds(), "s-max")
	})
}

// untilFunctions runs doctor on a terminal, and returns when it first listed functions that work.
func untilFunctions(b *testing.B, m kubeadm.Machine) (first time.Duration) {
	cmd := m.Command(b.Context(), "env", "TERM=xterm", "script", "--quiet", "--command", "ktriage doctor >/dev/null", "/dev/null")
	screen, err := cmd.StdoutPipe()
	must(b, err)
	start := time.Now()
	must(b, cmd.Start())
	for progress := bufio.NewReader(screen); ; {
		line, err := progress.ReadString('\r') // each progress line replaces the last
		if err != nil {
			break
		}
		if _, functions, ok := strings.Cut(line, "so far works: "); ok && first == 0 {
			first = time.Since(start)
			b.Logf("%.1f s: %s", first.Seconds(), functions)
		}
	}
	must(b, cmd.Wait())
	if first == 0 {
		b.Fatal("no function was listed before the report")
	}
	return first
}
