package etcd

import (
	_ "embed"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

//go:embed db_size_divergence.md
var dbSizeDivergenceDoc string

// DBSizeDivergence looks for a member whose database is much larger than the
// others'.
var DBSizeDivergence = &checks.Check{
	ID:        "etcd-db-size-divergence",
	Component: collectors.Etcd,
	Title:     "etcd databases are of similar size",
	Doc:       dbSizeDivergenceDoc,
	Observes:  condition.Anomaly,
	Needs:     []collectors.Any{etcd.DB},
	Remedies: []checks.Remedy{
		compareSizes,
		{
			Title:  "defragment the members; each member blocks requests while it is defragmented",
			Action: command.Recipe(edit.Defragment),
			Risk:   checks.Disruptive,
			When:   effect.Fragmented,
			Effect: effect.MaintainStore,
		},
	},
	Thresholds: []*checks.Threshold{divergenceRatioAt, divergenceSizeAt},
	Run:        dbSizeDivergence,
}

var compareSizes = checks.Remedy{
	Title:   "compare the members' size in use and data hashes",
	Command: "{ktriage etcd status --hash}",
	Risk:    checks.ReadOnly,
}

const (
	divergenceRatio  = 1.5       // of the others' median (heuristic)
	divergenceSize   = 200 << 20 // below it, pages freed and filled make such a difference by themselves (heuristic)
	divergenceSource = "heuristic"
)

var (
	divergenceRatioAt = checks.NewThreshold("times", checks.InNumber, divergenceRatio, "the median of the other members", divergenceSource)
	divergenceSizeAt  = checks.NewThreshold("size", checks.InBytes, divergenceSize, "minimum database size to report", divergenceSource)
)

func dbSizeDivergence(p *checks.Pass) {
	answers, _ := checks.All(p, etcd.DB)
	for m, db := range checks.Each(p, etcd.DB) {
		var others []int64
		for _, a := range answers {
			if a.Gap == nil && !a.Target.Is(m) {
				others = append(others, a.Value.Size)
			}
		}
		switch {
		case len(others) == 0 && len(answers) > 1:
			p.Unknown(m, noPeerReported("its size", m, answers)).Flag(condition.NeedsPeers)
			continue
		case len(others) == 0:
			p.Nothing(m, "there is no other member to compare with")
			continue
		}
		slices.Sort(others)
		median := others[len(others)/2]
		if len(others)%2 == 0 {
			median = (median + others[len(others)/2-1]) / 2
		}
		ratio := float64(db.Size) / float64(max(1, median))
		var v *checks.Verdict
		if ratio > p.At(divergenceRatioAt) && db.Size > p.Whole(divergenceSizeAt) {
			v = p.Warn(m, "database is larger than its peers', at %s (%s in use) against their median of %s", checks.Bytes(db.Size), checks.Bytes(db.InUse), checks.Bytes(median))
			if float64(db.InUse) > p.At(divergenceRatioAt)*float64(median) { // it would still be too large after a defragmentation
				v.OnlyRemedy(compareSizes)
			}
		} else {
			v = p.OK(m, "database size is %s; the other members' median is %s", checks.Bytes(db.Size), checks.Bytes(median))
		}
		v.SawAmount(etcd.DB, "size", checks.BytesOf(db.Size), checks.BytesOf(p.At(divergenceRatioAt)*float64(median)), divergenceSource).
			Measure(condition.Ratio, ratio)
	}
}
