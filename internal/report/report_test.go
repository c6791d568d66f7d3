package report

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

func TestWhatCouldNotBeSeenIsSaid(t *testing.T) {
	r := diagnosed(Run{Snapshot: &collectors.Snapshot{}, Findings: []checks.Finding{
		{Check: "apiserver-etcd-latency", Target: target("apiserver/cp-1"), Status: checks.Warning, Summary: "slow",
			Observation: condition.Observation{Kind: condition.StorageSlow, State: condition.Present}},
		{Check: "etcd-wal-fsync-slow", Target: target("etcd"), Status: checks.OutOfScope, Gap: collectors.Gapf(collectors.OutOfScope, "EKS keeps the etcd to itself").Of(collectors.Hidden),
			Observation: condition.Observation{Kind: condition.WALFsyncSlow}},
	}})
	p := r.Problems[0]
	want := Hidden{"slow WAL fsync", "EKS keeps the etcd to itself"}
	if !slices.Contains(p.Unseen, want) {
		t.Errorf("got %v, want %v among them", p.Unseen, want)
	}
}

func TestAnEmptyRunIsNotGreen(t *testing.T) {
	r := diagnosed(Run{Snapshot: &collectors.Snapshot{}})
	if r.Status != checks.Unknown || r.Cluster.Mode != "nothing" {
		t.Errorf("status %s, mode %s", r.Status, r.Cluster.Mode)
	}
}

func TestAnExplainedGapIsNoWorseThanItsCause(t *testing.T) {
	gap := &collectors.Gap{Reason: collectors.Unreachable, Detail: "refused"}
	down := checks.Finding{Check: "etcd-member-unreachable", Target: target("etcd/cp-3"), Status: checks.Warning, Observation: down, Summary: "is down"}
	its := checks.Finding{Check: "etcd-db-quota-usage", Target: target("etcd/cp-3"), Status: checks.Unknown, Gap: gap}
	another := checks.Finding{Check: "etcd-db-quota-usage", Target: target("etcd/cp-2"), Status: checks.Unknown, Gap: gap}
	for _, tc := range []struct {
		findings []checks.Finding
		want     checks.Status
	}{
		{[]checks.Finding{down, its}, checks.Warning},
		{[]checks.Finding{down, its, another}, checks.Unknown},
		{[]checks.Finding{its}, checks.Unknown},
	} {
		if got := diagnosed(Run{Snapshot: &collectors.Snapshot{}, Findings: tc.findings}).Status; got != tc.want {
			t.Errorf("status %s, want %s", got, tc.want)
		}
	}
}

func diagnosed(r Run) *Report {
	r.Diagnosis = new(diagnose.Run).Diagnose(r.Findings)
	return New(r)
}

func target(s string) collectors.Target {
	c, name, _ := strings.Cut(s, "/")
	return collectors.Target{Component: collectors.Component(c), Name: name, Node: name}
}

var down = condition.Observation{Kind: condition.ProcessDown, State: condition.Present}

func TestADangerousRemedyNeedsAConfirmedCause(t *testing.T) {
	c := &checks.Check{ID: "c", Remedies: []checks.Remedy{{Title: "restore", Command: "restore", Risk: checks.Dangerous}}}
	problem := func(k condition.Kind) Problem {
		f := checks.Finding{Check: c.ID, Target: target("etcd/cp-1"), Status: checks.Critical}
		f.Observation.Kind = k
		return diagnosed(Run{Snapshot: &collectors.Snapshot{}, Checks: []*checks.Check{c}, Findings: []checks.Finding{c.Complete(f)}}).Problems[0]
	}
	if p := problem(condition.DataCorrupt); p.Confidence != "confirmed" || len(p.Remedies) != 1 || p.NextCommand != nil {
		t.Errorf("corrupt data: got %+v, want a confirmed cause with its remedy", p)
	}
	if next := problem(condition.EtcdNoLeader).NextCommand; next == nil || !strings.HasPrefix(next.Command, "crictl ") {
		t.Errorf("no leader: got %+v, want a command that needs no API server", next)
	}
	p := problem(condition.ProcessDown)
	if p.Confidence != "likely" || len(p.Remedies) != 0 || len(p.Candidates) == 0 {
		t.Errorf("a member that is down: got %+v, want a likely cause with candidates and no remedy", p)
	}
	if steps := p.Steps(); len(steps) != 1 || !strings.Contains(steps[0].Command, "crictl logs") {
		t.Errorf("got the steps %v, want only to read the log, on the node because reads fail", steps)
	}
}
