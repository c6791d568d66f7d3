package etcd

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed open_read_txns.md
var openReadTxnsDoc string

// OpenReadTxns looks for members with very many reads under way.
var OpenReadTxns = &checks.Check{
	ID:        "etcd-open-read-txns",
	Component: collectors.Etcd,
	Title:     "etcd's read transactions do not pile up",
	Doc:       openReadTxnsDoc,
	Observes:  condition.Anomaly,
	Needs:     []collectors.Any{etcd.OpenReads},
	Remedies: []checks.Remedy{
		{
			Title:   "list the slow reads",
			Command: "{log etcd 2000} | grep 'took too long' | tail -20",
			Risk:    checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{openReadsWarnAt},
	Run:        openReadTxns,
}

const (
	openReadsWarn   = 1000.0 // at both looks (heuristic)
	openReadsSource = "heuristic"
)

var openReadsWarnAt = checks.NewThreshold("warn", checks.InNumber, openReadsWarn, "open read transactions, in both samples", openReadsSource)

func openReadTxns(p *checks.Pass) {
	for m, g := range checks.Each(p, etcd.OpenReads) {
		s := checks.OK
		switch {
		case g.Least() > p.At(openReadsWarnAt) && g.Looks > 1:
			s = checks.Warning
		case g.Least() > p.At(openReadsWarnAt):
			s = checks.Info
		}
		v := p.Judge(m, s, "%s open", checks.Count(g.Last, "read transaction")).
			SawAmount(etcd.OpenReads, "open", bothSamples(g), checks.CountOf(p.At(openReadsWarnAt)), openReadsSource).
			Number("open", g.Last)
		if g.Looks > 1 {
			v.Note(checks.NoteDetail, "%.0f were open at the start of the run", g.First)
		}
	}
}

// bothSamples is the lower sample of a gauge, printed as both: "1200, 1350".
func bothSamples(g etcd.Gauge) checks.Amount {
	return checks.CountOf(g.Least()).As("%.0f, %.0f", g.First, g.Last)
}
