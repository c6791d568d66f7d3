package run

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/reporttest"
)

func suppressed(at time.Time, fs []checks.Finding, ss []report.Suppression) *report.Report {
	r := judge.Judge{Suppressions: ss}.Sample(Result{Snapshot: &collectors.Snapshot{At: at}, Findings: fs})
	return report.New(new(Env).ReportOf(&Origin{}, r, 0, collectors.Cost{}))
}

func TestWhatIsSuppressedIsNeitherOKNorCounted(t *testing.T) {
	at := time.Date(2026, 6, 1, 12, 0, 0, 0, time.UTC)
	slow := checks.Finding{Check: "etcd-wal-fsync-slow", Target: reporttest.Target("etcd/cp-1"), Status: checks.Warning, Summary: "slow"}
	worse := slow
	worse.Status = checks.Critical
	fine := checks.Finding{Check: "etcd-no-leader", Target: reporttest.Target("etcd/cp-1"), Status: checks.OK, Summary: "has a leader"}
	s := report.Suppression{Check: "etcd-wal-*", Target: "etcd/*", Reason: "new disks are ordered", Expires: at.Add(time.Hour), From: "f:1"}
	with := func(change func(*report.Suppression)) []report.Suppression {
		s := s
		change(&s)
		return []report.Suppression{s}
	}
	for _, tc := range []struct {
		name       string
		findings   []checks.Finding
		ss         []report.Suppression
		want       checks.Status
		suppressed int
		line       string
	}{
		{"without one", []checks.Finding{slow, fine}, nil, checks.Warning, 0, ""},
		{"with one", []checks.Finding{slow, fine}, []report.Suppression{s}, checks.OK, 1, "warning, suppressed until 2026-06-01T13:00:00Z: new disks are ordered (f:1)"},
		{"all of it is not ok", []checks.Finding{slow}, []report.Suppression{s}, checks.Suppressed, 1, "suppressed"},
		{"of another target", []checks.Finding{slow, fine}, with(func(s *report.Suppression) { s.Target = "etcd/cp-2" }), checks.Warning, 0, "on etcd/cp-2 matches nothing (f:1)"},
		{"a warning only, and it is critical", []checks.Finding{worse, fine}, with(func(s *report.Suppression) { s.AtMost = "warning" }), checks.Critical, 0, "does not apply, because the finding is critical"},
		{"expired", []checks.Finding{slow, fine}, with(func(s *report.Suppression) { s.Expires = at }), checks.Warning, 0, "has expired, it was until 2026-06-01T12:00:00Z: the finding that it matched counts again (f:1)"},
		{"expired and in vain", []checks.Finding{fine}, with(func(s *report.Suppression) { s.Expires = at }), checks.OK, 0, "it no longer matches any finding: remove it"},
		{"for ever", []checks.Finding{slow, fine}, with(func(s *report.Suppression) { s.Expires = time.Time{} }), checks.OK, 1, "suppressed for ever"},
	} {
		r := suppressed(at, tc.findings, tc.ss)
		if r.Status != tc.want || r.Totals.Suppressed != tc.suppressed {
			t.Errorf("%s: %s with %d suppressed, want %s with %d", tc.name, r.Status, r.Totals.Suppressed, tc.want, tc.suppressed)
		}
		if r.Totals.OK != len(tc.findings)-1 && tc.name != "expired and in vain" {
			t.Errorf("%s: %d ok", tc.name, r.Totals.OK)
		}
		var lines []string
		for _, l := range r.SuppressionLines() {
			lines = append(lines, l.Text)
		}
		if got := strings.Join(lines, "\n"); !strings.Contains(got, tc.line) || tc.line == "" && got != "" {
			t.Errorf("%s: got %q, want %q", tc.name, got, tc.line)
		}
	}
}

func TestWhatCannotBeKnownGoesWithItsSuppressedCause(t *testing.T) {
	down := condition.Observation{Kind: condition.ProcessDown, State: condition.Present}
	gap := &collectors.Gap{Reason: collectors.Unreachable, Detail: "refused"}
	fs := []checks.Finding{
		{Check: "etcd-member-unreachable", Target: reporttest.Target("etcd/cp-2"), Status: checks.Warning, Observation: down, Summary: "is down"},
		{Check: "etcd-member-unreachable", Target: reporttest.Target("etcd/cp-3"), Status: checks.Warning, Observation: down, Summary: "is down"},
		{Check: "etcd-db-quota-usage", Target: reporttest.Target("etcd/cp-2"), Status: checks.Unknown, Gap: gap},
		{Check: "etcd-db-quota-usage", Target: reporttest.Target("etcd/cp-3"), Status: checks.Unknown, Gap: gap},
		{Check: "etcd-no-leader", Target: reporttest.Target("etcd/cp-1"), Status: checks.OK},
	}
	one := report.Suppression{Check: "etcd-member-unreachable", Target: "etcd/cp-3", Reason: "being replaced", From: "f:1"}
	r := suppressed(time.Time{}, fs, []report.Suppression{one})
	if got := []checks.Status{r.Findings[2].Status, r.Findings[3].Status}; got[0] != checks.Unknown || got[1] != checks.Suppressed {
		t.Errorf("got %v: the gap of cp-3 goes with its cause, that of cp-2 does not", got)
	}
	if len(r.Problems) != 1 || r.Problems[0].Target.Name != "cp-2" || r.Status != checks.Warning {
		t.Errorf("got %s, %+v", r.Status, r.Problems)
	}
	if s := r.Findings[3].Suppressed; s == nil || !strings.Contains(s.Reason, "etcd-member-unreachable on etcd/cp-3") {
		t.Errorf("got %+v", s)
	}
	both := one
	both.Target = ""
	if r := suppressed(time.Time{}, fs, []report.Suppression{both}); r.Status != checks.OK || r.Totals.Suppressed != 4 {
		t.Errorf("got %s, %+v", r.Status, r.Totals)
	}
}

func TestTroubleOutlivesItsSuppressedCause(t *testing.T) {
	fs := []checks.Finding{
		{Check: "etcd-wal-fsync-slow", Target: reporttest.Target("etcd/cp-1"), Status: checks.Warning, Summary: "slow", Marks: []string{"write-path"}},
		{Check: "etcd-backend-commit-slow", Target: reporttest.Target("etcd/cp-1"), Status: checks.Warning, Summary: "slow too"},
	}
	r := suppressed(time.Time{}, fs, []report.Suppression{{Check: "etcd-wal-fsync-slow", Reason: "known"}})
	if len(r.Problems) != 1 || r.Problems[0].Check != "etcd-backend-commit-slow" || r.Status != checks.Warning {
		t.Errorf("got %s, %+v", r.Status, r.Problems)
	}
}

func TestSuppressingACauseKeepsTheOriginsOfTheNextProblem(t *testing.T) {
	const cause, next = "apiserver-relist-storm", "apf-requests-rejected"
	s := newStage(t, "apiserver-rejects")
	origins := func(cs []*checks.Check, ss ...report.Suppression) []origin.Origin {
		env, o := s.env(), s.origin(collectors.Cost{})
		env.Config.Suppressions, o.Source, o.Meta = ss, s.Capture, &s.Meta
		rep, _ := env.Diagnose(t.Context(), o, Job{Checks: cs})
		for _, p := range rep.Problems {
			if p.Check == next {
				return p.Origins
			}
		}
		return nil
	}
	all := s.spec().Checks
	if got := origins(all); got != nil {
		t.Fatalf("%s is a problem of its own although its cause counts", next)
	}
	got := origins(all, report.Suppression{Check: cause})
	want := origins(slices.DeleteFunc(all, func(c *checks.Check) bool { return c.ID == cause }))
	if diff := cmp.Diff(want, got); diff != "" || len(got) == 0 {
		t.Errorf("got %d origins (-disabled +suppressed):\n%s", len(got), diff)
	}
}
