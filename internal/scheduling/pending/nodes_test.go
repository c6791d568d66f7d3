package pending

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/internal/fit"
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
	unreachable := corev1.Taint{Key: corev1.TaintNodeUnreachable, Effect: corev1.TaintEffectNoSchedule}
	uncordon := fit.Edit{Kind: fit.Uncordon, Object: fit.Ref{Name: "a"}}
	untaint := fit.Edit{
		Kind:   fit.RemoveTaint,
		Object: fit.Ref{Name: "a"},
		Taint:  &fit.Taint{Key: maintenance.Key, Effect: string(maintenance.Effect)},
	}
	for _, tt := range []struct {
		name      string
		edit      fit.Edit
		third     *corev1.Node
		fromFiles bool
		want      []string
	}{
		{
			name: "all are cordoned", edit: uncordon, third: cordonedNode("c", time.Minute),
			want: []string{"ktriage fix nodes a b c --remove spec.unschedulable"},
		},
		{
			name: "files", edit: uncordon, third: cordonedNode("c", time.Minute), fromFiles: true,
			want: []string{"kubectl uncordon a b c"},
		},
		{
			name: "one was cordoned long before", edit: uncordon, third: cordonedNode("c", 48*time.Hour),
			want: []string{"ktriage fix nodes a b --remove spec.unschedulable"},
		},
		{
			name: "one is down", edit: uncordon, third: cordonedNode("c", 0, unreachable),
			want: []string{"ktriage fix nodes a b --remove spec.unschedulable"},
		},
		{name: "one is open", edit: uncordon, third: &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "c"}}},
		{
			name: "all are tainted", edit: untaint, third: cordonedNode("c", 0, maintenance),
			want: []string{"ktriage fix nodes a b c --remove 'spec.taints[key=example.com/maintenance]'"},
		},
		{
			name: "one has two taints of that key", edit: untaint, third: cordonedNode("c", 0, maintenance, evicting),
			want: []string{"kubectl taint node a b c example.com/maintenance:NoSchedule-"},
		},
	} {
		nodes := []*corev1.Node{cordonedNode("a", 0, maintenance), cordonedNode("b", 0, maintenance), tt.third}
		group := Group{
			near:       []fit.Group{{Nodes: []string{"a", "b", "c"}}},
			nodeEditor: nodeEditor{nodes: nodes, isCluster: !tt.fromFiles},
		}
		var got []string
		if change, ok := group.reopening(fit.Change{Edits: []fit.Edit{tt.edit}}); ok {
			got = change.settled().Commands
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestALabelValueStaysAString(t *testing.T) {
	for value, want := range map[string]string{"nvme": "nvme", "true": `"true"`, "100": `"100"`, "": `""`} {
		if got := labelValue(value); got != want {
			t.Errorf("got %s for %q, want %s", got, value, want)
		}
	}
}
