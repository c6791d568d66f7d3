package checks_test

import (
	"math"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
)

func TestSummaryIsDerivedFromFields(t *testing.T) {
	v := new(checks.Verdict).Note(checks.NoteTime, "for %dm", 5).WithEffect("writes fail").WithCause("cannot start").Quoting("bad flag").
		Quote(checks.Quote{Text: "exit 1", Writer: "kubelet"}).Quote(checks.Quote{Text: "known", Paraphrased: true}).Note(checks.NoteDetail, "")
	if want := `cannot start: "bad flag"; kubelet reports: "exit 1"; writes fail; for 5m`; v.Summary != want {
		t.Errorf("got %q, want %q", v.Summary, want)
	}
}

func TestAssignedSummaryIsKept(t *testing.T) {
	v := new(checks.Verdict).WithCause("full").Quoting("no space")
	v.Summary += " again"
	got := new(checks.Check).Complete(checks.Finding(*v.Note(checks.NoteTime, "for 5m")))
	if want := `full: "no space" again; for 5m`; got.Summary != want || len(got.Quotes) != 1 {
		t.Errorf("got %q with %d quotations, want %q with one", got.Summary, len(got.Quotes), want)
	}
}

func TestRevisedCopiesAreIndependent(t *testing.T) {
	a := checks.Finding(*new(checks.Verdict).Note(checks.NoteDetail, "1").Note(checks.NoteDetail, "2").Note(checks.NoteDetail, "3"))
	b := a
	a.Revise().Note(checks.NoteDetail, "a")
	b.Revise().Note(checks.NoteDetail, "b")
	if got, want := a.Sentence(), "1; 2; 3; a"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMeasurementsGiveEvidence(t *testing.T) {
	fact := &collectors.Fact[int]{ID: "etcd.db"}
	v := new(checks.Verdict).SawAmount(fact, "used", checks.RatioOf(0.98), checks.RatioOf(0.8), "mixin").SawAmount(fact, "growth", checks.RateOf(math.Inf(1)), checks.NoLimit, "")
	if want := (checks.Evidence{Fact: "etcd.db", Field: "used", Value: "98%", Limit: "80%", Source: "mixin"}); len(v.Evidence) != 2 || v.Evidence[0] != want {
		t.Errorf("got evidence %+v, want two pieces, first %+v", v.Evidence, want)
	}
	if len(v.Measurements) != 1 || !v.Measurements[0].Crossed() {
		t.Errorf("got measurements %+v, want only the finite one, crossed", v.Measurements)
	}
}
