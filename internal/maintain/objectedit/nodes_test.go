package objectedit

import (
	"testing"

	"github.com/ktriage/ktriage/internal/edit"
)

func TestOneEditUncordonsSeveralNodes(t *testing.T) {
	const nodes = "/api/v1/nodes/"
	s := newServer(t)
	s.put(nodes+"a", parse(t, "{kind: Node, spec: {unschedulable: true, providerID: a}}"))
	s.put(nodes+"b", parse(t, "{kind: Node, spec: {providerID: b}}"))
	s.put(nodes+"c", parse(t, "{kind: Node, spec: {unschedulable: true, providerID: c}}"))
	uncordon := func(names ...string) error {
		changes := []edit.Change{{Op: edit.Remove, Name: "spec.unschedulable"}}
		return s.run(s.cluster.PlanNodes(t.Context(), &edit.Nodes{Names: names, Changes: changes}))
	}

	s.want(uncordon("a", "gone"), "Node gone does not exist")
	s.wantField(nodes+"a", "spec.unschedulable", true)

	s.want(uncordon("a", "b", "c", "a"), "", "of Node a and c ")
	s.wantField(nodes+"a", "spec.unschedulable", nil)
	s.wantField(nodes+"c", "spec.unschedulable", nil)
	s.want(uncordon("a", "b", "c"), "would change nothing")

	s.want(s.undo(), "")
	s.wantField(nodes+"a", "spec.unschedulable", true)
	s.wantField(nodes+"b", "spec.unschedulable", nil)
	s.wantField(nodes+"c", "spec.unschedulable", true)
}
