package run

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/timeline"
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
