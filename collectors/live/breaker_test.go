package live

import (
	"testing"

	"github.com/ktriage/ktriage/collectors"
)

func TestAStoreHasResumedOnlyIfItAnswersAfterAStall(t *testing.T) {
	s := &Source{breaker: newBreaker()}
	s.breaker.fails("kube a", itStore, failure{how: silent})
	s.breaker.answers("kube a", itStore)
	if s.Resumed() {
		t.Error("one slow request counts as a stall")
	}
	for range storeSilencesToOpen {
		s.breaker.fails("kube a", itStore, failure{how: silent})
	}
	s.breaker.answers("kube a", itself)
	if s.Resumed() {
		t.Error("an answer from the API server's memory ends the stall")
	}
	s.breaker.answers("kube a", itStore)
	if !s.Resumed() {
		t.Error("a stored object does not end the stall")
	}
}

func TestAccessReviewsThatHangStopNoRead(t *testing.T) {
	of := func(verb collectors.Verb) service { return serviceOf(attempt{Request: collectors.Request{Verb: verb}}) }
	b := newBreaker()
	for range silencesToOpen {
		b.fails("kube a", of(collectors.Review), failure{how: silent})
	}
	for verb, want := range map[collectors.Verb]bool{collectors.Get: false, collectors.List: false, collectors.Review: true} {
		if _, isDead := b.isDead("kube a", of(verb)); isDead != want {
			t.Errorf("%s is refused: %v, want %v", verb, isDead, want)
		}
	}
	b.answers("kube a", of(collectors.List))
	if !b.hangs("kube a", of(collectors.Review)) {
		t.Error("a list that is answered lets the reviews wait again")
	}
}
