package objectedit

import (
	"testing"
	"time"
)

func TestOnlyAnEditThatActsAtOnceIsWatchedBrieflyInAPlan(t *testing.T) {
	const webhook, argo = "{kind: ValidatingWebhookConfiguration}", "{kind: ResourceQuota, metadata: {labels: {argocd.argoproj.io/instance: shop}}}"
	for _, c := range []struct {
		object string
		pace   Pace
		want   time.Duration
	}{
		{webhook, Alone, settle},
		{webhook, BeforeProof, settle / 10},
		{webhook, BeforeEdit, 0},
		{"{kind: Deployment}", BeforeEdit, settle},
		{"{kind: ConfigMap}", BeforeProof, settle},
		{argo, BeforeProof, settle},
	} {
		e := Edit{Pace: c.pace, record: record{Objects: []*object{{Before: parse(t, c.object)}}}}
		if got := e.holdTime(); got != c.want {
			t.Errorf("%s at pace %d: got %s, want %s", c.object, c.pace, got, c.want)
		}
	}
	changed := Edit{Pace: BeforeEdit, record: record{Objects: []*object{{Before: parse(t, webhook), After: parse(t, webhook)}}}}
	if got := changed.holdTime(); got != settle/10 {
		t.Errorf("a webhook that is changed and not deleted: got %s", got)
	}
}
