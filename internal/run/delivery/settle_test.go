package delivery

import (
	"errors"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report"
	rt "github.com/ktriage/ktriage/internal/report/reporttest"
	"github.com/ktriage/ktriage/internal/run"
)

func TestARunWaitsOutARestartButNotAnOutage(t *testing.T) {
	for troubleLasts, want := range map[time.Duration]time.Duration{0: 0, 50 * time.Second: time.Minute, time.Hour: 160 * time.Second} {
		latest := rt.RunAt("0s")
		hasNews := func(r *report.Report) bool { return r.StartedAt.Sub(rt.Noon) < troubleLasts }
		got := repeatWhile(latest, hasNews, func() *report.Report {
			latest = rt.RunAt(latest.FinishedAt().Add(restartPause).Sub(rt.Noon).String())
			return latest
		})
		if began := got.StartedAt.Sub(rt.Noon); began != want {
			t.Errorf("trouble for %s: got the run after %s, want %s", troubleLasts, began, want)
		}
	}
}

func TestARepetitionLosesNothingThatTheFirstRunFound(t *testing.T) {
	repeat := func(first, later *report.Report) *report.Report {
		first.Cluster.Version = "v1.34.3"
		return repeatWhile(first, func(r *report.Report) bool { return r == first }, func() *report.Report { return later })
	}
	cause, blind := rt.RunAt("0s"), rt.RunAt("20s")
	cause.Status, blind.Cluster.Version = checks.Critical, ""
	if repeat(cause, blind) != cause {
		t.Error("a run without the API server has replaced a critical one")
	}
	if got := repeat(rt.RunAt("0s", rt.Stall(rt.Period("-5m", "-4m"))), rt.RunAt("20s")); len(got.Ended) != 1 {
		t.Errorf("got %d episodes, want that of the first run", len(got.Ended))
	}
}

func TestARunWaitsForTheClientsOfACrashedAPIServer(t *testing.T) {
	noOrigin := func() (*run.Origin, error) { return nil, errors.New("no cluster") }
	for _, tc := range []struct {
		program condition.Program
		ago     time.Duration
		want    bool
	}{{condition.APIServer, 45 * time.Second, true}, {condition.APIServer, 5 * time.Minute, false}, {condition.Scheduler, 45 * time.Second, false}} {
		rep := rt.RunAt("0s")
		rep.Restarts = []report.Restart{{Program: tc.program, Node: "cp-1", At: rep.StartedAt.Add(-tc.ago)}}
		if got := isRestarting(t.Context(), rep, noOrigin); got != tc.want {
			t.Errorf("%s restarted %s ago: got %t, want %t", tc.program, tc.ago, got, tc.want)
		}
	}
}

func TestAStatusThatBecomesUnknownIsNews(t *testing.T) {
	unknown := rt.RunAt("15m")
	unknown.Status = checks.Unknown
	if !(&Delivery{before: rt.RunAt("0s")}).hasNews(unknown) || (&Delivery{before: unknown}).hasNews(unknown) {
		t.Error("want news only in the first run with that status")
	}
}

func TestWasJustRenewed(t *testing.T) {
	const backdate, year = 5 * time.Minute, 365 * 24 * time.Hour
	issued := func(ago time.Duration) collectors.Cert {
		return collectors.Cert{NotBefore: rt.Noon.Add(-ago - backdate), NotAfter: rt.Noon.Add(year - ago)}
	}
	oldCA := issued(300 * 24 * time.Hour)
	for _, tc := range []struct {
		name     string
		leaf, ca collectors.Cert
		want     bool
	}{
		{"a minute ago", issued(time.Minute), oldCA, true},
		{"by kubeadm before 1.31", collectors.Cert{NotBefore: oldCA.NotBefore, NotAfter: issued(time.Minute).NotAfter}, oldCA, true},
		{"an hour ago", issued(time.Hour), oldCA, false},
		{"a new cluster", issued(time.Minute), issued(time.Minute), false},
	} {
		if got := wasJustRenewed(tc.leaf, []collectors.Cert{tc.ca}, rt.Noon); got != tc.want {
			t.Errorf("%s: got %t, want %t", tc.name, got, tc.want)
		}
	}
}
