package objectedit

import (
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/remediate/txn"
)

const (
	clusterRoles    = "/apis/rbac.authorization.k8s.io/v1/clusterroles/"
	clusterBindings = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/"
	jobController   = "system:controller:job-controller"
)

// newKubeadmServer has all default roles and bindings of Kubernetes 1.34 and kubeadm.
func newKubeadmServer(t *testing.T) *server {
	s := newServer(t)
	s.put("/version", parse(t, "{gitVersion: v1.34.3}"))
	s.put("/api/v1/namespaces/kube-system/configmaps/kubeadm-config", parse(t, "{kind: ConfigMap}"))
	kubeadm := defaults.Kubeadm(cluster.Release{Minor: 34, Patch: 3}, func(string) bool { return false })
	for _, d := range append(defaults.Upstream(34), kubeadm...) {
		s.put(rbacPath(d.Kind, d.Namespace)+"/"+d.Name, parse(t, d.Manifest()))
	}
	return s
}

func (s *server) restoreDefaults(selection edit.RBACDefaults) error {
	return s.run(s.cluster.PlanRBACDefaults(s.t.Context(), &selection))
}

// rbacText returns the roles and bindings as YAML, by path.
func (s *server) rbacText() map[string]string {
	all := map[string]string{}
	for at, o := range s.objects {
		if strings.Contains(at, "/rbac.") {
			all[at] = string(text(bare(o)))
		}
	}
	return all
}

func (s *server) wantRBAC(want map[string]string) {
	s.t.Helper()
	got := s.rbacText()
	for _, at := range slices.Concat(slices.Collect(maps.Keys(want)), slices.Collect(maps.Keys(got))) {
		if got[at] != want[at] {
			s.t.Fatalf("%s is\n%s\nwant\n%s\n%s", at, got[at], want[at], &s.out)
		}
	}
}

func (s *server) deleteControllerBindings() {
	maps.DeleteFunc(s.objects, func(at string, _ document) bool {
		return strings.HasPrefix(at, clusterBindings+defaults.ControllerPrefix)
	})
}

func TestTheRoleOfAGatedControllerIsRestoredOnlyWithEvidence(t *testing.T) {
	const gated = "system:controller:service-cidrs-controller"
	for name, tt := range map[string]struct {
		change func(*server)
		want   bool
	}{
		"its controller has run": {func(s *server) {
			s.put("/api/v1/namespaces/kube-system/serviceaccounts/service-cidrs-controller", parse(t, "{kind: ServiceAccount}"))
		}, true},
		"the roles of all controllers were deleted": {func(s *server) {
			maps.DeleteFunc(s.objects, func(at string, _ document) bool { return strings.Contains(at, "/"+defaults.ControllerPrefix) })
		}, true},
		"its feature may be off": {(*server).deleteControllerBindings, false},
	} {
		s := newKubeadmServer(t)
		tt.change(s)
		if err := s.restoreDefaults(edit.RBACDefaults{}); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		role, binding := s.objects[rbacPath("ClusterRole", "")+"/"+gated], s.objects[clusterBindings+gated]
		if (role != nil) != tt.want || (binding != nil) != tt.want {
			t.Errorf("%s: role restored: %t, binding restored: %t, want %t", name, role != nil, binding != nil, tt.want)
		}
	}
}

func TestOneEditRestoresAllDefaults(t *testing.T) {
	s := newKubeadmServer(t)
	healthy := s.rbacText()
	if err := s.restoreDefaults(edit.RBACDefaults{}); !errors.Is(err, txn.ErrNoChange) {
		t.Fatalf("got %v on a healthy cluster", err)
	}
	s.deleteControllerBindings()
	delete(s.objects, clusterRoles+jobController)
	broken := s.rbacText()

	s.want(s.restoreDefaults(edit.RBACDefaults{}), "", "create clusterrolebinding/"+jobController+"\n")
	s.wantRBAC(healthy)
	if entries, _ := s.runner.Journal.Entries(); len(entries) != 1 {
		t.Errorf("got %d journal entries, want 1", len(entries))
	}
	s.want(s.undo(), "")
	s.wantRBAC(broken)
}

func TestAFailedRestorationIsTakenBack(t *testing.T) {
	s := newKubeadmServer(t)
	s.deleteControllerBindings()
	broken := s.rbacText()
	created := 0
	s.deny = func(r *http.Request) int {
		if r.Method == http.MethodPost && !strings.Contains(r.URL.RawQuery, "dryRun") {
			if created++; created == 5 {
				return http.StatusForbidden
			}
		}
		return 0
	}
	s.want(s.restoreDefaults(edit.RBACDefaults{}), "the previous content was restored")
	s.wantRBAC(broken)
}

func TestRestoringDefaultsRemovesNothing(t *testing.T) {
	s := newKubeadmServer(t)
	ownRule := parse(t, "{verbs: [get], apiGroups: [x.io], resources: [widgets]}")
	s.change(clusterRoles+jobController, "rules", []any{ownRule})
	s.change(clusterBindings+"system:kube-scheduler", "subjects", []any{parse(t, "{kind: User, name: alice}")})
	s.change(clusterBindings+"system:volume-scheduler", "roleRef.name", "view")
	broken := s.rbacText()
	s.want(s.restoreDefaults(edit.RBACDefaults{}), "")
	for at, words := range map[string][]string{
		clusterRoles + jobController:                        {"widgets", "jobs/status"},
		clusterBindings + "system:kube-scheduler":           {"name: alice", "kind: User\n  name: system:kube-scheduler"},
		clusterBindings + "system:volume-scheduler":         {"name: view"},
		clusterBindings + "ktriage:system:volume-scheduler": {"kind: ClusterRole\n  name: system:volume-scheduler"},
	} {
		for _, word := range words {
			if got := s.rbacText()[at]; !strings.Contains(got, word) {
				t.Errorf("%s lacks %q:\n%s", at, word, got)
			}
		}
	}
	s.want(s.restoreDefaults(edit.RBACDefaults{}), "would change nothing")
	s.want(s.undo(), "")
	s.wantRBAC(broken)
}

func TestDeliberateDifferencesStay(t *testing.T) {
	const public, administrators = "system:public-info-viewer", "kubeadm:cluster-admins"
	s := newKubeadmServer(t)
	s.change(clusterRoles+jobController, "rules", []any{})
	s.change(clusterRoles+jobController, "metadata.annotations",
		document{"rbac.authorization.kubernetes.io/autoupdate": "false"})
	s.change(clusterBindings+public, "subjects", []any{parse(t, "{kind: Group, name: 'system:authenticated'}")})
	delete(s.objects, clusterBindings+administrators)
	delete(s.objects, clusterBindings+"system:basic-user")
	hardened := s.rbacText()

	err := s.restoreDefaults(edit.RBACDefaults{Except: []string{"system:basic-user"}})
	for _, reason := range []defaults.Hold{defaults.Protected, defaults.Anonymous, defaults.Revocable} {
		s.want(err, string(reason))
	}
	s.want(s.restoreDefaults(edit.RBACDefaults{Names: []string{jobController, public}}), "would change nothing")
	s.want(s.restoreDefaults(edit.RBACDefaults{Names: []string{"system:typo"}}), "is not a default role or binding")
	s.wantRBAC(hardened)

	delete(s.objects, clusterBindings+public)
	s.want(s.restoreDefaults(edit.RBACDefaults{Names: []string{administrators, public}}), "")
	got := s.rbacText()
	if got[clusterBindings+administrators] == "" || got[clusterBindings+"system:basic-user"] != "" {
		t.Errorf("the edit did not keep to its names:\n%s", &s.out)
	}
	if binding := got[clusterBindings+public]; binding == "" || strings.Contains(binding, "unauthenticated") {
		t.Errorf("%s is\n%s", public, binding)
	}
}

func TestOnlyTheClustersFeaturesAreRestored(t *testing.T) {
	const scheduler, gated = clusterRoles + "system:kube-scheduler", "system:controller:new-feature"
	s := newKubeadmServer(t)
	const backup = "system:controller:job-controller-backup"
	for _, name := range []string{gated, backup} {
		s.put(clusterRoles+name, parse(t, "{metadata: {labels: {kubernetes.io/bootstrapping: rbac-defaults}}}"))
	}
	s.put(clusterRoles+"system:controller:look-alike", parse(t, "{metadata: {}}"))
	delete(s.objects, scheduler)
	s.want(s.restoreDefaults(edit.RBACDefaults{}), "")
	got := s.rbacText()
	if got[scheduler] == "" || strings.Contains(got[scheduler], "resource.k8s.io") {
		t.Errorf("without the API of resource claims, the scheduler's role is\n%s", got[scheduler])
	}
	if got[clusterBindings+backup] != "" {
		t.Error("the copy of a role is bound")
	}
	if !strings.Contains(got[clusterBindings+gated], "name: new-feature") {
		t.Errorf("the binding of a gated controller is\n%s", got[clusterBindings+gated])
	}
	if got[clusterBindings+"system:controller:look-alike"] != "" {
		t.Error("a role that the API server did not create got a binding")
	}

	s.put("/version", parse(t, "{gitVersion: v1.24.0}"))
	delete(s.objects, clusterRoles+jobController)
	delete(s.objects, clusterBindings+jobController)
	s.want(s.restoreDefaults(edit.RBACDefaults{}), string(defaults.Uncertain))
}

func TestAKindSelectsOnlyTheBinding(t *testing.T) {
	s := newKubeadmServer(t)
	s.change(clusterRoles+jobController, "rules", []any{})
	trimmed := s.rbacText()
	delete(s.objects, clusterBindings+jobController)
	s.want(s.restoreDefaults(edit.RBACDefaults{Names: []string{"clusterrolebinding/" + jobController}}), "")
	s.wantRBAC(trimmed)
}

func TestGoingBackKeepsWhatSomebodyElseCreated(t *testing.T) {
	s := newKubeadmServer(t)
	healthy := maps.Clone(s.objects)
	s.deleteControllerBindings()
	e, err := s.cluster.PlanRBACDefaults(t.Context(), &edit.RBACDefaults{})
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range e.Objects[1:3] { // the first fails, and the second is never attempted
		s.objects[x.Path] = healthy[x.Path]
	}
	want := s.rbacText()
	if err := e.Write(t.Context(), txn.Forward); err == nil {
		t.Fatal("the edit did not notice the new object")
	}
	s.want(e.Write(t.Context(), txn.Back), "")
	s.wantRBAC(want)
}
