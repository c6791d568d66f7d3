package exercise

import (
	"errors"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/model/setup"
)

func TestOneStaleTokenHidesNoRegression(t *testing.T) {
	rejected := errors.New("rejected")
	var s Session
	s.before = map[Name]error{setup.TryEarlierTokens: s.judgeTokens(map[string]error{"a/deleted": rejected, "b/running": nil})}
	if !s.workedBefore(setup.TryEarlierTokens) {
		t.Fatalf("got %v before the edit, want the running pod's token to count", s.before)
	}
	s.restarted = time.Unix(1, 0)
	if got := s.judgeTokens(map[string]error{"a/deleted": rejected, "b/running": rejected}); !failed(got) {
		t.Errorf("both are rejected: got %v, want a failure", got)
	}
	if got := s.judgeTokens(map[string]error{"a/deleted": rejected, "b/running": nil}); got == nil || failed(got) {
		t.Errorf("nothing has changed: got %v, want neither a success nor a failure", got)
	}
	if got := s.judgeTokens(map[string]error{"b/running": nil}); got != nil {
		t.Errorf("the deleted pod is gone: got %v, want a success", got)
	}
}
