package etcd

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed raft_index_lag.md
var raftIndexLagDoc string

// RaftIndexLag looks for members that are behind the others.
var RaftIndexLag = &checks.Check{
	ID:        "etcd-raft-index-lag",
	Component: collectors.Etcd,
	Title:     "no etcd member is behind the others",
	Doc:       raftIndexLagDoc,
	Observes:  condition.MemberLagging,
	Needs:     []collectors.Any{etcd.HowFar},
	Remedies: []checks.Remedy{
		{
			Title:   "compare the raft indexes 10s apart",
			Command: "{ktriage etcd status}; sleep 10; {ktriage etcd status}",
			Risk:    checks.ReadOnly,
		},
		{Title: "check CPU usage and I/O wait", Command: "{load}", Risk: checks.ReadOnly, Where: effect.Node},
	},
	Thresholds: []*checks.Threshold{lagWarnAt, lagCriticalAt},
	Run:        raftIndexLag,
}

const (
	lagWarn     = 1000
	lagCritical = 5000
	lagSource   = "etcd SnapshotCatchUpEntries: 5000, beyond which a follower needs a whole snapshot"
)

var (
	lagWarnAt     = checks.NewThreshold("warn", checks.InNumber, lagWarn, "entries behind the others", lagSource)
	lagCriticalAt = checks.NewThreshold("critical", checks.InNumber, lagCritical, "entries behind the others", lagSource)
)

func raftIndexLag(p *checks.Pass) {
	// Only what comes from the same fact was asked at the same time.
	type front struct{ first, last, members int64 }
	fronts := map[string]front{}
	answers, _ := checks.All(p, etcd.HowFar)
	for _, a := range answers {
		if a.Gap == nil {
			f := fronts[a.Value.By.Name()]
			f.first, f.last = max(f.first, a.Value.FirstCommitted), max(f.last, a.Value.Committed)
			f.members++
			fronts[a.Value.By.Name()] = f
		}
	}
	for m, h := range checks.Each(p, etcd.HowFar) {
		f := fronts[h.By.Name()]
		if f.members < 2 {
			if len(answers) > 1 {
				p.Unknown(m, noPeerReported("a comparable raft index", m, answers).With(etcd.Remedy)).Flag(condition.NeedsPeers)
			} else {
				p.Nothing(m, "there is no other member to compare with")
			}
			continue
		}
		lag := f.last - h.Committed
		before := lag
		if h.Looks > 1 {
			before = f.first - h.FirstCommitted
		}
		var v *checks.Verdict
		switch {
		case lag > p.Whole(lagCriticalAt) && h.Looks > 1 && before > p.Whole(lagCriticalAt) && lag > before/2:
			v = p.Critical(m, "raft index is %d entries behind (%d at the start of the run)", lag, before).
				WithEffect("the member needs a full snapshot to catch up")
		case lag > p.Whole(lagWarnAt) && h.Looks > 1 && before > lag:
			v = p.Warn(m, "raft index is %d entries behind and catching up (%d at the start of the run)", lag, before)
		case lag > p.Whole(lagWarnAt) && h.Looks > 1 && before > p.Whole(lagWarnAt):
			v = p.Warn(m, "raft index is %d entries behind (%d at the start of the run)", lag, before)
		case lag > p.Whole(lagWarnAt) && h.Looks == 1:
			v = p.Warn(m, "raft index is %d entries behind in a single measurement", lag)
		default:
			v = p.OK(m, "raft index is %s behind", checks.Count(lag, "entry"))
		}
		v.SawAmount(h.By, "entries behind", checks.CountOf(lag), checks.CountOf(p.Whole(lagWarnAt)), lagSource).Number("lag", float64(lag))
	}
}
