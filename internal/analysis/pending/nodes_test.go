package pending

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/model/fit"
)

func cordonedNode(name string, ago time.Duration, taints ...corev1.Taint) *corev1.Node {
	node := &corev1.Node{Spec: corev1.NodeSpec{Unschedulable: true, Taints: taints}}
	node.Name = name
	node.ManagedFields = []metav1.ManagedFieldsEntry{{
		Time:     &metav1.Time{Time: time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC).Add(-ago)},
		FieldsV1: metav1.NewFieldsV1(`{"f:spec":{"f:unschedulable":{}}}`),
	}}
	return node
}

func TestNodesThatWereClosedTogetherAreReopenedTogether(t *testing.T) {
	maintenance := corev1.Taint{Key: "example.com/maintenance", Effect: corev1.TaintEffectNoSchedule}
	evicting := corev1.Taint{Key: maintenance.Key, Effect: corev1.TaintEffectNoExecute}
	otherValue := corev1.Taint{Key: maintenance.Key, Value: "disk", Effect: maintenance.Effect}
	unreachable := corev1.Taint{Key: corev1.TaintNodeUnreachable, Effect: corev1.TaintEffectNoSchedule}
	cordoned := func(name string) *corev1.Node { return cordonedNode(name, 0) }
	tainted := func(name string) *corev1.Node { return taintedNode(name, 0, maintenance) }
	const uncordon, untaint = " --remove spec.unschedulable", " --remove 'spec.taints[key=example.com/maintenance]'"
	for _, tt := range []struct {
		name      string
		closed    func(string) *corev1.Node
		third     *corev1.Node
		fromFiles bool
		want      string
	}{
		{name: "all are cordoned", closed: cordoned, third: cordonedNode("c", time.Minute), want: "ktriage fix nodes a b c" + uncordon},
		{name: "files", closed: cordoned, third: cordonedNode("c", time.Minute), fromFiles: true, want: "kubectl uncordon a b c"},
		{name: "one was cordoned long before", closed: cordoned, third: cordonedNode("c", 48*time.Hour), want: "ktriage fix nodes a b" + uncordon},
		{name: "one is down", closed: cordoned, third: cordonedNode("c", 0, unreachable), want: "ktriage fix nodes a b" + uncordon},
		{name: "the time of one is unknown", closed: cordoned, third: untimedNode("c"), want: "ktriage fix nodes a b" + uncordon},
		{name: "the model tries the old cordon first", closed: cordoned, third: cordonedNode("0", 48*time.Hour), want: "ktriage fix nodes a b" + uncordon},
		{name: "one has another value", closed: tainted, third: taintedNode("c", 0, otherValue), want: "ktriage fix nodes a b" + untaint},
		{name: "one is open and full", closed: cordoned, third: fullNode("c"), want: "ktriage fix nodes a b" + uncordon},
		{name: "all are tainted", closed: tainted, third: tainted("c"), want: "ktriage fix nodes a b c" + untaint},
		{
			name: "one has two taints of that key", closed: tainted, third: taintedNode("c", 0, maintenance, evicting),
			want: "kubectl taint node a b c example.com/maintenance:NoSchedule-",
		},
	} {
		in := inputWith(new(corev1.Pod), tt.third, tt.closed("a"), tt.closed("b"))
		in.IsCluster = !tt.fromFiles
		if got := Groups(in)[0].Changes[0].Commands; len(got) == 0 || got[0] != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func taintedNode(name string, ago time.Duration, taints ...corev1.Taint) *corev1.Node {
	node := cordonedNode(name, ago, taints...)
	node.Spec.Unschedulable = false
	node.ManagedFields[0].FieldsV1 = metav1.NewFieldsV1(`{"f:spec":{"f:taints":{}}}`)
	return node
}

func fullNode(name string) *corev1.Node {
	return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}, Status: corev1.NodeStatus{Allocatable: amounts("cpu=4,pods=0")}}
}

func TestALabelValueStaysAString(t *testing.T) {
	for value, want := range map[string]string{"nvme": "nvme", "true": `"true"`, "100": `"100"`, "": `""`} {
		if got := labelValue(value); got != want {
			t.Errorf("got %s for %q, want %s", got, value, want)
		}
	}
}

func untimedNode(name string) *corev1.Node {
	node := cordonedNode(name, 0)
	node.ManagedFields = nil
	return node
}

func TestNodesWithoutTimesAreReopenedOnACondition(t *testing.T) {
	change := clusterWith(new(corev1.Pod), untimedNode("a"), untimedNode("b")).Changes[0]
	if !strings.Contains(change.Unless, "for another reason") {
		t.Errorf("got the condition %q", change.Unless)
	}
}

func TestAReservingTaintIsRemovedFromNoOtherNode(t *testing.T) {
	taint := corev1.Taint{Key: "dedicated", Effect: corev1.TaintEffectNoSchedule}
	for _, change := range clusterWith(new(corev1.Pod), taintedNode("a", 0, taint), taintedNode("b", 0, taint)).Changes {
		if len(change.Edits) > 1 {
			t.Errorf("got %q", change.Summary)
		}
	}
}

func TestLeavingAndOldNodesStayCordoned(t *testing.T) {
	g := newGrouper(Input{World: &placement.World{SeenNodes: []*corev1.Node{
		cordonedNode("a", 0),
		cordonedNode("old", 48*time.Hour),
		cordonedNode("leaving", 0, corev1.Taint{Key: "ToBeDeletedByClusterAutoscaler"}),
	}}})
	change, _ := g.reopen(Group{said: []pods.Reason{{Kind: pods.Cordoned, Nodes: 3}}})
	if got := change.settled().Commands; !slices.Equal(got, []string{"kubectl uncordon a"}) {
		t.Errorf("got %q", got)
	}
}

// clusterWith returns what is said of a pod that has just begun to wait, beside some nodes.
func clusterWith(pod *corev1.Pod, nodes ...*corev1.Node) Group {
	return Groups(inputWith(pod, nodes...))[0]
}

func inputWith(pod *corev1.Pod, nodes ...*corev1.Node) Input {
	now := time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC)
	for _, node := range nodes {
		if node.Status.Allocatable == nil {
			node.Status.Allocatable = amounts("cpu=4,pods=110")
		}
	}
	pod.Name, pod.Namespace = "web-1", "shop"
	waiter := pods.Waiter{Namespace: "shop", Name: "web-1", Cause: pods.Unschedulable, Since: now, Owner: pods.Owner{Kind: "Deployment", Name: "web"}}
	world := &placement.World{Cluster: fit.Cluster{Nodes: nodes, Pods: []*corev1.Pod{pod}}, SeenNodes: nodes}
	return Input{IsCluster: true, World: world, Waiters: pods.Waiters{At: now, Pods: []pods.Waiter{waiter}}}
}

func TestNoPlanReopensANodeThatWasClosedLongAgo(t *testing.T) {
	for ago, want := range map[time.Duration]bool{time.Hour: true, 30 * 24 * time.Hour: false} {
		tainted := taintedNode("a", ago, corev1.Taint{Key: "example.com/retired", Effect: corev1.TaintEffectNoSchedule})
		for _, node := range []*corev1.Node{cordonedNode("a", ago), tainted} {
			changes := clusterWith(new(corev1.Pod), node).Changes
			isPlanned := func(c Change) bool {
				return strings.Contains(strings.Join(c.Commands, " "), "ktriage fix object node/a")
			}
			if isPlanned(changes[0]) != want || slices.ContainsFunc(changes, isPlanned) != want {
				t.Errorf("closed %s ago: got %+v", ago, changes)
			}
		}
	}
}

func TestANodeIsNotReopenedDuringItsReboot(t *testing.T) {
	rebooting := func() *corev1.Node {
		node := cordonedNode("a", 0)
		node.ManagedFields[0].Manager = "kured"
		return node
	}
	alone := clusterWith(new(corev1.Pod), rebooting())
	if len(alone.Changes) != 1 || !strings.HasPrefix(alone.Changes[0].Summary, "wait for kured") {
		t.Errorf("got %+v, want only to wait", alone.Changes)
	}
	changes := clusterWith(new(corev1.Pod), rebooting(), cordonedNode("b", 0)).Changes
	want := []string{"ktriage fix object node/b --remove spec.unschedulable"}
	reopensHeld := func(c Change) bool { return strings.Contains(c.Summary, "node a") }
	if !slices.Equal(changes[0].Commands, want) || slices.ContainsFunc(changes, reopensHeld) {
		t.Errorf("beside a node that a person has cordoned: got %+v, want %q", changes, want)
	}
}

func TestClosedToAll(t *testing.T) {
	tainted := func(key string) *corev1.Node {
		return &corev1.Node{Spec: corev1.NodeSpec{Taints: []corev1.Taint{{Key: key, Effect: corev1.TaintEffectNoSchedule}}}}
	}
	controlPlane := tainted("node-role.kubernetes.io/control-plane")
	tolerant := &corev1.Pod{Spec: corev1.PodSpec{NodeName: "a", Tolerations: []corev1.Toleration{{Key: "team"}}}}
	for name, c := range map[string]struct {
		nodes []*corev1.Node
		want  bool
	}{
		"all workers are cordoned":   {[]*corev1.Node{controlPlane, cordonedNode("a", 0)}, true},
		"one is open":                {[]*corev1.Node{cordonedNode("a", 0), {}}, false},
		"a taint that none tolerate": {[]*corev1.Node{controlPlane, tainted("maintenance")}, true},
		"a taint that reserves":      {[]*corev1.Node{tainted("team")}, false},
		"there are no workers":       {[]*corev1.Node{controlPlane}, false},
	} {
		world := placement.World{SeenNodes: c.nodes, Cluster: fit.Cluster{Pods: []*corev1.Pod{tolerant}}}
		if got := IsClosedToAll(world); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestUnreadNodesAreUncordonedThroughTheGuard(t *testing.T) {
	waiter := pods.Waiter{Namespace: "shop", Name: "web-1", Cause: pods.Unschedulable}
	waiter.Said = pods.ParseMessage("0/600 nodes are available: 600 node(s) were unschedulable.")
	for isCluster, want := range map[bool]string{true: "ktriage fix object node/NODE --remove spec.unschedulable", false: "kubectl uncordon NODE"} {
		got := Groups(Input{IsCluster: isCluster, Waiters: pods.Waiters{Pods: []pods.Waiter{waiter}}})[0].Changes[0].Commands
		if len(got) != 2 || got[1] != want {
			t.Errorf("got %q, want a listing and %q", got, want)
		}
	}
}

func TestANodeThatIsDownForItsRebootIsNotUncordoned(t *testing.T) {
	node := cordonedNode("a", time.Minute, corev1.Taint{Key: corev1.TaintNodeUnreachable, Effect: corev1.TaintEffectNoSchedule})
	node.ManagedFields[0].Manager = "kured"
	changes := clusterWith(new(corev1.Pod), node).Changes
	if len(changes) != 1 || !strings.HasPrefix(changes[0].Summary, "wait for kured") || !slices.Equal(changes[0].Commands, []string{"kubectl describe node a"}) {
		t.Errorf("got %+v", changes)
	}
}

func TestAnUncordonAsksAboutMaintenanceUnlessEveryNodeIsAbandoned(t *testing.T) {
	editor := nodeEditor{isCluster: true, abandoned: map[string]bool{"a": true}}
	if c := editor.uncordon("uncordon it", "a"); c.Unless != "" {
		t.Errorf("an abandoned node: got the condition %q", c.Unless)
	}
	if c := editor.uncordon("uncordon them", "a", "b"); c.Unless != underMaintenance {
		t.Errorf("with another node: got the condition %q", c.Unless)
	}
}
