package annotate

import (
	"testing"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

func TestAFilesTimeSaysNothingAboutACauseInAnObject(t *testing.T) {
	for _, tt := range []struct {
		cause      c.Kind
		subject    c.RefKind
		confidence diagnose.Confidence
		want       bool
	}{
		{c.NodeDeleted, c.RefNode, diagnose.Confirmed, true},
		{c.WebhookBackendMissing, c.RefWebhook, diagnose.Confirmed, true},
		{c.WebhookBackendMissing, c.RefWebhook, diagnose.Likely, false},
		{c.NodeNotReady, c.RefNode, diagnose.Confirmed, false},    // it has a cause of its own
		{c.CNINotReady, c.RefNode, diagnose.Confirmed, false},     // the fault is in the node's files
		{c.NoSpaceAlarm, c.RefProcess, diagnose.Confirmed, false}, // a flag sets the quota
	} {
		p := diagnose.Problem{Condition: tt.cause, Confidence: tt.confidence}
		p.Root.Subject.Kind = tt.subject
		if got := liesInObject(p); got != tt.want {
			t.Errorf("%s, %s: got %t, want %t", tt.cause, tt.confidence, got, tt.want)
		}
	}
}
