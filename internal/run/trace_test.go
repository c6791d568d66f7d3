package run

import (
	"context"
	"testing"

	"github.com/ktriage/ktriage/collectors"
)

func TestAHealthyClusterIsNotTraced(t *testing.T) {
	for _, name := range []string{"fresh", "mid-rollout"} {
		s := newStage(t, name).spec()
		r := s.primary(t.Context())
		s.Source = sourceFunc(func(_ context.Context, q collectors.Request) (*collectors.Reply, error) {
			t.Errorf("%s: requested %s", name, q.URL)
			return nil, context.Canceled
		})
		s.origins(t.Context(), s.diagnosed(s.groupPending(t.Context(), r)))
	}
}
