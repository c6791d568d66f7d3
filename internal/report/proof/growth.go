package proof

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/etcd"
	"github.com/ktriage/ktriage/internal/report"
)

// leastRespite is how long the room in etcd must last for a repair to count. Slower growth is the next problem.
const leastRespite = 15 * time.Minute

func (x *Proof) addGrowth(p report.Problem) {
	isFull := func(kind condition.Kind) bool { return kind == condition.NoSpaceAlarm || kind == condition.DBNearQuota }
	x.WatchesGrowth = isFull(p.Condition) || slices.ContainsFunc(p.Symptoms, func(s report.Symptom) bool { return isFull(s.Condition) })
}

func (x Proof) testGrowth(seen Observation) []Test {
	if !x.WatchesGrowth {
		return nil
	}
	for _, f := range seen.Report.Findings {
		if f.Check != etcd.DBGrowth.ID {
			continue
		}
		if left, isGrowing := etcd.FullIn(f.Measurements); isGrowing && left < leastRespite {
			text := "etcd has room now, but will be full again in about " + checks.Span(left.Round(time.Second)) + " at the present write rate"
			return []Test{{Kind: OfState, State: Better, Text: text}}
		}
	}
	return nil
}
