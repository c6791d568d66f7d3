package etcd

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed apply_lag.md
var applyLagDoc string

// ApplyLag looks for members that know of agreed writes and have not brought
// them into their database.
var ApplyLag = &checks.Check{
	ID:        "etcd-apply-lag",
	Component: collectors.Etcd,
	Title:     "etcd members apply committed entries promptly",
	Doc:       applyLagDoc,
	Observes:  condition.EtcdSlow,
	Needs:     []collectors.Any{etcd.HowFar},
	Remedies: []checks.Remedy{
		{
			Title:   "check for a running defragmentation; if one is running, wait for it and do not restart etcd",
			Command: "{etcd-metrics} | grep '^etcd_disk_defrag_inflight'",
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{Title: "check CPU usage and I/O wait", Command: "{load}", Risk: checks.ReadOnly, Where: effect.Node},
	},
	Thresholds: []*checks.Threshold{applyLagWarnAt, applyLagCriticalAt},
	Run:        applyLag,
}

const (
	applyLagWarn     = 1000
	applyLagCritical = 4000
	applyLagSource   = "etcd refuses requests with 'too many requests' from 5000 on (maxGapBetweenApplyAndCommitIndex)"
)

var (
	applyLagWarnAt     = checks.NewThreshold("warn", checks.InNumber, applyLagWarn, "entries committed but not applied", applyLagSource)
	applyLagCriticalAt = checks.NewThreshold("critical", checks.InNumber, applyLagCritical, "entries committed but not applied", applyLagSource)
)

func applyLag(p *checks.Pass) {
	for m, h := range checks.Each(p, etcd.HowFar) {
		lag := h.Committed - h.Applied
		s, limit := checks.OK, p.Whole(applyLagWarnAt)
		switch {
		case lag > p.Whole(applyLagCriticalAt):
			s, limit = checks.Critical, p.Whole(applyLagCriticalAt)
		case lag > p.Whole(applyLagWarnAt):
			s = checks.Warning
		}
		v := p.Judge(m, s, "apply lags behind commit by %s", checks.Count(max(0, lag), "entry")).
			SawAmount(h.By, "committed - applied", checks.CountOf(lag), checks.CountOf(limit), applyLagSource).
			Number("lag", float64(lag))
		if s == checks.Critical {
			v.WithEffect("the member rejects requests once it is 5000 entries behind")
		}
		if h.Looks > 1 && s != checks.OK {
			v.Note(checks.NoteDetail, "the lag was %d at the start of the run", max(0, h.FirstCommitted-h.FirstApplied))
		}
	}
}
