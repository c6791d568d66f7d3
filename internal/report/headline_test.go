package report_test

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/impact"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/reporttest"
)

func TestHeadline(t *testing.T) {
	r := &report.Report{Findings: []report.Finding{{Target: reporttest.Target("host/disk"), Viewpoint: "cp-2"}}}
	const taint = "1 pod unschedulable for up to 9m: insufficient memory on 4 of 7 nodes, untolerated taint {pools.platform.example.com/reserved-for: batch} on 3"
	const message = `exits: "mkdir /var/lib/etcd/member/wal: no space left on device; giving up" (2 lines); twice`
	for _, tt := range []struct{ name, target, summary, want string }{
		{"punctuation in data divides nothing", "pods", taint, "pods: " + taint},
		{"a quotation and its path stay", "etcd/a", message, "etcd/a: " + message},
		{"the node is added", "host/disk", "is full", "host/disk@cp-2 is full"},
		{"the target is said once", "apiserver/apiservice/v1.a", "apiservice/v1.a: is down", "apiservice/v1.a: is down"},
		{"a setting is said once", "topology/etcd/data-dir", "etcd has --data-dir=/mnt", "etcd has --data-dir=/mnt"},
		{"the program is said once", "scheduler/kube-scheduler", "kube-scheduler exits: bad flag", "kube-scheduler exits: bad flag"},
		{"the writer is said once", "scheduler/a", "kube-scheduler: cannot list nodes", "scheduler/a: cannot list nodes"},
	} {
		if got := r.Headline(report.Problem{Target: reporttest.Target(tt.target), Summary: tt.summary}); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestCourseNeedsARealStart(t *testing.T) {
	now := time.Date(2026, 3, 2, 10, 42, 0, 0, time.UTC)
	r := &report.Report{StartedAt: now.Add(time.Millisecond)}
	for _, tt := range []struct {
		first, last time.Duration
		want        string
	}{
		{0, 10 * time.Second, ""},
		{-42 * time.Minute, 0, "ongoing since Mar 02 10:00:00 UTC, 42m"},
		{-42 * time.Minute, -40 * time.Minute, "ongoing, Mar 02 10:00:00 to 10:02:00 UTC: no repair seen"},
	} {
		p := report.Problem{State: condition.PhaseOngoing, StateReason: "no repair seen", FirstSeen: now.Add(tt.first), LastSeen: now.Add(tt.last)}
		if got := r.Course(p); got != tt.want {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}

func TestImpactCountsEachComponent(t *testing.T) {
	p := report.Problem{Impact: impact.Degraded, Affected: impact.Affected{
		Components:   []condition.Program{"etcd", "kube-apiserver", "kube-scheduler"},
		PerComponent: map[condition.Program]int{"etcd": 2, "kube-apiserver": 1}, Known: map[condition.Program]int{"etcd": 3},
	}}
	if got, want := p.Suffering(), "cluster degraded: etcd 2 of 3, kube-apiserver on 1 node, kube-scheduler"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
