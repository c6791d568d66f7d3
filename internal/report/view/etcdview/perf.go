package etcdview

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	etcdchecks "github.com/ktriage/ktriage/checks/etcd"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/remediate"
)

// A Perf is how fast etcd is.
type Perf struct {
	SchemaVersion string        `json:"schemaVersion"`
	Source        string        `json:"source"`
	At            time.Time     `json:"at"`
	WindowSeconds float64       `json:"windowSeconds"`
	Status        checks.Status `json:"status"`
	Members       []PerfMember  `json:"members"`
	Findings      []PerfFinding `json:"findings"`
	Load          *Load         `json:"load,omitempty"`
	Gaps          []Gap         `json:"gaps"`
}

// A PerfMember is one member. What is null could not be measured.
type PerfMember struct {
	Name   string `json:"name"`
	Role   string `json:"role,omitempty"`
	Own    *Times `json:"serializableReads"` // from its own copy
	Agreed *Times `json:"linearizableReads"` // with the word of the leader
	Fsync  *Times `json:"fsync"`
	Commit *Times `json:"commit"`
	Apply  *Times `json:"apply"`
	Peer   *Times `json:"peerRoundTrip"` // to the slowest peer
	Failed int    `json:"readsFailed"`
}

// Times is how long something took, in seconds.
type Times struct {
	Count   float64      `json:"count"`
	P50     float64      `json:"p50"`
	P90     float64      `json:"p90"`
	P99     float64      `json:"p99"`
	Max     *float64     `json:"max,omitempty"`
	AtLeast bool         `json:"atLeast,omitempty"` // the p99 is beyond what is counted
	Below   float64      `json:"below,omitempty"`   // the edge of the lowest bucket, if a quantile lies in it
	Basis   checks.Basis `json:"basis"`             // window, lifetime

	over int  // took much longer than the fastest
	slow bool // so many that it is no chance
}

// A PerfFinding is one verdict.
type PerfFinding struct {
	Check   checks.ID     `json:"check"`
	Target  string        `json:"target"`
	Status  checks.Status `json:"status"`
	Summary string        `json:"summary"`
	Limits  []string      `json:"limits,omitempty"`

	cause string // the summary without its effect and notes
}

// A Load is what the test of writes measured.
type Load struct {
	Size      string                  `json:"size"`
	Rate      int                     `json:"targetPerSecond"`
	Seconds   float64                 `json:"seconds"`
	Writes    int                     `json:"writes"`
	Failed    int                     `json:"failed"`
	Error     string                  `json:"error,omitempty"`
	PerSecond float64                 `json:"perSecond"`
	Took      *Times                  `json:"took"`
	Pass      bool                    `json:"pass"`
	Verdicts  []remediate.LoadVerdict `json:"verdicts"`
	Stopped   string                  `json:"stopped,omitempty"`
	Prefix    string                  `json:"prefix"`
	KeysLeft  *int64                  `json:"keysLeft"` // null if not known
	Wrote     int64                   `json:"bytesWritten"`
}

// PerfChecks are the checks on how fast etcd is.
var PerfChecks = []*checks.Check{
	etcdchecks.WALFsyncSlow, etcdchecks.BackendCommitSlow, etcdchecks.PeerRTTHigh, etcdchecks.ApplySlow, etcdchecks.GRPCSlow,
	etcdchecks.HeartbeatFailures, etcdchecks.LeaderFlapping, etcdchecks.ProposalsPending, etcdchecks.ProposalsFailed, etcdchecks.MemberUnreachable, etcdchecks.NoLeader,
}

// A read is slow from here on, besides the way to the member, which the
// fastest read of it shows.
const (
	readSlow       = 150 * time.Millisecond
	readShare      = 0.01
	readSlowSource = "etcd-mixin etcdGRPCRequestsSlow"
	readCheck      = checks.ID("etcd perf")
)

// PerfFacts are what NewPerf reads, besides those of the checks.
func PerfFacts(series *collectors.Fact[etcd.Series]) []collectors.Any {
	return append([]collectors.Any{etcd.Members, etcd.Roles, etcd.FsyncLatency, etcd.CommitLatency, etcd.PeerMetrics, etcd.ApplyMetrics, series}, checks.Facts(PerfChecks)...)
}

// NewPerf makes the document of a snapshot. Under a load of our own the timed
// reads are shown and not judged: this process is then busy itself.
func NewPerf(s *collectors.Snapshot, source string, series *collectors.Fact[etcd.Series], loaded bool) *Perf {
	d := &Perf{SchemaVersion: SchemaVersion, Source: source, At: s.At.UTC(), WindowSeconds: s.Window.Seconds(), Members: []PerfMember{}, Findings: []PerfFinding{}, Gaps: []Gap{}}
	fs := checks.Run(s, PerfChecks)
	ts, err := etcd.MemberTargets(s)
	if err != nil {
		g := collectors.AsGap(err, collectors.Bug)
		d.Gaps = append(d.Gaps, Gap{"etcd", "the member list", g.Reason, g.Detail, g.Remedy})
		return d
	}
	for _, t := range ts {
		d.Members = append(d.Members, d.member(s, t, series))
	}
	slices.SortFunc(d.Members, func(a, b PerfMember) int { return cmp.Compare(a.Name, b.Name) })
	var worst []checks.Finding
	if !loaded {
		worst = d.readings()
	}
	for _, f := range fs {
		if f.Status == checks.OutOfScope {
			continue
		}
		x := PerfFinding{Check: f.Check, Target: f.Target.Name, Status: f.Status, Summary: f.Summary}
		x.cause = f.Cause
		if f.Predicate {
			x.cause = "etcd " + f.Cause
		}
		for _, e := range f.Evidence {
			if e.Limit != "" {
				x.Limits = append(x.Limits, fmt.Sprintf("%s %s, limit %s (%s)", e.Field, e.Value, e.Limit, e.Source))
			}
		}
		d.Findings = append(d.Findings, x)
	}
	d.Status = checks.Worst(append(worst, fs...))
	return d
}

func (d *Perf) member(s *collectors.Snapshot, t collectors.Target, series *collectors.Fact[etcd.Series]) PerfMember {
	m := PerfMember{Name: t.Name}
	gap := func(what string, g *collectors.Gap) {
		detail := g.Detail
		switch g.Kind {
		case collectors.NotCaptured:
			detail = "the input does not contain them"
		case collectors.QueueTimeout:
			detail = "earlier requests were so slow that the sampling time ran out"
		}
		d.Gaps = append(d.Gaps, Gap{t.Name, what, g.Reason, detail, g.Remedy})
	}
	if r, gap := etcd.Roles.Of(s, t); gap == nil {
		m.Role = map[bool]string{true: "leader", false: "follower"}[r.IsLeader]
		if r.Learner {
			m.Role = "learner"
		}
	}
	if x, g := series.Of(s, t); g != nil {
		gap("the test reads", g)
	} else {
		m.Own, m.Agreed, m.Failed = times(x.Serializable), times(x.Linearizable), x.Failed
		if x.Gap != nil {
			gap("some of the test reads", x.Gap)
		}
	}
	var metricsGap *collectors.Gap
	histogram := func(l metrics.Latency, g *collectors.Gap) *Times {
		if g != nil {
			metricsGap = cmp.Or(metricsGap, g)
			return nil
		}
		return quantiles(l)
	}
	m.Fsync = histogram(etcd.FsyncLatency.Of(s, t))
	m.Commit = histogram(etcd.CommitLatency.Of(s, t))
	if a, g := etcd.ApplyMetrics.Of(s, t); g == nil && a.HasTime {
		m.Apply = quantiles(a.Duration)
	}
	if p, g := etcd.PeerMetrics.Of(s, t); g == nil {
		for id, l := range p.RTT {
			if active, ever := p.Active[id]; ever && !active {
				continue
			}
			if q := quantiles(l); q != nil && (m.Peer == nil || q.P99 > m.Peer.P99) {
				m.Peer = q
			}
		}
	}
	if metricsGap != nil {
		gap("the latency metrics", metricsGap)
	}
	return m
}

// readings judges the timed reads.
func (d *Perf) readings() []checks.Finding {
	var out []checks.Finding
	for _, m := range d.Members {
		for _, r := range []struct {
			kind string
			t    *Times
		}{{"serializable", m.Own}, {"linearizable", m.Agreed}} {
			f := checks.Finding{Check: readCheck, Target: collectors.Target{Component: collectors.Etcd, Name: m.Name}}
			switch {
			case r.t == nil:
				f.Summary = "no " + r.kind + " read was timed"
				f.Gap = collectors.Gapf(collectors.Unreachable, "%s", f.Summary)
			default:
				if f.Status = checks.OK; r.t.slow {
					f.Status = checks.Warning
				}
				f.Summary = fmt.Sprintf("%s read p99 is %s, and %d of ktriage's %.0f test reads were slow", r.kind, checks.Seconds(r.t.P99), r.t.over, r.t.Count)
			}
			out = append(out, f)
			d.Findings = append(d.Findings, PerfFinding{f.Check, m.Name, f.Status, f.Summary, []string{"limit " + checks.Seconds(readSlow.Seconds()) + " (" + readSlowSource + ")"}, ""})
		}
	}
	return out
}

// times sums up single measurements.
func times(all []time.Duration) *Times {
	if len(all) == 0 {
		return nil
	}
	s := slices.Sorted(slices.Values(all))
	at := func(q float64) float64 { return s[min(len(s)-1, int(q*float64(len(s))))].Seconds() }
	t := &Times{Count: float64(len(s)), P50: at(.5), P90: at(.9), P99: at(.99), Max: ptr(s[len(s)-1].Seconds()), Basis: checks.OverWindow}
	for _, x := range s {
		if x-s[0] > readSlow {
			t.over++
		}
	}
	t.slow = metrics.Exceeds(t.Count, float64(t.over), readShare)
	return t
}

// quantiles sums up a histogram: over the window, or where it holds nothing,
// since the start.
func quantiles(l metrics.Latency) *Times {
	h, basis := l.Window, checks.OverWindow
	if h.Count == 0 {
		h, basis = l.Lifetime, checks.OverLifetime
	}
	p50, ok := h.Quantile(.5)
	p90, _ := h.Quantile(.9)
	p99, _ := h.Quantile(.99)
	if !ok {
		return nil
	}
	return &Times{Count: h.Count, P50: p50.Value, P90: p90.Value, P99: p99.Value, AtLeast: p99.Beyond, Below: p50.Below, Basis: basis}
}

// AddLoad adds what a test of writes measured.
func (d *Perf) AddLoad(r remediate.LoadResult) {
	l := &Load{Size: r.Load.Size, Rate: r.Load.Rate, Seconds: r.Elapsed.Seconds(), Writes: len(r.Took), Failed: r.Failed, Error: r.Error, PerSecond: r.PerSecond(),
		Took: times(r.Took), Verdicts: r.Verdicts(), Stopped: r.Stopped, Prefix: r.Load.Prefix, Wrote: int64(len(r.Took)) * (remediate.LoadKey + remediate.LoadValue)}
	l.Pass = r.Stopped == "" && !slices.ContainsFunc(l.Verdicts, func(v remediate.LoadVerdict) bool { return !v.Pass })
	if r.Left >= 0 {
		l.KeysLeft = ptr(r.Left)
	}
	d.Load = l
	if !l.Pass && d.Status.Severity() < checks.Warning.Severity() {
		d.Status = checks.Warning
	}
}
