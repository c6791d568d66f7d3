package checks

import (
	"math"
	"testing"

	"github.com/ktriage/ktriage/collectors"
)

func TestSummaryIsDerivedFromFields(t *testing.T) {
	v := new(Verdict).Note(NoteTime, "for %dm", 5).WithEffect("writes fail").WithCause("cannot start").Quoting("bad flag").
		Quote(Quote{Text: "exit 1", Writer: "kubelet"}).Quote(Quote{Text: "known", Paraphrased: true}).Note(NoteDetail, "")
	if want := `cannot start: "bad flag"; kubelet reports: "exit 1"; writes fail; for 5m`; v.Summary != want {
		t.Errorf("got %q, want %q", v.Summary, want)
	}
}

func TestAssignedSummaryIsKept(t *testing.T) {
	v := new(Verdict).WithCause("full").Quoting("no space")
	v.Summary += " again"
	got := new(Check).Complete(Finding(*v.Note(NoteTime, "for 5m")))
	if want := `full: "no space" again; for 5m`; got.Summary != want || len(got.Quotes) != 1 {
		t.Errorf("got %q with %d quotations, want %q with one", got.Summary, len(got.Quotes), want)
	}
}

func TestRevisedCopiesAreIndependent(t *testing.T) {
	a := Finding(*new(Verdict).Note(NoteDetail, "1").Note(NoteDetail, "2").Note(NoteDetail, "3"))
	b := a
	a.Revise().Note(NoteDetail, "a")
	b.Revise().Note(NoteDetail, "b")
	if got, want := a.Sentence(), "1; 2; 3; a"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMeasurementsGiveEvidence(t *testing.T) {
	fact := &collectors.Fact[int]{ID: "etcd.db"}
	v := new(Verdict).SawAmount(fact, "used", RatioOf(0.98), RatioOf(0.8), "mixin").SawAmount(fact, "growth", RateOf(math.Inf(1)), NoLimit, "")
	if want := (Evidence{Fact: "etcd.db", Field: "used", Value: "98%", Limit: "80%", Source: "mixin"}); len(v.Evidence) != 2 || v.Evidence[0] != want {
		t.Errorf("got evidence %+v, want two pieces, first %+v", v.Evidence, want)
	}
	if len(v.Measurements) != 1 || !v.Measurements[0].Crossed() {
		t.Errorf("got measurements %+v, want only the finite one, crossed", v.Measurements)
	}
}
