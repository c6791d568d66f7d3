package etcd

import (
	"cmp"
	_ "embed"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/metrics"
)

//go:embed apply_slow.md
var applySlowDoc string

// ApplySlow looks for members that take over 100 ms for many requests.
var ApplySlow = &checks.Check{
	ID:        "etcd-apply-slow",
	Component: collectors.Etcd,
	Title:     "etcd members apply requests quickly",
	Doc:       applySlowDoc,
	Observes:  condition.EtcdSlow,
	Needs:     slices.Concat([]collectors.Any{etcd.ApplyMetrics}, suspects, demand),
	Remedies: []checks.Remedy{
		{
			Title:   "list the slow requests",
			Command: "{log etcd 2000} | grep 'took too long' | tail -20",
			Risk:    checks.ReadOnly,
		},
		{Title: "check CPU usage and I/O wait", Command: "{load}", Risk: checks.ReadOnly, Where: effect.Node},
	},
	Run: applySlow,
}

const (
	applySlowShare  = 0.01 // of the entries applied in the window (heuristic)
	applySlowLeast  = 15   // one short pause delays every request in flight, so fewer may be a single one (heuristic)
	applySlowSource = "heuristic; etcd's --warning-apply-duration is 100ms"
)

func applySlow(p *checks.Pass) {
	for m, a := range checks.Each(p, etcd.ApplyMetrics) {
		if !a.Slow.Watched || !a.Done.Watched {
			p.Unknown(m, collectors.Gapf(collectors.NotAsked, "current slow apply rate unknown: %s", cmp.Or(a.Slow.Why, a.Done.Why)))
			continue
		}
		slow, done, in := a.Slow.Delta, a.Done.Delta, "in "+checks.Seconds(a.Slow.Elapsed)
		if slow == 0 && done == 0 {
			p.Nothing(m, "nothing was applied %s", in)
			continue
		}
		least := float64(applySlowLeast)
		if l, _ := checks.Of(p, etcd.FsyncLatency, m); l.Window.Sum > fsyncHealthy*l.Window.Count {
			least = 0 // a disk that is slow on average is no single pause
		}
		var v *checks.Verdict
		switch {
		case slow >= least && metrics.Exceeds(done, slow, applySlowShare):
			v = p.Warn(m, "apply is slow (%s, %s took over 100ms)", in, checks.Count(slow, "request"))
			findBottleneck(p, m).addTo(v)
		case slow > 0:
			v = p.Info(m, "%s took over 100ms %s", checks.Count(slow, "request"), in)
			if !metrics.Excludes(done, slow, applySlowShare) {
				v.TooFewBy(max(least/slow, metrics.Shortfall(done, slow, applySlowShare)))
			}
		default:
			v = p.OK(m, "no request took over 100ms %s; %s applied", in, checks.Count(done, "entry"))
		}
		if slow > 0 {
			v.Note(checks.NoteDetail, "the member applied %s in that time, not counting reads", checks.Count(done, "entry"))
		}
		v.SawAmount(etcd.ApplyMetrics, "over 100 ms", threshold.ShareOf(slow, done), checks.RatioOf(applySlowShare), applySlowSource).
			Number("slow", slow).Number("applied", done)
		if q, ok := a.Duration.Window.Quantile(0.99); ok {
			v.SawAmount(etcd.ApplyMetrics, "apply p99", threshold.QuantileOf(q), checks.NoLimit, "").Measure(condition.Latency, q.Value).
				Flag(condition.AtLeast) // a request also waits for raft, and for those before it
		}
		if v.Status.Bad() {
			loaded(p, v, m)
		}
	}
}
