package repair

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/budget"
)

func TestABlockingAuditWebhookIsMadeToBatchOnEveryReplica(t *testing.T) {
	slow := checks.Finding(*new(checks.Verdict).Flag(budget.AtBackend).With(condition.FlagName, "audit-webhook-config-file", auditMode))
	blocking := withFlag("--audit-webhook-mode=blocking")
	p := faultyPod{pod: parse(blocking, "cp-1")}
	file := p.repair(slow).Action.(*edit.File)
	if got, want := strings.Join(file.Args(), " "), "fix manifest kube-apiserver --set-flag audit-webhook-mode=batch"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	for manifest, want := range map[string]bool{blocking: true, healthy: false} {
		replica := parse(manifest, "cp-2")
		replica.healthy = true
		if got := p.sharesFault(replica, slow, file.Changes); got != want {
			t.Errorf("a replica with the flags %v: got %t", replica.flags, got)
		}
	}
}
