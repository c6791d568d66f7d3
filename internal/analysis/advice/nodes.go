package advice

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
)

// Cover extends the repairs of one target to another that has the same problem, given that target's own repairs.
func Cover(at command.Place, repairs, others []Repair) []Repair {
	repairs = Revise(repairs, func(r Repair) Repair { return r.With() }) // a copy, to change in place
	for _, other := range Flatten(others) {
		if other.repeatable() {
			coverNode(at, repairs, other)
		}
	}
	coverObject(repairs, others)
	return repairs
}

// coverNode extends the repairs to the node of another step. A step that is the same there gains that node.
// A different edit follows the first one.
func coverNode(at command.Place, repairs []Repair, other Step) {
	if r, i := find(repairs, other.sameElsewhere); r != nil {
		s := &r.Steps[i]
		s.Place.Workers = slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.Place.Workers, other.Place.Workers))))
		s.Place.Nodes = slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.Place.Nodes, other.Place.Nodes))))
		s.Cost.Confined = s.Cost.Confined && other.Cost.Confined
		s.Cost.Restarts, s.Cost.GivesUp = cmp.Or(s.Cost.Restarts, other.Cost.Restarts), cmp.Or(s.Cost.GivesUp, other.Cost.GivesUp)
		s.reach(at)
	} else if r, i := find(repairs, Step.editsFile); r != nil && other.editsFile() && r.Steps[i].leavesOut(other) {
		r.Steps = slices.Insert(r.Steps, i+1, other)
	}
}

// find returns the first repair with a step that matches, and the index of that step. The repair is nil if there is none.
func find(repairs []Repair, matches func(Step) bool) (*Repair, int) {
	for n, r := range repairs {
		if i := slices.IndexFunc(r.Steps, matches); i >= 0 {
			return &repairs[n], i
		}
	}
	return nil, 0
}

// repeatable reports whether a step repairs a named node by itself. A change of etcd's membership never does: it is
// planned for one member, and makes the others' plans stale.
func (s Step) repeatable() bool {
	local := slices.Contains([]effect.Kind{"", effect.EditManifest, effect.RestartMember, effect.StartPods}, s.Line.Effect)
	return local && s.Role == checks.Repair && s.Risk != checks.Dangerous && s.Place.Kind == effect.Node && len(s.Place.Nodes) > 0
}

func (s Step) sameElsewhere(o Step) bool {
	same := s.Line.Text == o.Line.Text
	if s.NodeEdit() != nil && o.NodeEdit() != nil {
		same = slices.Equal(s.NodeEdit().Args(), o.NodeEdit().Args())
	}
	return same && o.repeatable() && s.What == o.What && slices.Equal(s.Needs, o.Needs)
}

// leavesOut reports whether another edit is on another node, or takes back a change in another file of the same node.
func (s Step) leavesOut(o Step) bool {
	own, other := s.NodeEdit(), o.NodeEdit()
	isOtherFile := own.Kind != other.Kind || own.Name != other.Name
	return !slices.Contains(s.Place.Nodes, o.Place.Nodes[0]) || (isOtherFile && other.Revert != nil)
}

func (s Step) editsFile() bool {
	_, ok := s.Action.(*edit.File)
	return ok
}

// NodeEdit returns the edit that the step's command makes on a node, or nil.
func (s Step) NodeEdit() *edit.File {
	file, _ := s.Action.(*edit.File)
	return cmp.Or(file, s.Equivalent)
}

// reach gives the edit of a file --ssh, unless ktriage ran on its only node.
func (s *Step) reach(at command.Place) {
	nodes := s.Place.Nodes
	if s.NodeEdit() == nil || len(nodes) == 0 {
		return
	}
	if edit.IsRevertCommand(s.NodeEdit().Args()) { // it repeats the diagnosis, so it needs the same cluster and the same replicas
		visited := slices.DeleteFunc(slices.Clone(edit.RevertOf(s.Action).Replicas), func(n string) bool { return at.Logins[n] == "" })
		nodes = slices.Compact(slices.Sorted(slices.Values(slices.Concat(nodes, visited))))
	} else {
		at.Connection = at.Connection.Without("host-root") // each node has its own
	}
	if !at.Away && slices.Equal(nodes, []string{at.Value("node")}) {
		return
	}
	// A mistake should show on a worker first, and only a control-plane node can store the edit in kubeadm's ConfigMap.
	nodes = slices.Concat(s.Place.Workers, slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return slices.Contains(s.Place.Workers, n) }))
	hosts := make([]string, len(nodes))
	for i, n := range nodes {
		hosts[i] = cmp.Or(at.Logins[n], n)
	}
	at.Flags = func(command.Call) []string { return command.Route{Hosts: hosts}.Flags() }
	line, _ := at.Call(s.NodeEdit())
	s.Line.Text = line.Text
	s.Line.Fixes = line.Fixes
	s.Place.SSH = true
}
