package objectedit

import (
	"net/http"
	"strings"
	"testing"
)

const controlled = "ownerReferences: [{kind: ReplicaSet, controller: true}]"

func TestPreemptionOfAnIrreplaceablePodIsRefused(t *testing.T) {
	const (
		resources = "set spec.template.spec.containers[0].resources."
		oneCPU    = "containers: [{resources: {requests: {cpu: 1}}}]"
		refused   = "can so delete pod shop/victim"
	)
	// The node has 4 CPUs and room for 9 pods. The victim and the old pod request one CPU each.
	for _, tt := range []struct{ name, kind, class, victim, change, want string }{
		{"a request that fits", "Deployment", "high", "", resources + "requests.cpu=2", ""},
		{"a request that does not fit beside the old pod", "Deployment", "high", "", resources + "requests.cpu=3", refused},
		{"the old pod stops first", "DaemonSet", "high", "", resources + "requests.cpu=3", ""},
		{"a request for the whole node", "DaemonSet", "high", "", resources + "requests.cpu=4", refused},
		{"a limit without a request", "DaemonSet", "high", "", resources + "limits.cpu=4", refused},
		{"a request that can never fit", "Deployment", "high", "", resources + "requests.cpu=5", ""},
		{"replicas that fit", "Deployment", "high", "", "set spec.replicas=8", ""},
		{"too many replicas", "Deployment", "high", "", "set spec.replicas=9", refused},
		{"too many replicas of a ReplicaSet", "ReplicaSet", "high", "", "set spec.replicas=9", refused},
		{"equal priority", "Deployment", "", "", "set spec.replicas=9", ""},
		{"a class that never preempts", "Deployment", "polite", "", "set spec.replicas=9", ""},
		{"a victim that is recreated", "Deployment", "high", controlled, "set spec.replicas=9", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newServer(t)
			s.runner.DryRun = true
			s.put("/apis/scheduling.k8s.io/v1/priorityclasses/high", parse(t, "{value: 100}"))
			s.put("/apis/scheduling.k8s.io/v1/priorityclasses/polite", parse(t, "{value: 100, preemptionPolicy: Never}"))
			s.put("/api/v1/nodes/a", parse(t, "{status: {allocatable: {cpu: 4, pods: 9}}}"))
			s.put(shopPods+"old", parse(t, "{metadata: {labels: {app: web}, "+controlled+"}, spec: {nodeName: a, "+oneCPU+"}}"))
			s.put(shopPods+"victim", parse(t, "{metadata: {"+tt.victim+"}, spec: {nodeName: a, "+oneCPU+"}}"))
			s.change(web, "kind", tt.kind)
			s.change(web, "spec.selector.matchLabels.app", "web")
			s.change(web, "spec.template", parse(t, "{spec: {priorityClassName: '"+tt.class+"', containers: [{name: web}]}}"))
			s.want(s.fix("deploy/web", tt.change), tt.want)
			if tt.want == refused {
				s.deny = func(r *http.Request) int { return map[string]int{"/api/v1/pods": http.StatusForbidden}[r.URL.Path] }
				s.wantAccess(s.fix("deploy/web", tt.change), "list on Nodes, and on the pods of all namespaces")
			}
		})
	}
}

func TestEditsThatEndABarePodAreRefused(t *testing.T) {
	s := newServer(t)
	s.runner.DryRun = true
	s.put(shopPods+"old", parse(t, "{kind: Pod, spec: {nodeName: a}}"))
	s.put("/apis/apps/v1/namespaces/shop/replicasets/set", parse(t, "{spec: {selector: {matchLabels: {app: web}}}}"))
	s.want(s.fix("pod/old", "set metadata.labels.app=web"), "makes ReplicaSet set adopt it")
	s.want(s.fix("pod/old", "set metadata.labels.app=other"), "")
	s.want(s.fix("pod/old", "set spec.activeDeadlineSeconds=1"), "end the pod")
	s.put(web, parse(t, "{kind: ReplicationController, spec: {selector: {app: web}}}"))
	s.want(s.fix("deploy/web", "set spec.selector.app=other"), "adopt pod old")
}

func TestARollbackSaysWhatWasLost(t *testing.T) {
	s := newServer(t)
	s.change(web, "spec.template.spec", parse(t, "{volumes: [{emptyDir: {}}]}"))
	for _, name := range []string{"cache", "kept"} {
		s.put(shopPods+name, parse(t, "{metadata: {"+controlled+"}, spec: {volumes: [{emptyDir: {}}]}, status: {phase: Running}}"))
	}
	s.stored = func(document) {
		delete(s.objects, shopPods+"old")
		delete(s.objects, shopPods+"cache")
		s.pod("new", "False")
	}
	err := s.fix("deploy/web", "set spec.template.image=new")
	s.want(err, "of these deleted pods is gone: shop/cache\n", "each pod that stops loses the data")
	s.want(err, "no controller recreates them: shop/old")
}

func TestAnEditThatLosesAPodIsNotVerified(t *testing.T) {
	s := newServer(t)
	s.stored = func(document) {
		delete(s.objects, shopPods+"old")
		s.pod("new", "True")
	}
	s.want(s.fix("deploy/web", "set spec.template.image=new"), "", "but not verified", "something was lost meanwhile\nLOST: ")
}

func TestThePreviewWarnsOfLostLocalData(t *testing.T) {
	const partitioned = "updateStrategy: {rollingUpdate: {partition: 2}}"
	for _, tt := range []struct {
		kind, spec, status, change string
		want                       bool
	}{
		{"StatefulSet", partitioned, "replicas: 2", "updateStrategy.rollingUpdate.partition=0", true},
		{"StatefulSet", partitioned, "replicas: 2, updatedReplicas: 2", "updateStrategy.rollingUpdate.partition=0", false},
		{"DaemonSet", "updateStrategy: {type: OnDelete}", "currentNumberScheduled: 2", "updateStrategy.type=RollingUpdate", true},
		{"ReplicaSet", "replicas: 2", "replicas: 2", "replicas=1", true},
		{"ReplicaSet", "replicas: 2", "replicas: 2", "template.spec.hostname=a", false},
		{"Job", "parallelism: 1", "active: 1", "suspend=true", true},
		{"Job", "parallelism: 1", "", "suspend=true", false},
	} {
		s := newServer(t)
		s.runner.DryRun = true
		s.put(web, parse(t, "{apiVersion: apps/v1, kind: "+tt.kind+", status: {"+tt.status+"}, spec: {"+tt.spec+", selector: {}, template: {spec: {volumes: [{emptyDir: {}}]}}}}"))
		if tt.kind == "Job" {
			s.change(web, "apiVersion", "batch/v1")
		}
		s.want(s.fix("deploy/web", "set spec."+tt.change), "")
		if got := strings.Contains(s.out.String(), "each pod that stops loses the data"); got != tt.want {
			t.Errorf("%+v: got %t", tt, got)
		}
	}
}
