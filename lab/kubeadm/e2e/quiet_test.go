//go:build kubeadm

package e2e

import (
	"flag"
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

var (
	quietNodes = flag.Int("quiet-nodes", affordableNodes(), "how many control-plane nodes TestQuiet starts")
	kubernetes = flag.String("kubernetes", "", "the minor `version` that TestQuiet and TestMaintenance run")
	workers    = flag.Int("workers", 0, "how many workers TestQuiet starts")
	quietFor   = flag.Duration("quiet-for", 30*time.Minute, "how long TestQuiet observes the cluster")
	restart    = flag.Bool("restart", false, "in TestQuiet, also restart the control plane's static pods one by one")
)

// affordableNodes is three if the machine has the two CPUs per node that kubeadm requires, and otherwise one.
// With fewer CPUs, three nodes are not a healthy cluster: etcd waits for a CPU, and ktriage reports that.
func affordableNodes() int {
	if runtime.NumCPU() >= 3*2 {
		return 3
	}
	return 1
}

// TestQuiet observes a healthy cluster whose Deployment is rolled out in every round of runs. Nothing may
// report a problem, whether current or ended. The durations of the runs and the cost of watch are only logged.
func TestQuiet(t *testing.T) {
	long(t)
	ctx, lab := t.Context(), up(t, kubeadm.Options{Nodes: *quietNodes, Workers: *workers, Kubernetes: *kubernetes})
	must(t, lab.Deploy(ctx, "base"))
	must(t, lab.CreateWorkload(ctx))
	watches := watchAll(t, lab)
	runs := slices.Concat(doctorRuns(lab), probeRuns(lab), scheduledRuns(lab))
	if len(lab.Workers) > 0 {
		runs = append(runs, command("worker", lab.Workers[0], "doctor"))
	}
	seconds := map[string][]float64{}
	restarted := !*restart
	logCost := costLogger(t, watches)
	start := time.Now()
	for round := 0; time.Since(start) < *quietFor; round++ {
		next := time.After(3 * time.Minute)
		if !restarted && round > 0 {
			must(t, lab.RestartControlPlane(ctx))
			restarted = true
		}
		for i, run := range runs {
			if i == round%len(runs) { // so that each gets to see one
				must(t, lab.Workstation.Run(ctx, "kubectl rollout restart deployment web"))
			}
			r, err := run.report(ctx)
			must(t, err)
			seconds[run.name] = append(seconds[run.name], r.Seconds)
			if len(r.Problems)+len(r.Ended) > 0 {
				t.Errorf("%s at %s:\n%s", run.name, time.Now().UTC().Format(time.TimeOnly), r)
			}
		}
		must(t, lab.Workstation.Run(ctx, "kubectl rollout status deployment web --timeout=2m"))
		select {
		case <-next:
		case <-time.After(*quietFor - time.Since(start)):
		}
		logCost()
	}
	if !restarted {
		t.Error("-restart needs a -quiet-for of more than 3m")
	}
	for _, run := range runs {
		t.Logf("%s took %.1f seconds", run.name, seconds[run.name])
	}
	for m, w := range watches {
		must(t, w.Stop())
		lines, err := w.Lines()
		must(t, err)
		for _, l := range lines {
			t.Errorf("watch on %s: %s", m.Name, l)
		}
	}
}

// probeRuns write. The runs after them, and watch, see whatever their canaries cause.
func probeRuns(lab *kubeadm.Lab) []run {
	return []run{
		command(workstation.name+"-probe", lab.Workstation, "doctor", "--probe"),
		command(node.name+"-probe", lab.Nodes[0], "doctor", "--probe"),
	}
}

// costLogger returns a function that logs each watch's CPU share since the previous call, and its memory.
func costLogger(t *testing.T, watches map[kubeadm.Machine]*matrix.Watch) func() {
	used, start := map[kubeadm.Machine]time.Duration{}, time.Now()
	last := start
	for m, w := range watches {
		var err error
		used[m], _, err = w.Cost()
		must(t, err)
	}
	return func() {
		for m, w := range watches {
			cpu, rss, err := w.Cost()
			must(t, err)
			t.Logf("after %s, watch on %s: %.1f%% of a core, RSS %d MiB",
				time.Since(start).Round(time.Second), m.Name, 100*(cpu-used[m]).Seconds()/time.Since(last).Seconds(), rss>>20)
			used[m] = cpu
		}
		last = time.Now()
	}
}

// BenchmarkHealthy measures how long a report takes from each viewpoint, on three idle nodes and during a rollout.
// The target is the 10-second window plus 2 s, or plus 5 s with --probe.
func BenchmarkHealthy(b *testing.B) {
	ctx, lab := b.Context(), up(b, kubeadm.Options{Nodes: 3})
	must(b, lab.Deploy(ctx, "base"))
	must(b, lab.CreateWorkload(ctx))
	for _, load := range []struct{ name, script string }{{"idle", ":"}, {"rollout", "kubectl rollout restart deployment web"}} {
		for _, run := range slices.Concat(doctorRuns(lab), probeRuns(lab), scheduledRuns(lab)) {
			measure(b, fmt.Sprint(load.name, "/", run.name), func(b *testing.B) time.Duration {
				must(b, lab.Workstation.Run(ctx, "kubectl rollout status deployment web --timeout=2m; "+load.script))
				r, err := run.report(ctx)
				must(b, err)
				return max(time.Duration(r.Seconds*float64(time.Second)), r.Took) // a job has only the former
			})
		}
	}
}
