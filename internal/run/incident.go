package run

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/ktriage/ktriage/checks"
	hostchecks "github.com/ktriage/ktriage/checks/host"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/inventory"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/annotate"
	"github.com/ktriage/ktriage/internal/model/order"
	"github.com/ktriage/ktriage/internal/ui/term"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// A nodeCapture is another node's view of an origin's incident.
type nodeCapture struct {
	capture.Node
	rec   *capture.Capture // nil if there is a gap
	login string           // the destination that ssh reached it at, in a live run
	// isIdentified says that a tour has compared its cluster with the run's.
	isIdentified bool
	// view, if set, keeps the evaluation, so that a tour evaluates and records each node once.
	view *judge.View
}

// nodesIn returns the nodes that a capture holds beside its own viewpoint.
func nodesIn(rec *capture.Capture) (out []nodeCapture) {
	for _, n := range rec.Meta.Nodes {
		c := nodeCapture{Node: n, rec: rec.Of(n)}
		if c.rec == nil && c.Gap == nil {
			c.Gap = collectors.Gapf(collectors.Malformed, "the capture has no data of this node")
		}
		out = append(out, c)
	}
	return out
}

// withNodes evaluates the captures of nodes, records them, and diagnoses them together with a run's own result.
func (s Spec) withNodes(ctx context.Context, own Result, nodes []nodeCapture) Result {
	s.oneOfSeveral = false
	if len(nodes) == 0 {
		return annotate.Problems(s.judge(), s.judge().Conclude(own))
	}
	var visits []host.Visit
	for _, n := range nodes {
		visits = append(visits, host.Visit{Node: n.Name, AheadSeconds: n.AheadSeconds, Gap: n.Gap})
	}
	captured := slices.DeleteFunc(slices.Clone(nodes), func(n nodeCapture) bool { return n.rec == nil })
	views := append([]judge.View{judge.ViewOf(own, 0)}, make([]judge.View, len(captured))...)
	var evaluating errgroup.Group
	evaluating.SetLimit(maxAtOnce)
	for i, n := range captured {
		evaluating.Go(func() error {
			views[i+1] = s.evaluateNode(ctx, n, own.Snapshot)
			return nil
		})
	}
	_ = evaluating.Wait() // none fails
	s.Started = own.Snapshot.At
	// This check always runs: leaving it out with --only would pass a run that reached no node.
	snap := collectors.Collect(context.WithoutCancel(ctx), answering(visits), s.Started, 0, collectors.Options{}, host.Visits).Snapshot
	reached := judge.Judge{}.Check(snap, []*checks.Check{hostchecks.Captured})
	return annotate.Problems(s.judge(), s.judge().Combine(views, reached))
}

func (s Spec) evaluateNode(ctx context.Context, n nodeCapture, workstation *collectors.Snapshot) judge.View {
	if n.view != nil && n.view.Snapshot != nil {
		return *n.view
	}
	replay := Spec{
		Source: n.rec, Node: n.rec.Meta.Node, Replay: &n.rec.Meta, Timeout: s.Timeout, LookBack: s.LookBack, NoFollowUp: s.NoFollowUp,
		Forgetful: s.Forgetful, Checks: s.Checks, Tuning: s.Tuning, Suppressions: s.Suppressions, UpgradeTo: s.UpgradeTo, Reword: s.Reword,
		workstation: workstation, oneOfSeveral: true,
	}
	if s.Recorder != nil {
		replay.Recorder = passRecorder{tag(capture.NodeTag(n.Name)), s.Recorder}
	}
	view := judge.View{Node: n.Name, Ahead: seconds(n.AheadSeconds), Result: Evaluate(ctx, replay)}
	if n.view != nil {
		*n.view = view
	}
	return view
}

// An identity says who made a capture, and of which cluster.
type identity struct {
	node  string   // empty for a workstation
	cas   []string // the cluster's CA certificates, as far as it saw them
	own   []string // "NAME ADDRESS" of its node
	known []string // the same of the control-plane nodes that the API listed
}

// eitherView answers from a capture's own view, or else from its companion.
func eitherView(src collectors.Source) collectors.Source {
	return sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
		if reply, err := src.Fetch(ctx, r); err == nil {
			return reply, nil
		}
		return src.Fetch(ctx, companionTag.mark(r))
	})
}

func identify(ctx context.Context, src collectors.Source) (id identity) {
	return identityIn(collectors.Collect(context.WithoutCancel(ctx), eitherView(src), time.Time{}, 0, collectors.Options{},
		host.Nodes, cluster.HowReached, cluster.NodeSummary, inventory.Files).Snapshot)
}

func identityIn(s *collectors.Snapshot) (id identity) {
	n, _ := host.Nodes.One(s)
	id.node = n.Name
	for _, address := range n.Addresses {
		id.own = append(id.own, n.Name+" "+address)
	}
	nodes, _ := cluster.NodeSummary.One(s)
	for address, name := range nodes.Addresses {
		id.known = append(id.known, name+" "+address)
	}
	access, _ := cluster.HowReached.One(s)
	cas := slices.Clone(access.CA[:min(1, len(access.CA))]) // the rest may be a root that clusters share
	files, _ := inventory.Files.One(s)
	for _, f := range files.Files {
		if name := path.Base(f.Path); f.Cert.CA && (name == "ca.crt" || name == "server-ca.crt") {
			cas = append(cas, f.Cert)
		}
	}
	for _, c := range cas {
		id.cas = append(id.cas, c.Subject+" "+c.Serial+" "+c.NotBefore.UTC().String())
	}
	return id
}

// membership says whether two captures are of one cluster. A proxy in front of the API server has a CA of its own, so
// different CAs are no proof for a node that the other capture lists with its address.
func (id identity) membership(other identity) Membership {
	share := func(a, b []string) bool {
		return slices.ContainsFunc(a, func(x string) bool { return slices.Contains(b, x) })
	}
	switch {
	case share(id.cas, other.cas):
		return Member
	case len(id.cas) == 0, len(other.cas) == 0, share(id.own, other.known), share(other.own, id.known):
		return Unproven
	}
	return Foreign
}

const (
	// incidentSpan is how long before the latest capture another may end and be of the same incident. It is enough to
	// log in to a few nodes one after the other.
	incidentSpan = 5 * time.Minute
	// clockTolerance is what a Date header or an SSH session cannot resolve.
	clockTolerance = 5 * time.Second
)

// significant returns a clock offset, or zero if it may be an error of measurement.
func significant(d time.Duration) time.Duration {
	if d.Abs() < clockTolerance {
		return 0
	}
	return d.Round(time.Second)
}

// A sighting is a capture that was given as a file.
type sighting struct {
	*piece
	identity
	ahead time.Duration // of the API servers' clock
	dated bool          // ahead is known
}

func (x sighting) end() time.Time { return x.ended().Add(-x.ahead) }

// viewpoints lists the nodes that it was taken on, with "" for a workstation.
func (x sighting) viewpoints() []string {
	out := []string{x.node}
	for _, n := range x.rec.Meta.Nodes {
		if n.Meta != nil {
			out = append(out, n.Name)
		}
	}
	return out
}

// incidents groups captures, the latest first. One begins where a viewpoint repeats, or after a longer time.
func incidents(ctx context.Context, recs []*piece) (out [][]sighting, err error) {
	var all []sighting
	for _, p := range recs {
		ahead, dated := p.rec.Ahead()
		all = append(all, sighting{p, identify(ctx, p.rec), significant(ahead), dated})
	}
	slices.SortFunc(all, func(a, b sighting) int {
		return cmp.Or(b.end().Compare(a.end()), cmp.Compare(a.node, b.node), cmp.Compare(a.name, b.name))
	})
	for _, x := range all {
		last := len(out) - 1
		if last < 0 || out[last][0].end().Sub(x.end()) > incidentSpan {
			out = append(out, []sighting{x})
			continue
		}
		switch i := slices.IndexFunc(out[last], func(y sighting) bool {
			return slices.ContainsFunc(x.viewpoints(), func(v string) bool { return slices.Contains(y.viewpoints(), v) })
		}); {
		case i < 0:
			out[last] = append(out[last], x)
		case out[last][i].ended().Equal(x.ended()):
			return nil, usererr.Usagef("%s and %s are captures of the same moment; use one of them", out[last][i].name, x.name)
		default:
			out = append(out, []sighting{x})
		}
	}
	return out, nil
}

// ofIncident returns the origin of the captures of one incident. Commands that read one
// viewpoint get the one that asked the API.
func (env *Env) ofIncident(xs []sighting, open func(*piece) (*Origin, error)) (*Origin, error) {
	slices.SortFunc(xs, func(a, b sighting) int {
		return cmp.Or(order.TrueFirst(a.node == "", b.node == ""), order.TrueFirst(!a.rec.Meta.Node, !b.rec.Meta.Node), cmp.Compare(a.node, b.node))
	})
	base := xs[0]
	o, err := open(base.piece)
	if err != nil || len(xs) == 1 {
		return o, err
	}
	names := []string{o.Name}
	for i, x := range xs[1:] {
		same := false
		for _, y := range xs[:i+1] {
			same = same || x.membership(y.identity) == Member
			if x.membership(y.identity) == Foreign && x.membership(base.identity) != Member {
				return nil, usererr.Hint(usererr.Usagef("%s and %s are of different clusters: their CA certificates differ", y.name, x.name),
					"diagnose each by itself")
			}
		}
		if !same {
			env.Note("no CA certificate shows that %s is of the same cluster as %s; assuming so", term.Clean(x.name), term.Clean(base.name))
		}
		var ahead time.Duration
		if x.dated && base.dated {
			ahead = significant(x.ahead - base.ahead)
		}
		meta := x.rec.Meta
		meta.Nodes, meta.Episode = nil, nil
		o.nodes = append(o.nodes, nodeCapture{Node: capture.Node{Name: x.node, AheadSeconds: ahead.Seconds(), Meta: &meta},
			rec: x.rec})
		for _, n := range nodesIn(x.rec) {
			n.AheadSeconds += ahead.Seconds()
			o.nodes = append(o.nodes, n)
		}
		names = append(names, x.name)
	}
	o.Name, o.nodes = strings.Join(names, " and "), distinct(o.nodes, base.node)
	return o, nil
}

// distinct sorts nodes and keeps one entry of each, a capture rather than a gap. It drops the run's own node.
func distinct(nodes []nodeCapture, own string) []nodeCapture {
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(n nodeCapture) bool { return own != "" && n.Name == own })
	slices.SortStableFunc(nodes, func(a, b nodeCapture) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), order.TrueFirst(a.rec != nil, b.rec != nil))
	})
	return slices.CompactFunc(nodes, func(a, b nodeCapture) bool { return a.Name == b.Name })
}
