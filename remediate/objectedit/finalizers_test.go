package objectedit

import (
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/internal/edit"
)

const allLeases = "/apis/coordination.k8s.io/v1/leases"

func TestOnlyDeletedObjectsLoseTheNamedFinalizer(t *testing.T) {
	const cleanup, other = "example.com/cleanup", "example.com/other"
	s := newServer(t)
	s.put("/api/v1", parse(t, "{resources: [{name: pods, kind: Pod, namespaced: true, verbs: [list, update]}]}"))
	s.put(allLeases, document{})
	longAgo, justNow := "2020-01-01T00:00:00Z", time.Now().UTC().Format(time.RFC3339)
	for name, metadata := range map[string]string{
		"stuck":  "finalizers: [" + cleanup + "], deletionTimestamp: '" + longAgo + "'",
		"shared": "finalizers: [" + cleanup + ", " + other + "], deletionTimestamp: '" + longAgo + "'",
		"recent": "finalizers: [" + cleanup + "], deletionTimestamp: '" + justNow + "'",
		"in-use": "finalizers: [" + cleanup + "]",
	} {
		s.put(shopPods+name, parse(t, "{kind: Pod, metadata: {"+metadata+"}}"))
	}
	s.stored = func(d document) {
		if len(meta(d).GetFinalizers()) == 0 {
			delete(s.objects, shopPods+meta(d).GetName())
		}
	}
	remove := func(name string) error {
		return s.run(s.cluster.PlanFinalizers(t.Context(), &edit.Finalizers{Namespace: "shop", Names: []string{name}}))
	}

	s.want(remove("kubernetes.io/pvc-protection"), "Kubernetes' own")
	s.want(remove(cleanup), "", "2 deleted objects", "cannot be undone", "Pod shared still waits for "+other)
	for name, want := range map[string][]string{"stuck": nil, "shared": {other}, "recent": {cleanup}, "in-use": {cleanup}} {
		if got := meta(s.objects[shopPods+name]).GetFinalizers(); !slices.Equal(got, want) {
			t.Errorf("%s has the finalizers %v, want %v", name, got, want)
		}
	}
	if err := s.undo(); err == nil || s.objects[shopPods+"stuck"] != nil {
		t.Errorf("the undo returned %v, want a refusal that creates nothing", err)
	}
}

func TestAFinalizerStaysWhileItsControllerIsAlive(t *testing.T) {
	now := time.Now().UTC()
	lease := func(renewed time.Time) string {
		return "{items: [{metadata: {namespace: db, name: 80807133.example.com}, spec: {holderIdentity: a, leaseDurationSeconds: 15, renewTime: '" +
			renewed.Format(metav1.RFC3339Micro) + "'}}]}"
	}
	for name, tt := range map[string]struct {
		leases, pod string
		updated     time.Time
		refusal     string
	}{
		"its Lease has expired":       {leases: lease(now.Add(-time.Hour))},
		"it renews its Lease":         {leases: lease(now), refusal: "Lease db/80807133.example.com is being renewed"},
		"it runs without a Lease":     {leases: "{}", pod: "example-operator-1", refusal: "pod shop/example-operator-1 is ready"},
		"it updates the status":       {leases: "{}", updated: now, refusal: "dbctl has added it"},
		"it has stopped updating":     {leases: "{}", updated: now.Add(-time.Hour)},
		"the Leases cannot be listed": {refusal: "cannot tell"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newServer(t)
			s.put("/api/v1", parse(t, "{resources: [{name: pods, kind: Pod, namespaced: true, verbs: [list, update]}]}"))
			s.put(shopPods+"stuck", parse(t, `{kind: Pod, metadata: {finalizers: [example.com/cleanup], deletionTimestamp: '2020-01-01T00:00:00Z', managedFields: [
				{manager: dbctl, fieldsV1: {'f:metadata': {'f:finalizers': {'v:"example.com/cleanup"': {}}}}},
				{manager: dbctl, subresource: status, time: '`+tt.updated.Format(time.RFC3339)+`'}]}}`))
			if tt.leases != "" {
				s.put(allLeases, parse(t, tt.leases))
			}
			if tt.pod != "" {
				s.pod(tt.pod, "True")
			}
			_, err := s.cluster.PlanFinalizers(t.Context(), &edit.Finalizers{Namespace: "shop", Names: []string{"example.com/cleanup"}})
			s.want(err, tt.refusal)
		})
	}
}
