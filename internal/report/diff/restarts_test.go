package diff

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/report"
	rt "github.com/ktriage/ktriage/internal/report/reporttest"
)

func TestARestartStandsForWhatEndedWithIt(t *testing.T) {
	at := rt.Period("20m", "20m")
	restart := rt.Stall(at)
	restart.Check, restart.Component, restart.Target = "apiserver-restarting", collectors.APIServer, rt.Target("apiserver/cp-1")
	restart.Identity = identity.Identity{
		Cause: identity.Cause(condition.ProcessDown),
		Owner: condition.Ref{Kind: condition.RefProcess, Program: condition.APIServer, Node: "cp-1"},
	}
	restart.ID = restart.Identity.ID()
	rejected := func(from, to string) report.Problem {
		p := rt.Stall(rt.Period(from, to))
		p.Check, p.Component, p.Target = "kcm-writes-rejected", collectors.Controllers, rt.Target("controllers/shop/backup")
		return p
	}
	brief, stall := rejected("20m20s", "21m"), rt.Stall(rt.Period("19m", "20m"))
	outage := stall
	outage.WasCritical = true
	for _, tc := range []struct {
		name           string
		planned        bool
		earlier, ended []report.Problem
		want           []checks.ID
	}{
		{"a planned restart", true, nil, []report.Problem{restart, brief, stall}, nil},
		{"trouble that began long before it", true, nil, []report.Problem{restart, rejected("16m", "21m")}, []checks.ID{brief.Check}},
		{"trouble that outlasted it", true, nil, []report.Problem{restart, rejected("20m", "26m")}, []checks.ID{brief.Check}},
		{"an outage while one of several restarts", true, nil, []report.Problem{restart, outage}, []checks.ID{stall.Check}},
		{"a crash", false, nil, []report.Problem{restart, brief}, []checks.ID{restart.Check}},
		{"what may have caused the crash", false, nil, []report.Problem{restart, stall}, []checks.ID{restart.Check, stall.Check}},
		{"a crash that no problem mentions", false, nil, []report.Problem{brief}, []checks.ID{brief.Check}},
		{"an Event that is repeated", false, []report.Problem{rejected("5m", "6m")}, []report.Problem{restart, rejected("5m", "21m")}, []checks.ID{restart.Check}},
	} {
		r := rt.RunAt("30m", tc.ended...)
		r.Restarts = []report.Restart{{Program: condition.APIServer, Node: "cp-1", At: at.From, Planned: tc.planned}}
		var got []checks.ID
		for _, e := range Episodes(rt.RunAt("19m", tc.earlier...), r) {
			got = append(got, e.Check)
		}
		if !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %v, want %v", tc.name, got, tc.want)
		}
	}
}
