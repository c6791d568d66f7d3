package answer

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/report"
)

func TestYoungWorkIsMentionedUnlessAProblemAccountsForIt(t *testing.T) {
	work := report.Young{Description: checks.Description{
		Subject: condition.Ref{Kind: "Deployment", Namespace: "shop", Name: "web"}, Cause: "has waited 20s", Predicate: true,
	}}
	limitedTo := func(namespace string) []report.Problem {
		return []report.Problem{{Impact: impact.Limited, Affected: impact.Affected{Namespace: namespace}}}
	}
	for name, tt := range map[string]struct {
		problems []report.Problem
		want     int
	}{
		"no problem":                     {nil, 1},
		"a problem in another namespace": {limitedTo("dev"), 1},
		"a problem in its namespace":     {limitedTo("shop"), 0},
		"a degraded control plane":       {[]report.Problem{{Impact: impact.Degraded}}, 0},
	} {
		w := writer{&report.Report{Problems: tt.problems, Young: []report.Young{work}}, Brief, Rows{}}
		w.young()
		got := w.Rows[Waiting]
		if len(got) != tt.want || (tt.want > 0 && got[0].Text != "Deployment shop/web has waited 20s.") {
			t.Errorf("%s: got %+v, want %d lines about the Deployment", name, got, tt.want)
		}
	}
}

func TestAReportWithoutAProblemSaysWhatWaitsOrIsHeldUp(t *testing.T) {
	said := func(name, cause string) checks.Description {
		return checks.Description{Subject: condition.Ref{Kind: "Namespace", Name: name}, Cause: cause, Predicate: true}
	}
	held := report.Finding{Status: checks.Info, Notable: true, Description: said("a", "is held up, because of b")}
	slow := held
	slow.Cause, slow.Predicate = "a LIST is slow", false
	pods := report.Waiting{Pods: 1, Of: "Deployment shop/web", OldestSeconds: 15, Cause: "no node has a free port", Detail: "shop/old has port 80"}
	for name, tt := range map[string]struct {
		report   report.Report
		headline string
		topic    Topic
		lines    []string
	}{
		"advice": {report.Report{Findings: []report.Finding{{Status: checks.Info, Description: held.Description}}}, "", Noticed, nil},
		"notable advice": {report.Report{Findings: []report.Finding{held}}, ", but Namespace a is held up", Noticed,
			[]string{"Namespace a is held up, because of b."}},
		"notable advice without a predicate": {report.Report{Findings: []report.Finding{slow}}, ", but see what was noticed about Namespace a", Noticed,
			[]string{"Namespace a: a LIST is slow."}},
		"two kinds of young work": {report.Report{Young: []report.Young{{Description: said("a", "is Terminating (1, 2): c stays")}, {Description: said("b", "waits")}}},
			", but Namespace a is Terminating (1, 2)", Waiting, []string{"Namespace a is Terminating (1, 2): c stays.", "Namespace b waits."}},
		"pods": {report.Report{Waiting: []report.Waiting{pods}}, ", but 1 pod (Deployment shop/web) is waiting", Waiting,
			[]string{"1 pod (Deployment shop/web) has waited for 15s. No node has a free port. shop/old has port 80.", "See what would help:"}},
	} {
		tt.report.Totals.OK = 1
		w := writer{&tt.report, Brief, Rows{}}
		w.waiting()
		w.young()
		w.notable()
		var got []string
		for _, line := range w.Rows[tt.topic] {
			got = append(got, line.Text)
		}
		if headline := quietHeadline(&tt.report); headline != "No problems found"+tt.headline || !slices.Equal(got, tt.lines) {
			t.Errorf("%s: got %q with %q", name, headline, got)
		}
	}
}
