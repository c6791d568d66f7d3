package etcd

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

// A judged is a latency with its verdict.
type judged struct {
	metrics.Latency
	checks.LatencyVerdict
	Thin bool // more observations could show trouble, not only advice
}

func judge(l metrics.Latency, limits []checks.Limit) judged {
	j := judged{Latency: l, LatencyVerdict: checks.JudgeLatency(l, limits...)}
	if j.TooFew {
		var bad []checks.Limit
		for _, x := range limits {
			if x.Status.Bad() {
				bad = append(bad, x)
			}
		}
		j.Thin = checks.JudgeLatency(l, bad...).TooFew
	}
	return j
}

// String reports the p99 against its threshold.
func (j judged) String() string {
	if j.Basis == checks.OverLifetime {
		return fmt.Sprintf("p99 is %s %s (threshold %s)", j.formatP99(), j.during(), checks.Seconds(j.Limit.Seconds))
	}
	return fmt.Sprintf("p99 is %s (threshold %s)", j.formatP99(), checks.Seconds(j.Limit.Seconds))
}

// etcd's FAQ recommends these p99 latencies for a disk, in seconds. Every screen shows them. The checks warn much later, when
// the cluster is at risk, and their evidence has the limit that was passed.
const (
	RecommendedFsync  = 0.010
	RecommendedCommit = 0.025
)

func (j judged) beside(recommended float64) string {
	p99 := j.formatP99()
	if j.Basis == checks.OverLifetime {
		p99 += " " + j.during()
	}
	return fmt.Sprintf("p99 is %s (recommended: under %s)", p99, checks.Seconds(recommended))
}

func (j judged) formatP99() string {
	if j.Count < metrics.FewSamples {
		return checks.Quantile(j.P99) + " from only " + checks.Count(j.Count, "sample")
	}
	return checks.Quantile(j.P99)
}

// during says what time the verdict is about: "in 10 s", "since startup 3d ago".
func (j judged) during() string {
	switch {
	case j.Basis == checks.OverWindow && j.Elapsed > 0:
		return "in " + checks.Seconds(j.Elapsed.Seconds())
	case j.Uptime > 0:
		return "since startup " + checks.Span(j.Uptime) + " ago"
	}
	return "since startup"
}

// evidence gives a finding what the verdict rests on.
func (j judged) evidence(v *checks.Verdict, f collectors.Any) {
	v.SawAmount(f, "p99", threshold.QuantileOf(j.P99), checks.SecondsOf(j.Limit.Seconds), j.Limit.Source).
		SawAmount(f, "above "+checks.BucketName(j.Edge), threshold.ShareOf(j.Above, j.Count), checks.RatioOf(j.Limit.Share), j.Limit.Source).
		Measure(condition.Latency, j.P99.Value)
	samples := fmt.Sprintf("%.0f of %s took over %s", j.Above, checks.Count(j.Count, "operation"), checks.Seconds(j.Edge))
	if j.Basis == checks.OverWindow {
		samples = j.during() + ", " + samples
	}
	v.Note(checks.NoteDetail, "%s", samples)
	if j.Thin && !j.Status.Bad() {
		v.Note(checks.NoteCaveat, "there are too few samples to rule out a higher latency")
	}
	timeline.Measured(v, j.Basis)
	if j.Thin {
		v.TooFewBy(j.Shortfall)
	}
}

// A writePath tells which slow members hold up the cluster's writes: the
// leader, as it handles every write, and followers only where so many are slow
// that no majority is left without them.
type writePath struct {
	leader  map[string]bool
	learner map[string]bool
	slow    []string
	fast    int
	voters  int
	loose   bool // how many voters there are is not known
}

// newWritePath holds a latency of every member that answered against limits.
func newWritePath(p *checks.Pass, f *collectors.Fact[metrics.Latency], limits []checks.Limit) *writePath {
	w := &writePath{leader: map[string]bool{}, learner: map[string]bool{}}
	if m, gap := checks.One(p, etcd.Members); gap == nil {
		w.voters, w.loose = m.Voters(), m.Loose
		for _, x := range m.Members {
			w.learner[x.Name] = x.Learner
		}
	}
	servers, _ := checks.All(p, etcd.ServerMetrics)
	for _, a := range servers {
		if a.Gap != nil {
			continue
		}
		w.leader[a.Target.Name] = a.Value.IsLeader
		if a.Value.Learner && !w.learner[a.Target.Name] {
			w.learner[a.Target.Name] = true
			w.voters--
		}
	}
	answers, _ := checks.All(p, f)
	for _, a := range answers {
		if a.Gap == nil {
			w.see(a.Target, judge(a.Value, limits).Status.Bad())
		}
	}
	return w
}

// see takes in what was judged of one member.
func (w *writePath) see(m collectors.Target, slow bool) {
	switch {
	case w.learner[m.Name]:
	case slow:
		w.slow = append(w.slow, m.Name)
	default:
		w.fast++
	}
}

// on reports whether writes wait for a slow member. Members that did not
// answer may be fast: they get the benefit of the doubt.
func (w *writePath) on(m collectors.Target) bool {
	if !slices.Contains(w.slow, m.Name) {
		return false
	}
	return w.leader[m.Name] || !w.loose && w.voters-len(w.slow) < w.voters/2+1
}

// effect describes how a slow member affects writes.
func (w *writePath) effect(m collectors.Target) string {
	switch {
	case w.learner[m.Name]:
		return "this member is a learner, so it does not slow writes"
	case w.leader[m.Name]:
		return "all writes are delayed"
	case w.loose:
		return "the impact on writes is unknown"
	case w.on(m):
		return fmt.Sprintf("%d of %d voters are slow, so writes are delayed", len(w.slow), w.voters)
	}
	return "only the requests that go to this member are slow, because the faster members form a quorum"
}

func (w *writePath) mark(v *checks.Verdict, m collectors.Target) {
	if w.leader[m.Name] {
		v.Flag(condition.Leader)
	}
	if w.on(m) {
		v.Flag(condition.WritePath)
	}
}
