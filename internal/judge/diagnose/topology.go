package diagnose

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/judge/place"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// A scope is a set of entities. An empty field matches any value.
type scope struct {
	programs []c.Program
	node     string
	object   string
}

func (s scope) includes(programs ...c.Program) bool { return place.Overlap(s.programs, programs) }

func compatible(a, b string) bool { return a == "" || b == "" || a == b }

// An observation is a finding, placed in the topology.
type observation struct {
	*checks.Finding
	c.Observation
	scope
	index        int
	hypothetical bool   // a candidate cause that no finding reports
	subThreshold bool   // within its alert threshold, but it accounts for a symptom
	blame        *blame // set for a setting that explains a failure
}

// Has is that of the finding, without the copy of it that a promoted method makes.
func (o *observation) Has(f c.Flag) bool { return slices.Contains(o.Marks, string(f)) }

// active reports whether an observation is trouble now, or explains some.
func (o *observation) active() bool { return (o.Status.Bad() || o.subThreshold) && !o.Over() }

func isFunction(o *observation) bool {
	_, is := function.Of(o.Kind)
	return is
}

// A topology indexes the observations of one run.
type topology struct {
	graph   graph
	all     []*observation
	byKind  map[c.Kind][]*observation
	blaming map[c.Kind][]*observation
	nodes   map[string]bool   // known from the present state, not only from a log
	members map[string]string // the node of each etcd member
	names   entity.Nodes      // what the facts call each node
	latest  time.Time         // of any dated observation

	spareQueue []prediction // of the last prediction, for the next to reuse
}

func newTopology(findings []checks.Finding) *topology {
	t := &topology{
		graph: modelGraph(), byKind: map[c.Kind][]*observation{}, blaming: map[c.Kind][]*observation{},
		nodes: map[string]bool{}, members: map[string]string{},
	}
	observations := make([]observation, len(findings))
	t.all = make([]*observation, len(findings))
	for i := range findings {
		f, o := &findings[i], &observations[i]
		*o = observation{Finding: f, Observation: f.Observation, scope: locate(f), index: i}
		switch {
		case o.Ended():
			o.State = c.Present // at its time
		case o.State == c.Present && !f.Status.Bad(): // a revision has lowered its status, so it is no cause
			o.State = c.Unobserved
		}
		t.all[i] = o
		t.byKind[o.Kind] = append(t.byKind[o.Kind], o)
		if o.Blames != "" && o.State == c.Present {
			t.blaming[o.Blames] = append(t.blaming[o.Blames], o)
			if o.Kind == c.ProcessUnhealthy && o.Blames == c.EtcdUnreachable { // the check fails for a slow etcd too
				t.blaming[storageProbe] = append(t.blaming[storageProbe], o)
			}
		}
		if o.During.To.After(t.latest) {
			t.latest = o.During.To
		}
		// The controller manager's targets are also named after cluster-scoped objects, such as a namespace.
		if !o.Logged && o.node != "" && (f.Target.Component != collectors.Controllers || f.Target.Node != "" || trait.OfProgram(o.Kind)) {
			t.nodes[o.node] = true
			if f.Target.Component == collectors.Etcd {
				t.members[f.Target.Name] = o.node
			}
		}
	}
	return t
}

func locate(f *checks.Finding) scope {
	p := place.Of(f)
	return scope{programs: p.Programs, node: p.Node, object: p.Object}
}

// topic returns the component that a finding is about.
func topic(f *checks.Finding) collectors.Component {
	return cmp.Or(f.Observation.Topic, f.Target.Component)
}

// covers reports whether a prediction is about the entity of an observation.
func (t *topology) covers(p *prediction, o *observation) bool {
	if !p.includes(o.programs...) || !compatible(p.object, o.object) {
		return false
	}
	if o.node == "" {
		return !p.local || o.Logged
	}
	// A log may know its instance by a name that the present state does not use.
	return compatible(p.node, o.node) ||
		p.source.Logged != o.Logged && t.nodes[p.node] != t.nodes[o.node] && t.names.MayBeOne(p.node, o.node)
}

// present lists the observations that show a condition in any of the programs.
func (t *topology) present(k c.Kind, programs ...c.Program) []*observation {
	return slices.DeleteFunc(slices.Clone(t.byKind[k]), func(o *observation) bool {
		return o.State != c.Present || o.Over() || !o.includes(programs...)
	})
}

// count is the number of entities that are in a condition now.
func (t *topology) count(k c.Kind, programs ...c.Program) float64 {
	nodes := map[string]bool{}
	for _, o := range t.present(k, programs...) {
		if !o.Logged {
			nodes[o.node] = true
		}
	}
	return float64(len(nodes))
}

// failsLocally reports whether the API server of a node fails although the node is up: it answers, its host
// refuses the connection, or the run is on that host.
func (t *topology) failsLocally(node string) bool {
	return slices.ContainsFunc(t.all, func(o *observation) bool {
		up := slices.Contains(failedProbes, o.Kind) ||
			slices.Contains(notServing, o.Kind) && (o.Has(c.Refused) || o.Target.Component == collectors.Host)
		return up && o.node == node && o.State == c.Present && !o.Logged && !o.Ended() && o.includes(c.APIServer)
	})
}

// peers lists the nodes of the etcd members that an observation names.
func (t *topology) peers(o *observation) []string {
	names := o.Values(c.Peer)
	for i, name := range names {
		names[i] = cmp.Or(t.members[name], name)
	}
	return names
}
