package run

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
)

// lookAt evaluates a capture in a session at some time after its start, and returns the keys of its requests too.
func lookAt(t *testing.T, name string, after time.Duration, reuse Reuse) (_ Result, keys []string) {
	s := newStage(t, name)
	meta := s.Meta
	meta.StartedAt = newStage(t, "fresh").Meta.StartedAt.Add(after)
	var mu sync.Mutex
	counting := sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
		mu.Lock()
		keys = append(keys, r.Key())
		mu.Unlock()
		return s.Capture.Fetch(ctx, r)
	})
	spec := Spec{Source: counting, Replay: &meta, Started: meta.StartedAt, Window: 10 * time.Second, Checks: suite.All(), Reuse: reuse}
	return spec.primary(t.Context()), keys
}

func hasTrouble(r Result, id checks.ID) bool {
	return slices.ContainsFunc(r.Findings, func(f checks.Finding) bool { return f.Check == id && f.Status.Bad() })
}

func TestASessionCollectsAgainOnlyWhatIsNeededOrOld(t *testing.T) {
	const list = "list kube:/apis/autoscaling/v2/horizontalpodautoscalers"
	all := suite.All()
	isOfAutoscalers := func(c *checks.Check) bool { return strings.Contains(string(c.ID), "hpa") }
	for name, tt := range map[string]struct {
		after     time.Duration
		reusedFor []*checks.Check
		wantAsked bool
	}{
		"a young fact":      {after: time.Minute, reusedFor: all},
		"an old fact":       {after: keptFor, reusedFor: all, wantAsked: true},
		"a fact of a proof": {after: time.Minute, reusedFor: slices.DeleteFunc(slices.Clone(all), isOfAutoscalers), wantAsked: true},
	} {
		session := new(Session)
		_, first := lookAt(t, "fresh", 0, Reuse{Session: session})
		_, second := lookAt(t, "fresh", tt.after, Reuse{Session: session, For: tt.reusedFor})
		if !slices.Contains(first, list) || slices.Contains(second, list) != tt.wantAsked {
			t.Errorf("%s: want the autoscalers listed again: %t; got %q", name, tt.wantAsked, second)
		}
	}
}

func TestAnEarlierFactNeverShowsTrouble(t *testing.T) {
	const check = "kcm-namespace-stuck"
	session := new(Session)
	late := newStage(t, "namespace-finalizer").Meta.StartedAt.Sub(newStage(t, "fresh").Meta.StartedAt)
	if before, _ := lookAt(t, "namespace-finalizer", late, Reuse{Session: session}); !hasTrouble(before, check) {
		t.Fatal("the capture does not have the fault")
	}
	if after, _ := lookAt(t, "fresh", late+time.Minute, Reuse{Session: session, For: suite.All()}); hasTrouble(after, check) {
		t.Error("the namespace is still reported after it is gone")
	}
}
