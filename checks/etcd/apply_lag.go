package etcd

import (
	_ "embed"
	"fmt"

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
			Title:   "check for a running defragmentation; if there is one, wait and do not restart etcd",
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
		s, limit, what := checks.OK, p.Whole(applyLagWarnAt), ""
		switch {
		case lag > p.Whole(applyLagCriticalAt):
			s, limit, what = checks.Critical, p.Whole(applyLagCriticalAt), ": at 5000 the member rejects requests"
		case lag > p.Whole(applyLagWarnAt):
			s = checks.Warning
		}
		if h.Looks > 1 && s != checks.OK {
			what += fmt.Sprintf("; %d at the first sample", h.FirstCommitted-h.FirstApplied)
		}
		p.Judge(m, s, "apply lag: %s committed but not applied%s", checks.Count(max(0, lag), "entry"), what).
			Saw(h.By, "committed - applied", fmt.Sprint(lag), fmt.Sprint(limit), applyLagSource).
			Number("lag", float64(lag))
	}
}
