package run

import (
	"context"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/apiserver"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/objects"
)

// A pass is a collection beside the primary one. A capture stores its requests
// with the pass's name as a last alternative URL, so that they never replace
// those of another pass. The names are part of the capture format.
type pass string

const (
	companionPass pass = "pass:companion"
	followUpPass  pass = "pass:follow-up"
)

func (p pass) tag(r collectors.Request) collectors.Request {
	r.Or = append(slices.Clone(r.Or), string(p))
	return r
}

type passRecorder struct {
	pass
	to collectors.Recorder
}

func (p passRecorder) Record(r collectors.Request, page int, reply *collectors.Reply, body []byte, gap *collectors.Gap) {
	p.to.Record(p.tag(r), page, reply, body, gap)
}

// Filter implements [collectors.ObjectFilter], so that a pass captures no more fields than the primary one.
func (p passRecorder) Filter(o objects.Object) objects.Object {
	if f, ok := p.to.(collectors.ObjectFilter); ok {
		return f.Filter(o)
	}
	return o
}

type sourceFunc func(context.Context, collectors.Request) (*collectors.Reply, error)

func (f sourceFunc) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	return f(ctx, r)
}

// open returns the source and options of a pass. A replay reads the capture
// instead of src.
func (s Spec) open(p pass, src collectors.Source) (collectors.Source, collectors.Options) {
	var opts collectors.Options
	if s.Recorder != nil {
		opts.Recorder = passRecorder{p, s.Recorder}
	}
	if s.Replay != nil {
		src = sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
			return s.Source.Fetch(ctx, p.tag(r))
		})
	}
	return src, opts
}

// companion evaluates the other view. After a fallback to the node that is only
// the reason for the fallback: the node may look healthy from inside while no
// client can reach it.
func (s Spec) companion(ctx context.Context) Result {
	cs, window := Applicable(s.Checks, true), s.Window
	if s.Node {
		window = 0
		cs = slices.DeleteFunc(slices.Clone(s.Checks), func(c *checks.Check) bool {
			return c != apiserver.Unreachable && c != apiserver.ReadyzCheckFailing
		})
	}
	src, opts := s.open(companionPass, s.Companion)
	snap := collectors.Collect(ctx, src, s.Started, window, opts, checks.Facts(cs)...).Snapshot
	return Result{Snapshot: snap, Checks: cs, Findings: checks.RunWith(snap, cs, s.Tuning)}
}

// merge adds what another pass observed. The user did not ask for that pass, so
// its gaps are not reported: permissions that suffice without it still do.
func (r Result) merge(other Result) Result {
	r.Snapshot, r.Checks, r.Findings = r.Snapshot.With(other.Snapshot), slices.Clone(r.Checks), slices.Clone(r.Findings)
	added := map[checks.ID][]checks.Finding{}
	for _, f := range other.Findings {
		for i := range r.Findings {
			shareNames(&r.Findings[i], &f)
		}
		known := slices.ContainsFunc(r.Findings, func(have checks.Finding) bool {
			return have.Check == f.Check && have.Target.Is(f.Target) && have.Gap == nil &&
				have.Status.Severity() >= f.Status.Severity()
		})
		if f.Gap == nil && !known {
			added[f.Check] = append(added[f.Check], f)
		}
	}
	r.Findings = slices.DeleteFunc(r.Findings, func(have checks.Finding) bool {
		return slices.ContainsFunc(added[have.Check], func(f checks.Finding) bool {
			return have.Status == checks.OutOfScope || have.Gap == nil && have.Target.Is(f.Target)
		})
	})
	for _, c := range other.Checks {
		r.Findings = append(r.Findings, added[c.ID]...)
		if len(added[c.ID]) > 0 && !slices.Contains(r.Checks, c) {
			r.Checks = append(r.Checks, c)
		}
	}
	return r
}

// shareNames gives two readings of one log each other's former targets, since only one is kept.
func shareNames(a, b *checks.Finding) {
	if a.Check == b.Check && a.Target.Is(b.Target) && a.Has(condition.Previous) == b.Has(condition.Previous) {
		a.Formerly = slices.Concat(a.Formerly, b.Formerly)
		b.Formerly = a.Formerly
	}
}

// nameLocalLogs adds the node's name to the findings from logs that were captured without it.
func nameLocalLogs(r Result) Result {
	n, gap := host.Nodes.One(r.Snapshot)
	if gap != nil {
		return r
	}
	for i := range r.Findings {
		if f := &r.Findings[i]; f.Target.Name == "" && f.Observation.Topic != "" {
			f.Target.Name = n.Name
			if f.Target.Component == collectors.Etcd {
				f.Target.Name = n.ProcessName(host.Etcd)
			}
		}
	}
	return r
}
