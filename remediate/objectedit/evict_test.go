package objectedit

import (
	"net/http"
	"path"
	"slices"
	"testing"

	"github.com/ktriage/ktriage/internal/edit"
)

const webOwner = "ownerReferences: [{kind: ReplicaSet, name: web, uid: rs, controller: true}]"

// newFullServer has the pod web-1 with a spec, and two nodes. It returns the pods that get evicted.
func newFullServer(t *testing.T, spec, otherNode string) (s *server, evicted *[]string) {
	s = newServer(t)
	evicted = new([]string)
	s.put("/api/v1/namespaces", parse(t, "{items: []}"))
	s.put("/api/v1/nodes/a", parse(t, "{status: {allocatable: {pods: '9'}}}"))
	s.put("/api/v1/nodes/b", parse(t, "{spec: {"+otherNode+"}, status: {allocatable: {pods: '9'}}}"))
	s.put("/apis/apps/v1/namespaces/shop/replicasets/web", parse(t, "{metadata: {uid: rs}}"))
	s.put(shopPods+"web-1", parse(t, "{metadata: {"+webOwner+"}, spec: {"+spec+"}}"))
	s.stored = func(d document) {
		if d["kind"] == "Eviction" {
			*evicted = append(*evicted, meta(d).GetName())
			s.put(shopPods+"web-2", parse(t, "{metadata: {"+webOwner+"}, status: {conditions: [{type: Ready, status: 'True'}]}}"))
		}
	}
	return s, evicted
}

func (s *server) evict(isOfUnscheduled bool, pod string) error {
	eviction, err := s.cluster.PlanEviction(s.t.Context(), &edit.Eviction{Namespace: "shop", Pods: []string{pod}, IsOfUnscheduled: isOfUnscheduled})
	if err != nil {
		return err
	}
	return s.runner.Perform(s.t.Context(), eviction)
}

func TestAnEvictionLosesNothing(t *testing.T) {
	for _, c := range []struct {
		name, pod, spec, otherNode string
		isOfUnscheduled            bool
		denied                     string
		refusal                    string
	}{
		{name: "a replica", pod: "web-1", spec: "nodeName: a"},
		{name: "a pod that has never run", pod: "web-1", spec: "volumes: [{name: d, emptyDir: {}}]", isOfUnscheduled: true},
		{name: "it was scheduled meanwhile", pod: "web-1", spec: "nodeName: a", isOfUnscheduled: true, refusal: "would change nothing"},
		{name: "an emptyDir", pod: "web-1", spec: "nodeName: a, volumes: [{name: d, emptyDir: {}}]", refusal: "lose the data in its volume d"},
		{name: "no controller", pod: "old", refusal: "create it again"},
		{name: "no other node", pod: "web-1", spec: "nodeName: a", otherNode: "unschedulable: true", refusal: "fits on no other node"},
		{name: "its budget", pod: "web-1", spec: "nodeName: a", denied: "eviction", refusal: "is not evicted"},
		{name: "admission of a pod that has never run", pod: "web-1", isOfUnscheduled: true, denied: "pods", refusal: "dry run of its replacement"},
		{name: "admission", pod: "web-1", spec: "nodeName: a", denied: "pods", refusal: "dry run of its replacement"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, evicted := newFullServer(t, c.spec, c.otherNode)
			s.deny = func(r *http.Request) int {
				if r.Method == http.MethodPost && path.Base(r.URL.Path) == c.denied {
					return http.StatusForbidden
				}
				return 0
			}
			s.want(s.evict(c.isOfUnscheduled, c.pod), c.refusal)
			if got := slices.Equal(*evicted, []string{c.pod}); got != (c.refusal == "") {
				t.Errorf("got the evictions %q", *evicted)
			}
		})
	}
}
