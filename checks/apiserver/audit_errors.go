package apiserver

import (
	_ "embed"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed audit_errors.md
var auditErrorsDoc string

// AuditErrors looks for audit events that are lost, and for requests that are
// refused because of that.
var AuditErrors = &checks.Check{
	ID:        "apiserver-audit-errors",
	Component: collectors.APIServer,
	Title:     "audit events are written",
	Doc:       auditErrorsDoc,
	Observes:  condition.AuditFailing,
	Needs:     []collectors.Any{apiserver.Audits},
	Remedies: []checks.Remedy{
		searchAuditErrors, checkAuditSpace,
		{Title: repairAuditLog.Title + ", or " + repairAuditWebhook.Title, Risk: checks.Disruptive},
	},
	Run: auditErrors,
}

var (
	searchAuditErrors  = checks.Remedy{Title: "search the logs for audit errors", Command: "{logs kube-apiserver} | grep -i audit", Risk: checks.ReadOnly}
	checkAuditSpace    = checks.Remedy{Title: "check free space for the audit log", Command: "df -h {audit-dir}", Risk: checks.ReadOnly, Where: effect.Node}
	repairAuditLog     = checks.Remedy{Title: "make the audit log's directory writable and free space on it", Risk: checks.Disruptive}
	repairAuditWebhook = checks.Remedy{Title: "restore the audit webhook", Risk: checks.Disruptive}
)

const (
	// Source: openshift/cluster-kube-apiserver-operator, AuditLogError (> 0).
	auditSource = "cluster-kube-apiserver-operator AuditLogError"
	// With the mode blocking-strict a request whose event cannot be written is
	// refused. Source: kube-apiserver, --audit-log-mode.
	auditRefusedSource = "kube-apiserver --audit-log-mode"
)

func auditErrors(p *checks.Pass) {
	for t, a := range checks.Each(p, apiserver.Audits) {
		lost, plugins := a.Lost(), checks.List(slices.Sorted(maps.Keys(a.Errors)), 3)
		span := over(a.Elapsed, 0)
		var v *checks.Verdict
		switch {
		case a.Rejected.Window > 0:
			v = p.Critical(t, "%s rejected %s because the audit event could not be written", checks.Count(a.Rejected.Window, "request"), span).
				SawAmount(apiserver.Audits, "refused", countWithNoun(a.Rejected.Window, "request"), checks.CountOf(0), auditRefusedSource).Number("refused", a.Rejected.Window)
		case lost.Window > 0:
			v = p.Warn(t, "the audit backend (%s) lost %s %s", plugins, checks.Count(lost.Window, "audit event"), span).
				SawAmount(apiserver.Audits, "lost", countWithNoun(lost.Window, "event"), checks.CountOf(0), auditSource).
				Measure(condition.Lost, lost.Window)
		case a.Elapsed == 0 && lost.Lifetime+a.Rejected.Lifetime > 0:
			v = p.Warn(t, "%s lost and %s rejected since startup",
				checks.Count(lost.Lifetime, "audit event"), checks.Count(a.Rejected.Lifetime, "request")).
				Note(checks.NoteCaveat, rateUnknown, a.Broken).
				SawAmount(apiserver.Audits, "lost", countWithNoun(lost.Lifetime, "event"), checks.CountOf(0), auditSource)
			timeline.Measured(v, checks.OverLifetime)
		case lost.Lifetime+a.Rejected.Lifetime > 0:
			p.Info(t, "%s lost and %s rejected since startup",
				checks.Count(lost.Lifetime, "audit event"), checks.Count(a.Rejected.Lifetime, "request")).
				Note(checks.NoteCaveat, "no audit event was lost %s", span)
		case a.Events.Lifetime == 0:
			p.OK(t, "no audit events since startup: auditing is off, or the policy matches nothing")
		default:
			p.OK(t, "none of %.0f audit events lost since the process started", a.Events.Lifetime)
		}
		if v != nil {
			narrowToBackend(v, a)
		}
	}
}

// narrowToBackend keeps only the remedies for the backend that fails. The plugins buffered and truncate wrap either
// backend, so their errors do not tell which. Source: k8s.io/apiserver, plugin/pkg/audit.
func narrowToBackend(v *checks.Verdict, a apiserver.Audit) {
	switch log, webhook := a.Errors["log"].Lifetime, a.Errors["webhook"].Lifetime; {
	case log > 0 && log == a.Lost().Lifetime:
		v.OnlyRemedy(searchAuditErrors, checkAuditSpace, repairAuditLog)
	case webhook > 0 && webhook == a.Lost().Lifetime:
		v.OnlyRemedy(searchAuditErrors, repairAuditWebhook)
	}
}
