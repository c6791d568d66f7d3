package diagnose

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/identity"
)

func TestOneCauseIsOneProblem(t *testing.T) {
	webhook := func(check checks.ID, name, service string) checks.Finding {
		return finding(check, checks.Warning, "webhooks/validatingwebhookconfiguration/"+name, c.Service.Mark(service))
	}
	rejected := func(replicaSet, reason string) checks.Finding {
		marks := []string{c.Namespace.Mark("shop"), identity.Reason.Mark(reason)}
		return finding("replicaset-failedcreate", checks.Warning, "controllers/shop/"+replicaSet, marks...)
	}
	const missing, failing, skipped = "webhook-backend-missing", "webhook-failing-closed", "webhook-fail-open"
	for _, tt := range []struct {
		name     string
		a, b     checks.Finding
		problems int
	}{
		{"one backend", webhook(missing, "a", "x/gate"), webhook(missing, "b", "x/gate"), 1},
		{"one backend, two checks", webhook(failing, "a", "x/gate"), webhook(skipped, "b", "x/gate"), 1},
		{"two backends", webhook(missing, "a", "x/gate"), webhook(missing, "b", "y/gate"), 2},
		{"one reason", rejected("web", "quota compute"), rejected("cart", "quota compute"), 1},
		{"two reasons", rejected("web", "priority-class high"), rejected("cart", "service-account cart"), 2},
	} {
		if d := Diagnose([]checks.Finding{tt.a, tt.b}); len(d.Problems) != tt.problems {
			t.Errorf("%s: want %d problems, got\n%s", tt.name, tt.problems, show(d))
		}
	}
}
