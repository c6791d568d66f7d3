package etcd

import (
	_ "embed"
	"math"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed quota_default.md
var quotaDefaultDoc string

// QuotaDefault looks for quotas that nobody chose, or should not have chosen.
var QuotaDefault = &checks.Check{
	ID:        "etcd-quota-default",
	Component: collectors.Etcd,
	Title:     "etcd's quota fits its database and is the same on all members",
	Doc:       quotaDefaultDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{etcd.DB},
	Remedies: []checks.Remedy{
		{
			Title:   "show each member's quota flag",
			Command: "{args etcd --quota-backend-bytes}",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "set the same --quota-backend-bytes on every member",
			Command: "{flags etcd --quota-backend-bytes}",
			Risk:    checks.Disruptive,
			Where:   effect.EachEtcdNode,
		},
	},
	Run: quotaDefault,
}

const (
	quotaMost        = 8 << 30 // what etcd supports
	quotaDefaultNear = 1 << 30 // half of the default
	quotaLimitSource = "etcd documentation, system limits: 2 GiB by default, 8 GiB at most"
)

func quotaDefault(p *checks.Pass) {
	answers, _ := checks.All(p, etcd.DB)
	quotas := map[int64]bool{}
	for _, a := range answers {
		if a.Gap == nil && a.Value.Quota != 0 {
			quotas[a.Value.Quota] = true
		}
	}
	for m, db := range checks.Each(p, etcd.DB) {
		var v *checks.Verdict
		switch {
		case db.Quota == 0:
			p.Unknown(m, collectors.Gapf(collectors.Absent, "the quota is unknown without metrics before etcd 3.6.6"))
			continue
		case len(quotas) > 1:
			v = p.Warn(m, "quota is %s, which differs from other members", quotaOf(db))
		case db.Quota < 0:
			v = p.Warn(m, "no quota is set, so the database (%s) can fill the disk", checks.Bytes(db.Size))
		case db.Quota > quotaMost:
			v = p.Warn(m, "quota is %s, above the %s that etcd supports", checks.Bytes(db.Quota), checks.Bytes(quotaMost))
		case db.Quota == etcd.DefaultQuota && db.Size > quotaDefaultNear:
			v = p.Info(m, "quota is the default %s and the database size is %s", checks.Bytes(db.Quota), checks.Bytes(db.Size)).
				Note(checks.NoteDetail, "the quota can be raised to %s", checks.Bytes(quotaMost))
		default:
			v = p.OK(m, "quota is %s; database size is %s", checks.Bytes(db.Quota), checks.Bytes(db.Size))
		}
		v.SawAmount(etcd.DB, "quota", quotaOf(db), checks.BytesOf(quotaMost), quotaLimitSource)
		if v.Status != checks.OK {
			v.With(condition.FlagName, "quota-backend-bytes")
		}
	}
}

func quotaOf(db etcd.Space) checks.Amount {
	if db.Quota < 0 {
		return checks.Amount{Number: math.Inf(1), Unit: checks.InBytes, Text: "unlimited"}
	}
	return checks.BytesOf(db.Quota)
}
