package objectedit

import (
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/edit"
)

func TestOnlyDeletedObjectsLoseTheNamedFinalizer(t *testing.T) {
	const cleanup, other = "example.com/cleanup", "example.com/other"
	s := newServer(t)
	s.put("/api/v1", parse(t, "{resources: [{name: pods, kind: Pod, namespaced: true, verbs: [list, update]}]}"))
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
