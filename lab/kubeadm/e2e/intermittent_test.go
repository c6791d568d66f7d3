//go:build kubeadm

package e2e

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

// TestDiskHog lets a process compete for etcd's disk. Two minutes later every view and the next scheduled
// reports must name the slow disk. watch must have seen it, and on the node it must name the process.
func TestDiskHog(t *testing.T) {
	long(t)
	ctx, lab, f := t.Context(), up(t, kubeadm.Options{Nodes: 3}), kubeadm.DiskHog
	must(t, lab.Deploy(ctx, "base"))
	for _, run := range scheduledRuns(lab) {
		_, err := run.report(ctx)
		must(t, err)
	}
	watches := watchAll(t, lab)

	fault := matrix.Period{From: time.Now()}
	must(t, lab.Inject(ctx, f))
	fault.To = time.Now()
	time.Sleep(2 * time.Minute)

	// On a busy host, load may be a problem beside the fault.
	judge := func(t *testing.T, r matrix.Report) {
		t.Log(r)
		for _, what := range matrix.JudgePast(r, f.Cause, fault, aboutLoad) {
			t.Error(what)
		}
	}
	for _, run := range slices.Concat(doctorRuns(lab), scheduledRuns(lab)) {
		t.Run(run.name, func(t *testing.T) {
			r, err := run.report(ctx)
			must(t, err)
			if judge(t, r); r.LookBack.Note != "" {
				t.Errorf("the stored state was not used: %s", r.LookBack.Note)
			}
		})
	}
	for m, watch := range watches {
		t.Run("watch on "+m.Name, func(t *testing.T) {
			must(t, watch.Stop())
			lines, err := watch.Lines()
			must(t, err)
			for _, l := range lines {
				t.Log(l)
			}
			end, wrong := matrix.JudgeLines(lines, f.Cause, fault, aboutLoad)
			for _, what := range wrong {
				t.Error(what)
			}
			if end.Event == "" {
				return
			}
			replay, err := lab.Workstation.Doctor(ctx, "--from", end.Capture)
			must(t, err)
			if judge(t, replay); m == lab.Workstation {
				return
			}
			hog := regexp.MustCompile(`^disk users[^:]*: dd\b`)
			if !slices.ContainsFunc(end.Usage, hog.MatchString) {
				t.Errorf("the line does not name dd first: %s", end)
			}
			var evidence []string
			for _, p := range slices.Concat(replay.Problems, replay.Ended) {
				for _, e := range p.Evidence {
					evidence = append(evidence, e.Field+" "+e.Value)
				}
			}
			if !slices.ContainsFunc(evidence, hog.MatchString) {
				t.Errorf("the replay does not name dd first:\n%s", strings.Join(evidence, "\n"))
			}
		})
	}
}
