package report

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

func printedRows(p Problem) (out []string) {
	for _, row := range p.Rows() {
		out = append(out, row.Label+": "+row.Text)
	}
	return out
}

func TestRowsSayEachThingOnce(t *testing.T) {
	p := Problem{State: condition.PhaseRecurring, StateReason: "every 5m; the next is due", Description: checks.Description{
		Cause:        "late heartbeats, probably from CPU starvation",
		Effect:       "late heartbeats",
		Quotes:       []checks.Quote{{Text: "took too long", File: "a.log", Line: 7}, {Text: `no member "b"`, Writer: "kubelet"}},
		Notes:        []checks.Note{{Role: checks.NoteTime, Text: "every 5m"}, {Role: checks.NoteReason, Text: "a backup runs"}},
		Measurements: []checks.Measurement{{Value: checks.CountOf(192)}, {Label: "load", Value: checks.CountOf(9), Limit: checks.CountOf(4)}},
	}}
	p.assess(diagnose.Problem{Confidence: diagnose.Likely, Candidates: []diagnose.Candidate{{Description: "CPU starvation"}, {Description: "memory pressure"}}})
	want := []string{
		`quote: a.log:7: "took too long"`, `quote: kubelet: no member "b"`, "reason: a backup runs", "value: load: 9 (threshold 4)",
		"state: recurring: every 5m; the next is due", "finding: likely cause; not ruled out: memory pressure",
	}
	if d := cmp.Diff(want, printedRows(p)); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}

func TestAnOlderProblemIsDescribedByItsSummaryAndEvidence(t *testing.T) {
	r := Report{Problems: []Problem{{Summary: "slow disk; it is the leader", Symptoms: []Symptom{{Summary: "slow; ended: it passes"}}, Evidence: []checks.Evidence{
		{Fact: logs.Seen.ID, Field: "line", Value: "slow fdatasync"}, {Fact: logs.Seen.ID, Field: "at", Value: "c:/etcd.log:3"},
		{Field: "p99", Value: "2s", Limit: "1s"}, {Field: "p50", Value: "2ms", Limit: "1s"},
	}}}}
	r.addDescriptions()
	p := r.Problems[0]
	if p.Cause != p.Summary || !p.Symptoms[0].HasEnded() {
		t.Errorf("got %+v, want the whole summary as the cause, and an ended symptom", p)
	}
	if d := cmp.Diff([]string{`quote: c:/etcd.log:3: "slow fdatasync"`, "detail: p99: 2s, limit 1s"}, printedRows(p)); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}

func TestOnlyTroubleKeepsItsDescription(t *testing.T) {
	f := checks.Finding{Target: collectors.Target{Component: collectors.Host, Name: "disk"}, Viewpoint: "cp-2", Summary: "91% used"}
	for status, want := range map[checks.Status]string{checks.OK: "host/disk: 91% used", checks.Warning: "node cp-2: 91% used"} {
		f.Status = status
		if got := headline(f.Target, describe(f), f.Summary); got != want {
			t.Errorf("%s: got %q, want %q", status, got, want)
		}
	}
}
