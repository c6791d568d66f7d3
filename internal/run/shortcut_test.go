package run

import (
	"context"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	problemid "github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// evaluateEarly replays a recording as a run that may finish early, and reports whether it did; if not, the result is of no use.
// It has the least that a live run could have: only what it awaits, and no second sample.
func evaluateEarly(t testing.TB, name string) (Result, bool) {
	s := newStage(t, name)
	if s.Meta.Nodes != nil { // --ssh keeps the window
		return Result{}, false
	}
	spec := Spec{Replay: &s.Meta, Node: s.Meta.Node, Timeout: time.Minute, Checks: suite.All(), shortcut: newShortcut()}
	spec.Source = sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
		if r.Sample == collectors.Last && r.After > 0 {
			return nil, collectors.Gapf(collectors.NotAsked, "only one sample was taken")
		}
		if whileDeferred(ctx, r); ctx.Err() != nil {
			return nil, ctx.Err()
		}
		return s.Capture.Fetch(ctx, r)
	})
	r := Evaluate(t.Context(), spec)
	return r, r.FinishedEarly
}

func TestOnlyACriticalStateEndsARunEarly(t *testing.T) {
	for name, want := range map[string]checks.ID{
		"etcd-nospace-latched": "etcd-nospace-alarm", "scheduler-down": "scheduler-down", "etcd-nospace": "etcd-nospace-alarm", "slow-fsync": "",
		"kcm-bad-flag": "static-pod-exit-reason", "pending-cordoned": "scheduler-unschedulable-pods", "apiserver-down": "apiserver-unreachable",
		"postmortems/pm1-etcd-peer-cert-expired": "cert-serving-expiring", "node/node-certs-expired": "cert-files-expiring",
		"chronic/scheduler-loses-binding": "setup-rbac-defaults", "chronic/controller-loses-binding": "setup-rbac-defaults",

		"kcm-wrong-port": "", "kubeadm/lease-orphaned-workstation": "", // their first samples show only that a lease is not renewed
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

func TestAMissingBindingIsCertainAlthoughItsEffectIsNoState(t *testing.T) {
	root := checks.Finding{Status: checks.Info, Marks: []string{string(problemid.OfDefaultRBAC)}}
	root.Observation.Kind = condition.ConfigChanged
	denied := checks.Finding{Status: checks.Critical}
	denied.Observation.Kind = condition.ScheduleFails
	if !isCertain(diagnose.Problem{Root: root, Symptoms: []diagnose.Symptom{{Finding: denied}}, Confidence: diagnose.Confirmed}) {
		t.Error("the run waits for its window")
	}
}

func evaluateInFull(t testing.TB, name string) Result {
	s := newStage(t, name)
	return Evaluate(t.Context(), Spec{Source: s.Capture, Replay: &s.Meta, Node: s.Meta.Node, Timeout: time.Minute, Checks: suite.All()})
}

// The first of these clusters has an earlier flood of requests in its counters. The second has a healthy scheduler.
func TestAnEarlyReportHasNothingThatTheWindowRulesOut(t *testing.T) {
	isShown := func(f checks.Finding) bool { return f.Status.Bad() || f.Status == checks.Unknown }
	for _, name := range []string{"slow-fsync-follower-and-scheduler-down", "kcm-bad-flag"} {
		early, isEarly := evaluateEarly(t, name)
		if !isEarly {
			t.Fatalf("%s did not finish early", name)
		}
		full := evaluateInFull(t, name)
		for _, f := range early.Findings {
			if isShown(f) && !slices.ContainsFunc(full.Findings, func(x checks.Finding) bool { return x.Check == f.Check && isShown(x) }) {
				t.Errorf("%s: only without the window: %s %s: %s", name, f.Status, f.Check, f.Summary)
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
		got, want := first(b, r), first(b, evaluateInFull(b, name))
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

func TestAnEarlyReportWaitsOnlyForState(t *testing.T) {
	for _, name := range []string{"scheduler-down", "kcm-bad-flag", "etcd-nospace", "apiserver-down"} {
		synctest.Test(t, func(t *testing.T) {
			p := &paced{stage: newStage(t, name)}
			r := p.evaluate(t)
			if waited := time.Since(p.began); !r.FinishedEarly || waited >= rateLimited {
				t.Errorf("%s: finished early: %t, after %s on the fake clock", name, r.FinishedEarly, waited)
			}
		})
	}
}

func TestACheckThatLacksAFactDoesNotPass(t *testing.T) {
	trusting := &checks.Check{
		ID: "trusting", Component: collectors.Cluster, Needs: []collectors.Any{cluster.Version},
		Run: func(p *checks.Pass) { p.OK(collectors.Target{Component: collectors.Cluster}, "no bad news") },
	}
	r := Spec{}.checkKnown(&collectors.Snapshot{}, []*checks.Check{trusting})
	if got := r.Findings[0].Status; got != checks.Unknown || judge.CountNotRun(r.Findings) != 1 {
		t.Errorf("got %s and %d checks that did not run, want unknown and 1", got, judge.CountNotRun(r.Findings))
	}
}
