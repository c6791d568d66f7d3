package objectedit

import (
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// forbid denies the requests whose paths end in one of the names.
func (s *server) forbid(names ...string) { s.answer(http.StatusForbidden, names...) }

func (s *server) answer(code int, names ...string) {
	s.deny = func(r *http.Request) int {
		if slices.Contains(names, path.Base(r.URL.Path)) {
			return code
		}
		return 0
	}
}

// wantAccess requires a refusal that names some permissions.
func (s *server) wantAccess(err error, permissions string) {
	s.t.Helper()
	if hint := usererr.HintOf(err); !strings.Contains(hint, "ktriage needs "+permissions) {
		s.t.Errorf("got the error %v and the hint %q, want a refusal that asks for %s", err, hint, permissions)
	}
}

func TestAnUnseenAdoptionIsRefused(t *testing.T) {
	s := newServer(t)
	s.put(shopPods+"old", parse(t, "{kind: Pod}"))
	s.forbid("replicasets")
	s.wantAccess(s.fix("pod/old", "set metadata.labels.app=web"), "list on ReplicaSets in namespace shop")
	s.wantField(shopPods+"old", "metadata.labels", nil)
}

func TestThePriorityComesFromAPodIfNothingElseIsAllowed(t *testing.T) {
	for pod, want := range map[string]string{
		"{priority: 0}":   "",
		"{priority: 100}": "list on Nodes",
		"{priority: 0, priorityClassName: earlier}": "list on PriorityClasses",
	} {
		s := newServer(t)
		s.runner.DryRun = true
		s.put(shopPods+"old", parse(t, "{spec: "+pod+"}"))
		s.deny = func(r *http.Request) int {
			if r.Method == http.MethodPost || !strings.Contains(r.URL.Path, "/shop/") && slices.Contains([]string{"priorityclasses", "nodes"}, path.Base(r.URL.Path)) {
				return http.StatusForbidden
			}
			return 0
		}
		if err := s.fix("deploy/web", "set spec.replicas=2"); want == "" {
			s.want(err, "")
		} else {
			s.wantAccess(err, want)
		}
	}
}

func TestADeletionNeedsToSeeTheDependents(t *testing.T) {
	const gate = "/apis/admissionregistration.k8s.io/v1/gates/gate"
	for _, tt := range []struct {
		object, failing string
		code            int
		want            string
	}{
		{"cm/settings", "pods", http.StatusForbidden, "you may not list pods"},
		{"gate/gate", "databases", http.StatusForbidden, "you may not list databases.example.com"},
		{"gate/gate", "pods", http.StatusGatewayTimeout, "listing pods fails"},
		{"cm/settings", "databases", http.StatusInternalServerError, "listing databases.example.com fails"},
		{"gate/gate", "databases", http.StatusInternalServerError, ""},
		{"gate/gate", "volumegroupsnapshots", http.StatusInternalServerError, ""},
	} {
		s := newServer(t)
		s.put("/apis", parse(t, "{groups: [{name: example.com, versions: [{version: v1}]}, {name: admissionregistration.k8s.io, versions: [{version: v1}]}, "+
			"{name: groupsnapshot.storage.k8s.io, versions: [{version: v1}]}]}"))
		s.put("/apis/groupsnapshot.storage.k8s.io/v1", parse(t, "{resources: [{name: volumegroupsnapshots, verbs: [list, delete]}]}"))
		s.put("/apis/groupsnapshot.storage.k8s.io/v1/volumegroupsnapshots", parse(t, "{items: []}"))
		s.put("/apis/example.com/v1", parse(t, "{resources: [{name: databases, namespaced: true, verbs: [list, delete]}]}"))
		s.put("/apis/admissionregistration.k8s.io/v1", parse(t, "{resources: [{name: gates, kind: Gate}]}"))
		s.put("/apis/example.com/v1/databases", parse(t, "{items: []}"))
		s.put("/apis/example.com/v1/namespaces/shop/databases", parse(t, "{items: []}"))
		s.put(gate, parse(t, "{kind: Gate}"))
		s.answer(tt.code, tt.failing)
		s.want(s.fix(tt.object, "delete"), tt.want)
		if isDeleted := s.objects[gate] == nil || s.objects[settings] == nil; isDeleted != (tt.want == "") {
			t.Errorf("%+v: got deleted=%t", tt, isDeleted)
		}
	}
}

func TestADependentOnALaterPageIsFound(t *testing.T) {
	s := newServer(t)
	const claims = "/api/v1/namespaces/shop/claims"
	s.put("/api/v1", parse(t, "{resources: [{name: configmaps, kind: ConfigMap, namespaced: true}, {name: claims, kind: Claim, namespaced: true, verbs: [list, delete]}]}"))
	s.put(claims, parse(t, "{metadata: {continue: next}}"))
	second := parse(t, "{items: [{metadata: {name: data, ownerReferences: [{uid: "+string(meta(s.objects[settings]).GetUID())+"}]}}]}")
	s.deny = func(r *http.Request) int {
		if r.URL.Path == claims { // the server has read the first page by now
			s.objects[claims] = second
		}
		return 0
	}
	s.want(s.fix("configmap/settings", "delete"), "it owns Claim data")
}

func TestUnreadDefaultsDoNotCountAsIntact(t *testing.T) {
	s := newKubeadmServer(t)
	s.forbid("kubeadm-config")
	s.wantAccess(s.restoreDefaults(edit.RBACDefaults{}), "get on ConfigMaps and ServiceAccounts")
	s.deleteControllerBindings()
	s.want(s.restoreDefaults(edit.RBACDefaults{}), "", "the roles of kubeadm and of optional features were not checked")
}
