package judge

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

func TestAWindowReplacesAnotherViewsCountsSinceStartup(t *testing.T) {
	lifetime := checks.Finding(*timeline.Measured(&checks.Verdict{Status: checks.Warning}, checks.OverLifetime))
	for _, tt := range []struct {
		name   string
		window checks.Finding
		want   string
	}{
		{"it is fast now", checks.Finding{Status: checks.OK}, "window"},
		{"it is slow now", checks.Finding{Status: checks.Warning, Thin: true}, "window"},
		{"some of its few samples are slow", checks.Finding{Status: checks.OK, Thin: true}, "lifetime"},
		{"it was not measured", checks.Finding{Status: checks.Unknown, Gap: &collectors.Gap{Reason: collectors.Timeout}}, "lifetime"},
	} {
		views := []View{{Node: "lifetime"}, {Node: "window"}}
		got := choose([]account{{&views[0], []checks.Finding{lifetime}}, {&views[1], []checks.Finding{tt.window}}}, views)
		if got.view.Node != tt.want {
			t.Errorf("%s: got the %s, want the %s", tt.name, got.view.Node, tt.want)
		}
	}
}

func TestANodeThatReachesEtcdKnowsWhatDoesNotApply(t *testing.T) {
	finding := func(s checks.Status) checks.Finding {
		return checks.Finding{Status: s, Target: collectors.Target{Component: collectors.Etcd}}
	}
	for _, tt := range []struct {
		statuses []checks.Status
		want     bool
	}{
		{[]checks.Status{checks.OK, checks.OutOfScope}, true},
		{[]checks.Status{checks.OK, checks.Unknown}, false},
		{[]checks.Status{checks.OutOfScope}, false},
	} {
		var v View
		for _, s := range tt.statuses {
			v.Findings = append(v.Findings, finding(s))
		}
		if got := v.measured(collectors.Etcd); got != tt.want {
			t.Errorf("%v: got %v, want %v", tt.statuses, got, tt.want)
		}
	}
}

func TestReconciled(t *testing.T) {
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	finding := func(k condition.Kind, s checks.Status) checks.Finding {
		f := checks.Finding{Check: "x", Target: collectors.Target{Component: collectors.Etcd, Name: "cp-1"}, Status: s, Summary: s.String()}
		if s == checks.Unknown {
			f.Gap = collectors.Gapf(collectors.Timeout, "no answer")
		}
		return (&checks.Check{Observes: k}).Complete(f)
	}
	view := func(node string, ahead time.Duration, f checks.Finding) View {
		return View{node, ahead, Result{Snapshot: &collectors.Snapshot{At: at.Add(ahead), Window: 10 * time.Second}, Findings: []checks.Finding{f}}}
	}
	for _, tt := range []struct {
		name          string
		kind          condition.Kind
		first, second checks.Status
		ahead         time.Duration // of the second
		want          string
		dissent       string // the evidence "seen from"
	}{
		{"a result fills a gap", condition.WALFsyncSlow, checks.Unknown, checks.OK, 0, "cp-2: ok", ""},
		{"agreement is reported once", condition.WALFsyncSlow, checks.Warning, checks.Warning, 0, ": warning", ""},
		{"trouble that one view sees counts", condition.WALFsyncSlow, checks.OK, checks.Warning, 0, "cp-2: warning", "cp-2; from the machine that runs ktriage: ok"},
		{"unless its clock is wrong", condition.LeaseNotRenewed, checks.OK, checks.Warning, time.Hour, ": ok", ""},
		{"a quorum that one view sees is there", condition.QuorumLost, checks.OK, checks.Critical, 0, ": ok", "the machine that runs ktriage; from cp-2: critical"},
		{"a process that answers another view", condition.ProcessDown, checks.OK, checks.Warning, 0,
			"cp-2: warning; the check fails from cp-2, but passes from the machine that runs ktriage", "cp-2; from the machine that runs ktriage: ok"},
	} {
		got := reconciled([]View{view("", 0, finding(tt.kind, tt.first)), view("cp-2", tt.ahead, finding(tt.kind, tt.second))})
		dissent := ""
		for _, e := range got[0].Evidence {
			dissent += e.Value
		}
		if len(got) != 1 || got[0].Viewpoint+": "+got[0].Summary != tt.want || dissent != tt.dissent {
			t.Errorf("%s: got %+v, want %q, seen from %q", tt.name, got, tt.want, tt.dissent)
		}
	}

	logged := finding(condition.WALFsyncSlow, checks.Warning)
	logged.Observation.Logged, logged.Observation.During.To = true, at.Add(time.Hour)
	got := reconciled([]View{view("", 0, logged), view("cp-1", time.Hour, finding(condition.WALFsyncSlow, checks.OK))})
	if !got[0].Observation.During.To.Equal(at) {
		t.Errorf("a message of a node that is an hour ahead is dated %s, want %s", got[0].Observation.During.To, at)
	}
}
