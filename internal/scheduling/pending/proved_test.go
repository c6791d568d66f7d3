package pending

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/fit"
)

func TestMovingAPodComesBeforeStarvingADaemonSet(t *testing.T) {
	controller := []metav1.OwnerReference{{Kind: "ReplicaSet", Name: "web", Controller: new(true)}}
	job := []metav1.OwnerReference{{Kind: "Job", Name: "import", Controller: new(true)}}
	onNode := corev1.PodSpec{NodeName: "a"}
	g := &grouper{model: fit.New(fit.Cluster{
		Nodes: []*corev1.Node{{ObjectMeta: metav1.ObjectMeta{Name: "a"}}},
		Pods: []*corev1.Pod{
			{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web-1", OwnerReferences: controller}, Spec: onNode},
			{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "bare"}, Spec: onNode},
			{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "import-1", OwnerReferences: job}, Spec: onNode},
		},
	})}
	group := Group{near: []fit.Group{{Nodes: []string{"a"}}}}
	agent := subject{pod: &corev1.Pod{}, ns: "monitoring", owner: pods.Owner{Kind: "DaemonSet", Name: "agent"}}
	cut := g.meritOf(Group{}, agent, fit.Edit{Kind: fit.LowerRequest, Resource: "cpu", From: 200, To: 20})
	for _, tt := range []struct {
		name, pod string
		breaks    []fit.Ref
		isFirst   bool
	}{
		{"a replica", "web-1", nil, true},
		{"a replica under a budget", "web-1", []fit.Ref{{Name: "web"}}, false},
		{"a pod that nothing creates again", "bare", nil, false},
		{"a Job's pod", "import-1", nil, false},
	} {
		move := g.meritOf(group, agent, fit.Edit{Kind: fit.EvictPods, Pods: []fit.Ref{{Namespace: "shop", Name: tt.pod}}, Breaks: tt.breaks})
		if got := move < cut; got != tt.isFirst {
			t.Errorf("%s: got first %t, want %t", tt.name, got, tt.isFirst)
		}
	}
}

func TestDeletingAPodSaysWhatIsLost(t *testing.T) {
	replica := &corev1.Pod{}
	replica.OwnerReferences = []metav1.OwnerReference{{Kind: "ReplicaSet", Name: "web", Controller: new(true)}}
	for want, pod := range map[string]*corev1.Pod{
		"any emptyDir data of each deleted pod, whose replacement stays Pending if no other node fits it": replica,
		"each deleted pod with its work and its emptyDir data, as it may not be created again":            {},
	} {
		if got := lostByDeleting([]*corev1.Pod{pod}, fit.Edit{Pods: make([]fit.Ref, 1)}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
