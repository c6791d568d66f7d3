package objectedit

import (
	"fmt"
	"net/http"
	"path"
	"slices"
	"testing"
)

func TestOnlyRejectedWorkloadsWhoseSpecStaysAreRetried(t *testing.T) {
	const (
		sets, jobs = "/apis/apps/v1/namespaces/shop/replicasets/", "/apis/batch/v1/namespaces/shop/jobs/"
		rejected   = "conditions: [{type: ReplicaFailure, status: 'True'}]"
	)
	s := newServer(t)
	s.put(sets+"rejected", parse(t, "{spec: {replicas: 2}, status: {replicas: 1, "+rejected+"}}"))
	s.put(sets+"mutated", parse(t, "{spec: {replicas: 2}, status: {replicas: 1, "+rejected+"}}"))
	s.put(sets+"starting", parse(t, "{metadata: {uid: s}, spec: {replicas: 2}, status: {replicas: 1}}"))
	s.put(sets+"whole", parse(t, "{metadata: {uid: w}, spec: {replicas: 1}, status: {replicas: 1, "+rejected+"}}"))
	s.put(sets+"stale", parse(t, "{metadata: {uid: gone}, spec: {replicas: 1}, status: {replicas: 1}}"))
	s.put("/apis/apps/v1/namespaces/shop/daemonsets/changed", parse(t, "{metadata: {uid: d, generation: 2}, status: {observedGeneration: 1, currentNumberScheduled: 1}}"))
	for _, owner := range []string{"s", "w", "d"} {
		s.put("/api/v1/namespaces/shop/pods/"+owner, parse(t, "{metadata: {ownerReferences: [{uid: "+owner+", controller: true}]}}"))
	}
	s.put(jobs+"with-event", parse(t, "{metadata: {uid: a}}"))
	s.put(jobs+"with-foreign-event", parse(t, "{metadata: {uid: b}}"))
	s.put("/api/v1/events", parse(t, `{items: [{metadata: {namespace: shop}, involvedObject: {namespace: shop, uid: a}},
		{metadata: {namespace: tenant}, involvedObject: {namespace: shop, uid: b}}]}`))
	const deleted = "metadata: {deletionTimestamp: '2027-01-01T00:00:00Z'}"
	s.put("/api/v1/namespaces/stuck", parse(t, "{"+deleted+", status: {conditions: [{type: NamespaceDeletionDiscoveryFailure, status: 'True'}]}}"))
	s.put("/api/v1/namespaces/going", parse(t, "{"+deleted+", status: {conditions: [{type: NamespaceContentRemaining, status: 'True'}]}}"))
	var patched []string
	s.deny = func(r *http.Request) int {
		name := path.Base(r.URL.Path)
		if r.Method == http.MethodPatch && name == "mutated" {
			s.objects[r.URL.Path]["spec"] = document{"template": "with a sidecar"}
		}
		if r.Method == http.MethodPatch && !r.URL.Query().Has("dryRun") {
			patched = append(patched, name)
		}
		return 0
	}
	retry, err := s.cluster.PlanRetry(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	s.want(s.runner.Perform(t.Context(), retry), "", "ReplicaSet shop/rejected", "admission would change its spec")
	if want := []string{"rejected", "rejected", "stale", "stale", "with-event", "with-event", "stuck", "stuck"}; !slices.Equal(patched, want) {
		t.Errorf("got the patches %q, want %q", patched, want)
	}
}

func TestTheSchedulerHearsOfAClaimAgainAfterItHasItsClass(t *testing.T) {
	const claims, pods = "/api/v1/namespaces/shop/persistentvolumeclaims/", "/api/v1/namespaces/shop/pods/"
	s := newServer(t)
	s.put("/apis/storage.k8s.io/v1/storageclasses/fast", parse(t, "{metadata: {annotations: {storageclass.kubernetes.io/is-default-class: 'true'}}}"))
	for name, claim := range map[string]string{
		"awaited":      "{spec: {}, status: {phase: Pending}}",
		"bound":        "{spec: {volumeName: v}, status: {phase: Bound}}",
		"provisioning": "{metadata: {annotations: {volume.kubernetes.io/selected-node: w1}}, status: {phase: Pending}}",
	} {
		s.put(claims+name, parse(t, claim))
		s.put(pods+name, parse(t, "{spec: {volumes: [{name: data, persistentVolumeClaim: {claimName: "+name+"}}]}}"))
	}
	s.put(claims+"unused", parse(t, "{status: {phase: Pending}}"))
	var writes []string
	reads := 0
	s.deny = func(r *http.Request) int {
		switch claim := s.objects[r.URL.Path]; {
		case r.Method == http.MethodPatch && !r.URL.Query().Has("dryRun"):
			writes = append(writes, fmt.Sprint(path.Base(r.URL.Path), " ", claim["spec"]))
		case r.Method == http.MethodGet && len(writes) == 1 && claim != nil:
			if reads++; reads == 2 { // the controller takes a moment
				claim["spec"] = document{"storageClassName": "fast"}
			}
		}
		return 0
	}
	retry, err := s.cluster.PlanRetry(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	s.want(s.runner.Perform(t.Context(), retry), "", "PersistentVolumeClaim shop/awaited")
	if want := []string{"awaited map[]", "awaited map[storageClassName:fast]"}; !slices.Equal(writes, want) {
		t.Errorf("got the writes %q, want %q", writes, want)
	}
}
