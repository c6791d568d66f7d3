package vitalsview

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/reporttest"
	"github.com/ktriage/ktriage/internal/report/vitals"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
)

func vital(target, name string, value float64, unit string) vitals.Vital {
	t := reporttest.Target(target)
	return vitals.Vital{Component: t.Component, Target: t, Name: name, Value: value, Unit: unit, Basis: checks.OverWindow}
}

func TestHeadline(t *testing.T) {
	others := []vitals.Vital{vital("apiserver/a", "in flight", 1, ""), vital("scheduler/a", "queue active", 0, ""), vital("controllers/a", "queued", 0, "")}
	with := func(v vitals.Vital) []vitals.Vital { return append(slices.Clone(others), v) }
	fast, slow := with(vital("etcd/a", "fsync p99", 0.002, "s")), with(vital("etcd/a", "fsync p99", 0.2, "s"))
	const excess = "etcd's WAL fsync p99 reached 200ms on a (recommended < 10ms)"
	for _, tt := range []struct {
		name, finding string
		vitals        []vitals.Vital
		members       int
		want          string
	}{
		{"all is measured", "etcd-a etcd/a ok", fast, 1, "OK  No value is higher"},
		{"nothing is", "etcd-a etcd/a unknown", nil, 1, "UNKNOWN  No metrics"},
		{"a member is not", "etcd-a etcd/a ok", fast, 3, "UNKNOWN  Some metrics are missing"},
		{"only etcd's size is", "etcd-a etcd/a ok", with(vital("etcd/a", "db size", 1, "B")), 1, "UNKNOWN  Some metrics are missing"},
		{"a high value alone is no alarm", "etcd-wal-fsync-slow etcd/a ok", slow, 1, "INFO  " + excess},
		{"a value sets the status", "etcd-wal-fsync-slow etcd/a warning", slow, 1, "WARNING  " + excess},
		{"no value shows the problem", "etcd-a etcd/a critical", slow, 1, "CRITICAL  etcd on a"},
	} {
		r := reporttest.Made(tt.finding)
		r.Vitals, r.Cluster.Reached = tt.vitals, []report.Reached{{Component: collectors.Etcd, Known: tt.members}}
		var s layout.Screen
		if Draw(&s, r); !strings.HasPrefix(s.String(), tt.want) {
			t.Errorf("%s: got\n%swant %q", tt.name, &s, tt.want)
		}
	}
}

func TestTables(t *testing.T) {
	idle, lease := vital("etcd/a", "commit p99", 0.004, "s"), vital("leases/kube-system/kube-scheduler", "renewed ago", 20, "s")
	idle.Basis, lease.Limit, lease.Text = checks.OverLifetime, 15, "a"
	var s layout.Screen
	Tables(&s, []vitals.Vital{vital("etcd", "leader", 0, ""), vital("etcd/b", "fsync p99", 0.2, "s"), vital("etcd/a", "fsync p99", 0.002, "s"), idle, lease})
	want := `etcd                     a     b        recommended
  WAL fsync p99          2ms   200ms !  < 10ms
  backend commit p99     4ms*  -        < 25ms

etcd elections
  leader                 none among the members that responded

Leases            holder  renewed    recommended
  kube-scheduler  a       20s ago !  < 15s

! The value is higher than recommended.
* Measured since the process started, because there were no new samples.
`
	if diff := cmp.Diff(want, s.String()); diff != "" {
		t.Error(diff)
	}
}

func TestClusterTextStaysText(t *testing.T) {
	var s layout.Screen
	Draw(&s, reporttest.Hostile())
	for _, line := range s.Lines() {
		if term.Clean(line) != line {
			t.Errorf("%q would act on the terminal", line)
		}
	}
}
