package e2e

import (
	"context"
	"flag"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/faults"
	"github.com/ktriage/ktriage/lab/matrix"
)

var artifacts = flag.String("keep", "", "keep the captures and reports of TestIntermittent in this `directory`")

// artifactDir returns the directory of -keep, or a temporary one that stays if the test fails.
func artifactDir(t *testing.T) string {
	if *artifacts != "" {
		return *artifacts
	}
	dir, err := os.MkdirTemp("", "ktriage-intermittent-")
	must(t, err)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the captures and reports stay in %s", dir)
			return
		}
		must(t, os.RemoveAll(dir))
	})
	return dir
}

// TestIntermittent lets a fault come and go. A later doctor, the next scheduled report and watch must each name it.
func TestIntermittent(t *testing.T) {
	bin := ktriage(t)
	later := 2 * time.Minute
	if testing.Short() {
		later = 70 * time.Second // a controller that the fault restarted is on probation for a minute
	}
	for _, f := range faults.Intermittent() {
		t.Run(f.Name, func(t *testing.T) {
			longUnless(t, f, "fsync-burst")
			// The past of the lab must not depend on which tests ran before, nor affect those that follow.
			must(t, theLab.discard())
			t.Cleanup(func() { must(t, theLab.discard()) })
			ctx, lab := t.Context(), theLab.get(t)
			program := matrix.Workstation(bin, lab)
			dir := filepath.Join(artifactDir(t), f.Name)
			must(t, os.MkdirAll(dir, 0o755))
			reports := dir + "/reports"

			before := make(chan error, 1)
			go func() {
				_, err := program.Scheduled(ctx, reports, reports)
				before <- err
			}()
			watch, err := program.Watch(ctx, "--dir", dir+"/captures")
			must(t, err)
			t.Cleanup(func() { must(t, watch.Stop()) })
			must(t, <-before)

			fault := matrix.Period{From: time.Now()}
			t.Cleanup(func() { must(t, faults.Repair(context.WithoutCancel(ctx), lab)) })
			must(t, faults.Inject(ctx, lab, f))
			fault.To = time.Now()
			time.Sleep(later)

			judge := func(t *testing.T, r matrix.Report) {
				t.Log(r)
				for _, what := range matrix.JudgePast(r, f.Want, fault, nil) {
					notTrue(t, what)
				}
			}
			judgeDoctor := func(t *testing.T, flags ...string) {
				r, err := program.Report(ctx, append([]string{"doctor"}, flags...)...)
				must(t, err)
				judge(t, r)
			}
			var wg sync.WaitGroup
			wg.Go(func() { t.Run("doctor", func(t *testing.T) { judgeDoctor(t, "--record", dir+"/doctor.tar.gz") }) })
			t.Run("report", func(t *testing.T) {
				r, err := program.Scheduled(ctx, reports, reports)
				must(t, err)
				if judge(t, r); r.LookBack.Note != "" {
					notTrue(t, "the stored state was not used: "+r.LookBack.Note)
				}
			})
			wg.Wait()
			t.Run("watch", func(t *testing.T) {
				must(t, watch.Stop())
				lines, err := watch.Lines()
				must(t, err)
				for _, l := range lines {
					t.Log(l)
				}
				end, wrong := matrix.JudgeLines(lines, f.Want, fault, nil)
				for _, what := range wrong {
					notTrue(t, what)
				}
				if end.Event != "" {
					judgeDoctor(t, "--from", end.Capture)
				}
			})
		})
	}
}
