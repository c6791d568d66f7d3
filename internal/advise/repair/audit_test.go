package repair

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/edit"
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

func TestAReadOnlyMountOfTheAuditLogBecomesWritable(t *testing.T) {
	writable := strings.Replace(withFlag("--audit-log-path=/etc/audit/kube.log"), "  volumes:\n", "    - {name: audit, mountPath: /etc/audit}\n  volumes:\n", 1) +
		"  - {name: audit, hostPath: {path: /etc/audit}}\n"
	readOnly := strings.Replace(writable, "mountPath: /etc/audit}", "mountPath: /etc/audit, readOnly: true}", 1)
	got := apply(t, faultyPod{pod: parse(readOnly, "cp-1")}.mountAuditLog(), readOnly)
	if diff := cmp.Diff(decode(t, writable), decode(t, got)); diff != "" {
		t.Errorf("manifest (-want +got):\n%s", diff)
	}
}

func TestTheAPIServerDoesNotGetAllOfVarLog(t *testing.T) {
	for file, want := range map[string]string{"/var/log/audit.log": "", "/var/log/kubernetes/audit.log": "/var/log/kubernetes"} {
		if got := (faultyPod{pod: parse(withFlag("--audit-log-path="+file), "cp-1")}).auditLogDir(); got != want {
			t.Errorf("%s: got the directory %q, want %q", file, got, want)
		}
	}
}
