package trial

import (
	"context"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

type fakeFault Identity

func (f fakeFault) Identity() Identity { return Identity(f) }

// A fakeGrader needs a minute for a trial, whose result is the fault's ID. It notes each as FAULT/BUILD.
type fakeGrader struct {
	faults []fakeFault
	// errs has the faults that cannot be tried.
	errs map[string]error
	// during, if set, is called in each trial.
	during func()
	tried  []string
	closed bool
}

func (g *fakeGrader) Faults(context.Context) ([]fakeFault, error) { return g.faults, nil }

func (g *fakeGrader) Try(_ context.Context, t Trial[fakeFault, string]) error {
	time.Sleep(time.Minute)
	if g.during != nil {
		g.during()
	}
	for _, build := range t.Builds {
		g.tried = append(g.tried, t.Fault.ID+"/"+build.ID)
		if err := g.errs[t.Fault.ID]; err != nil {
			return err
		}
		if err := t.Save(build, t.Fault.ID); err != nil {
			return err
		}
	}
	return nil
}

func (g *fakeGrader) Close(ctx context.Context) error {
	g.closed = true
	return ctx.Err()
}

type fakeRun = Run[fakeFault, string]

func newRun(t *testing.T, dir string) *fakeRun {
	return &fakeRun{Store: open(t, dir, EachBuild), Builds: []Build{{ID: "x"}}, Log: io.Discard}
}

func threeFaults() *fakeGrader {
	return &fakeGrader{faults: []fakeFault{{ID: "a"}, {ID: "b"}, {ID: "c"}}}
}

// Each step continues the results of those before it.
func TestARunContinues(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		for _, step := range []struct {
			name   string
			change func(*fakeRun, *fakeGrader)
			want   string
		}{
			{"no trial starts after the deadline", func(r *fakeRun, _ *fakeGrader) { r.Until = time.Now().Add(time.Second) }, "a/x"},
			{"a lost lab ends the run", func(_ *fakeRun, g *fakeGrader) { g.errs = map[string]error{"b": ErrNoLab} }, "b/x"},
			{"another error does not", func(_ *fakeRun, g *fakeGrader) { g.errs = map[string]error{"b": io.EOF} }, "b/x c/x"},
			{"what was not tried is repeated", func(*fakeRun, *fakeGrader) {}, "b/x"},
			{"nothing is left", func(*fakeRun, *fakeGrader) {}, ""},
			{"an edited fault is repeated", func(_ *fakeRun, g *fakeGrader) { g.faults[2].Digest = "new" }, "c/x"},
			{"again repeats the selection", func(r *fakeRun, _ *fakeGrader) {
				r.Selection = Selection{Match: regexp.MustCompile("[bc]"), Again: true}
			}, "b/x c/x"},
			{"some results are retried", func(r *fakeRun, _ *fakeGrader) { r.Retry = func(s string) bool { return s == "a" } }, "a/x"},
			{"a new build counts towards the limit by itself", func(r *fakeRun, _ *fakeGrader) {
				r.Builds = append(r.Builds, Build{ID: "y"})
				r.Limit = 1
				r.Counts = func(s string) bool { return s != "a" }
			}, "a/y b/y"},
		} {
			run := newRun(t, dir)
			grader := threeFaults()
			step.change(run, grader)
			if err := run.All(t.Context(), grader); !errors.Is(err, grader.errs["b"]) {
				t.Errorf("%s: got the error %v, want %v", step.name, err, grader.errs["b"])
			}
			if got := strings.Join(grader.tried, " "); got != step.want || !grader.closed {
				t.Errorf("%s: got %q, want %q; closed: %t", step.name, got, step.want, grader.closed)
			}
		}
	})
}

func TestGradersWorkAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first := threeFaults()
		second := threeFaults()
		start := time.Now()
		must(t, newRun(t, t.TempDir()).All(t.Context(), first, second))
		got := slices.Sorted(slices.Values(slices.Concat(first.tried, second.tried)))
		if want := []string{"a/x", "b/x", "c/x"}; !slices.Equal(got, want) || time.Since(start) != 2*time.Minute {
			t.Errorf("got %q after %s, want %q after two minutes", got, time.Since(start), want)
		}
	})
}

func TestAnInterruptedTrialIsNotSaved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, interrupt := context.WithCancel(t.Context())
		grader := threeFaults()
		grader.during = interrupt
		dir := t.TempDir()
		err := newRun(t, dir).All(ctx, grader)
		if saved := open(t, dir, EachBuild).Records(); !errors.Is(err, context.Canceled) || len(saved) > 0 || len(grader.tried) != 1 {
			t.Errorf("got %v after %q, with the results %v", err, grader.tried, saved)
		}
	})
}
