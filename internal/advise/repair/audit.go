package repair

import (
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/edit"
)

const (
	auditMode = "audit-webhook-mode"
	auditLog  = "audit-log-path"
)

// waitsForAudit reports whether a finding is about requests that wait for a blocking audit webhook, or that it fails.
func waitsForAudit(f checks.Finding) bool {
	return f.Has(budget.AtBackend) && slices.Contains(f.Values(condition.FlagName), auditMode)
}

// batchAudit takes the audit webhook out of the path of requests. Unlike the removal of its flags, that keeps auditing on.
func (p faultyPod) batchAudit() checks.Remedy {
	r := p.edit("set --"+auditMode+"=batch, so that requests no longer wait for the audit webhook; repair the webhook afterwards", setFlag(auditMode, "batch"))
	r.Unless, r.Cost.GivesUp = "every audit event must be delivered", "the audit events that do not fit into the buffer while the webhook is slow or down"
	return r
}

// ReadOnlyAuditLog returns the repair for an API server that cannot create its audit log on a read-only mount.
// It returns nil for any other finding.
func ReadOnlyAuditLog(s *collectors.Snapshot, f checks.Finding, of Subject) []checks.Remedy {
	if !Quotes(f, "read-only-audit-log") {
		return nil
	}
	p, found := find(pods(s), of)
	if !found || p.auditLogDir() == "" {
		return nil
	}
	p.healthy = false // it has logged that it cannot start
	return []checks.Remedy{p.mountAuditLog()}
}

func (p faultyPod) mountAuditLog() checks.Remedy {
	dir := p.auditLogDir()
	if dir == "" {
		return checks.Remedy{}
	}
	if file := p.flags[auditLog]; slices.Contains(p.mounts, file) && plain(file) {
		dir = file
	}
	return p.edit("mount "+dir+" writable, so that the audit log is kept there", edit.Change{Op: edit.MountWritable, Name: dir})
}

// auditLogDir returns the directory of the audit log, if that is meant for logs.
// The API server must not get to write one such as /etc/kubernetes.
func (p faultyPod) auditLogDir() string {
	dir := path.Dir(p.flags[auditLog])
	isForLogs := strings.HasPrefix(dir, "/var/log/") || strings.Contains(path.Base(dir), "audit")
	if !path.IsAbs(dir) || !plain(dir) || !isForLogs {
		return ""
	}
	return dir
}
