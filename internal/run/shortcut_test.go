package run

import (
	"context"
	"io/fs"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
)

// waiting holds the last samples back, as a live source does, until the first has been judged.
type waiting struct {
	collectors.Source
	*shortcut
}

func (w waiting) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	if r.Sample == collectors.Last && r.After > 0 {
		<-w.judged
		select {
		case <-w.cut:
			<-ctx.Done()
			return nil, ctx.Err()
		default:
		}
	}
	return w.Source.Fetch(ctx, r)
}

// evaluateEarly replays a recording as a run that may finish early, and reports whether it did.
func evaluateEarly(t testing.TB, name string) (Result, bool) {
	s := newStage(t, name)
	spec := Spec{Replay: &s.Meta, Node: s.Meta.Node, Timeout: time.Minute, Checks: suite.All(), shortcut: newShortcut()}
	if s.Meta.Companion || s.Meta.Others != nil { // one source would have to hold back the samples of several views
		return Result{}, false
	}
	spec.Source = waiting{s.Recording, spec.shortcut}
	r := Evaluate(t.Context(), spec)
	return r, s.Meta.WindowSeconds > 0 && r.Snapshot.Window == 0
}

func TestOnlyACriticalStateEndsARunEarly(t *testing.T) {
	for name, want := range map[string]checks.ID{
		"etcd-nospace-latched": "etcd-nospace-alarm", "scheduler-down": "scheduler-down", "etcd-nospace": "etcd-nospace-alarm", "slow-fsync": "",
		"kcm-bad-flag": "static-pod-exit-reason", "pending-cordoned": "",
	} {
		r, isEarly := evaluateEarly(t, name)
		if isEarly != (want != "") {
			t.Errorf("%s: finished early: got %t", name, isEarly)
		} else if isEarly && first(t, r).Check != want {
			t.Errorf("%s: got %s first, want %s", name, first(t, r).Check, want)
		}
		for _, f := range r.Findings {
			if isEarly && f.Status == checks.Unknown && f.Gap.Reason == collectors.NotAsked {
				t.Errorf("%s: %s is listed as unknown, although it was only not sampled", name, f.Check)
			}
		}
	}
}

// BenchmarkEarlyAnswers reports how many recordings finish early, and how many of those agree with the full run.
func BenchmarkEarlyAnswers(b *testing.B) {
	recordings := os.DirFS("../integration/testdata/recordings")
	files, _ := fs.Glob(recordings, "*.tar.gz") // the patterns are valid
	nested, _ := fs.Glob(recordings, "*/*.tar.gz")
	files = append(files, nested...)
	var early, same float64
	for _, file := range files {
		name := strings.TrimSuffix(file, ".tar.gz")
		r, isEarly := evaluateEarly(b, name)
		if !isEarly {
			continue
		}
		s := newStage(b, name)
		got := first(b, r)
		want := first(b, Evaluate(b.Context(), Spec{Source: s.Recording, Replay: &s.Meta, Node: s.Meta.Node, Timeout: time.Minute, Checks: suite.All()}))
		if early++; got.Check == want.Check && got.Target.Is(want.Target) {
			same++
		} else {
			b.Logf("%s: %s on %s, and with the window %s on %s", name, got.Check, got.Target, want.Check, want.Target)
		}
	}
	b.ReportMetric(float64(len(files)), "recordings")
	b.ReportMetric(early, "early")
	b.ReportMetric(same, "same")
}

func TestAnEarlyReportListsWhatTheBudgetSkipped(t *testing.T) {
	unsampled := collectors.Gapf(collectors.NotAsked, "not asked")
	r := Result{Snapshot: &collectors.Snapshot{}, Findings: []checks.Finding{{Gap: unsampled}, {Gap: unsampled.Of(collectors.OverBudget)}}}
	got := Spec{shortcut: newShortcut()}.excuseUnsampled(r).Findings
	if got[0].Status != checks.OutOfScope || got[1].Status != checks.Unknown {
		t.Errorf("got %s and %s, want out of scope and unknown", got[0].Status, got[1].Status)
	}
}
