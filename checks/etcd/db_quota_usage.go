package etcd

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed db_quota_usage.md
var dbQuotaUsageDoc string

// DBQuotaUsage looks for members about to reach their storage quota, at which
// etcd raises NOSPACE and refuses every write.
var DBQuotaUsage = &checks.Check{
	ID:         "etcd-db-quota-usage",
	Component:  collectors.Etcd,
	Title:      "every etcd database has room below its quota",
	Doc:        dbQuotaUsageDoc,
	Observes:   condition.DBNearQuota,
	Needs:      []collectors.Any{etcd.DB},
	Remedies:   []checks.Remedy{showContents, defragment, verifySpace},
	Thresholds: []*checks.Threshold{quotaNoteAt, quotaWarnAt, quotaCriticalAt},
	Run:        dbQuotaUsage,
}

const (
	// quotaWarn leaves time to find the writer by day.
	// Source: openshift/cluster-etcd-operator, jsonnet/custom.libsonnet (65, 75, 85%).
	quotaNote     = 0.65
	quotaWarn     = 0.75
	quotaCritical = 0.85
	quotaSource   = "cluster-etcd-operator alerts"
)

var (
	quotaNoteAt     = checks.NewThreshold("info", checks.InRatio, quotaNote, "of the quota", quotaSource)
	quotaWarnAt     = checks.NewThreshold("warn", checks.InRatio, quotaWarn, "of the quota", quotaSource)
	quotaCriticalAt = checks.NewThreshold("critical", checks.InRatio, quotaCritical, "of the quota", quotaSource)
)

func dbQuotaUsage(p *checks.Pass) {
	for m, db := range checks.Each(p, etcd.DB) {
		switch {
		case db.Quota == 0:
			p.Unknown(m, collectors.Gapf(collectors.Absent, "database size is %s; the quota is unknown without metrics before etcd 3.6.6", checks.Bytes(db.Size)).With("make its metrics reachable: grant get and create on pods/portforward in etcd's namespace"))
			continue
		case db.Quota < 0:
			p.OK(m, "database size is %s, with no quota", checks.Bytes(db.Size))
			continue
		}
		used := float64(db.Size) / float64(db.Quota)
		s, limit := checks.OK, p.At(quotaWarnAt)
		switch {
		case used >= p.At(quotaCriticalAt):
			s, limit = checks.Critical, p.At(quotaCriticalAt)
		case used >= p.At(quotaWarnAt):
			s = checks.Warning
		case used >= p.At(quotaNoteAt):
			s, limit = checks.Info, p.At(quotaNoteAt)
		}
		v := p.Judge(m, s, "database fills %s of its %s quota", checks.Percent(used), checks.Bytes(db.Quota)).
			SawAmount(etcd.DB, "size/quota", checks.RatioOf(used), checks.RatioOf(limit), quotaSource).
			SawAmount(etcd.DB, "size", checks.BytesOf(db.Size), checks.BytesOf(db.Quota), db.QuotaFrom).
			SawAmount(etcd.DB, "in use", checks.BytesOf(db.InUse), checks.NoLimit, "").
			Measure(condition.Used, used).Number("free", float64(db.Free())/float64(max(1, db.Size)))
		if s != checks.OK {
			v.Note(checks.NoteDetail, "%s of the database is free pages", checks.Bytes(db.Free()))
			bySize(v, db)
		}
	}
}
