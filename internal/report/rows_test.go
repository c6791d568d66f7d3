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
		out = append(out, string(row.Label)+": "+row.Text)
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
		`quote: a.log:7: "took too long"`, `quote: kubelet: “no member "b"”`, "reason: a backup runs", "value: load is 9 (threshold 4)",
		"state: the problem keeps coming back (every 5m; the next is due)", "confidence: likely cause; not ruled out: memory pressure",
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

func TestTheSymptomIsAConsequenceAndItsProofAQuotation(t *testing.T) {
	symptom := func(status checks.Status, cause string, restates bool) Symptom {
		return Symptom{Status: status, Restates: restates, Description: checks.Description{Cause: cause, Quotes: []checks.Quote{{Text: `user "a" is denied`}}}}
	}
	p := Problem{Confidence: diagnose.Likely, Symptoms: []Symptom{symptom(checks.Critical, "a file is missing", true), symptom(checks.Warning, "no leader", false)}}
	p.Subject = condition.Ref{Kind: condition.RefCluster}
	p.Symptoms[1].Subject = p.Subject
	want := []Row{{"symptom", p.Symptoms[1].Headline(), Supporting, false}, {"quote", `“user "a" is denied”`, Supporting, true}}
	if d := cmp.Diff(want, p.worstSymptomRows()); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
	if p.Symptoms = p.Symptoms[:1]; p.worstSymptomRows() != nil {
		t.Errorf("got %v, want no row", p.worstSymptomRows())
	}
}

func TestARowGivesWayToALongerOneOfItsLabel(t *testing.T) {
	p := Problem{Description: checks.Description{Cause: "no pod starts", Notes: []checks.Note{
		{Role: checks.NoteReason, Text: "the CNI plugin fails"}, {Role: checks.NoteReason, Text: "recurring in the log: the CNI plugin fails"},
	}}}
	if d := cmp.Diff([]string{"reason: recurring in the log: the CNI plugin fails"}, printedRows(p)); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}

func TestAdviceSaysWhyItIsNotAProblem(t *testing.T) {
	f := Finding{Status: checks.Info, Description: checks.Description{Cause: "an election", Notes: []checks.Note{{Role: checks.NoteExcuse, Text: "expected at startup"}}}}
	if d := cmp.Diff([]Row{{Label: "note", Text: "expected at startup"}}, f.Rows()); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}
