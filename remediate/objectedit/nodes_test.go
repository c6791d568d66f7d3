package objectedit

import (
	"testing"
	"time"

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

func TestANodeStaysClosedWhileItsCloserRuns(t *testing.T) {
	const blocking = "{items: [{metadata: {namespace: shop, name: web}, spec: {selector: {}}}]}"
	for name, tt := range map[string]struct {
		manager, pod, budgets string
		age                   time.Duration
		refusal               string
	}{
		"a person has cordoned it":        {manager: "kubectl", pod: "name: kured-x7k2p"},
		"kured runs":                      {manager: "kured", pod: "name: kured-x7k2p", budgets: blocking, age: time.Hour, refusal: "kured has cordoned or tainted it for its reboot"},
		"kured may have ordered a reboot": {manager: "kured", pod: "name: web", budgets: "{}", refusal: "kured has cordoned or tainted it"},
		"kured went during its drain":     {manager: "kured", pod: "name: web", budgets: blocking},
		"the budgets cannot be listed":    {manager: "kured", pod: "name: web", refusal: "cannot tell"},
		"the Job of an upgrade runs":      {manager: "kubectl", pod: "name: apply, labels: {upgrade.cattle.io/node: a}", refusal: "system-upgrade-controller has cordoned or tainted it"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newServer(t)
			s.put("/api/v1/nodes/a", parse(t, "{kind: Node, spec: {unschedulable: true, providerID: a}, metadata: {managedFields: [{manager: "+tt.manager+
				", time: '"+time.Now().Add(-tt.age).UTC().Format(time.RFC3339)+"', fieldsV1: {'f:spec': {'f:unschedulable': {}}}}]}}"))
			s.objects[shopPods+"p"] = parse(t, "{metadata: {namespace: shop, "+tt.pod+"}, spec: {nodeName: a}}")
			if tt.budgets != "" {
				s.put("/apis/policy/v1/poddisruptionbudgets", parse(t, tt.budgets))
			}
			_, err := s.cluster.PlanNodes(t.Context(), &edit.Nodes{Names: []string{"a"}, Changes: []edit.Change{{Op: edit.Remove, Name: "spec.unschedulable"}}})
			s.want(err, tt.refusal)
		})
	}
}
