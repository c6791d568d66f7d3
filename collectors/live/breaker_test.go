package live

import "testing"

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
