package permissions_test

import (
	"slices"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/yaml"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/config/permissions"
)

// TestEveryFactAsksTheModel holds that no right is missed because the model
// cluster lacks what would make a fact ask.
func TestEveryFactAsksTheModel(t *testing.T) {
	all := checks.Facts(suite.All())
	walk := permissions.NewWalk(all)
	var visit func(collectors.Any)
	seen := map[string]bool{}
	visit = func(f collectors.Any) {
		if seen[f.Name()] {
			return
		}
		seen[f.Name()] = true
		for _, n := range f.Requires() {
			visit(n)
		}
		// The first four ask only etcd, which needs no RBAC permission. The last
		// lists pods in kube-system again, if none has the standard labels.
		fallbacks := []string{"etcd.alarm-list", "etcd.hashes-again", "etcd.advertised", "etcd.member-matches", "cluster.instances"}
		fallbacks = append(fallbacks, "etcd.access", "etcd.local-settings", "host.etcd-role", "host.node") // these read only this machine
		fallbacks = append(fallbacks, "functions.dns-errors")                                              // reads a log in kube-system, in place of the queries
		// Only some distributions are asked for these. The metrics need no further permission, and the objects are optional.
		fallbacks = append(fallbacks, "published.certificates", "published.kine-compactions", "published.kine-latency", "published.snapshots", "published.operators")
		// On a large cluster, these list some pods in place of the list of all pods, whose permission covers them.
		fallbacks = append(fallbacks, "rollouts.unready-pods-of-deployments", "rollouts.unready-pods-of-statefulsets", "rollouts.unready-pods-of-daemonsets")
		fallbacks = append(fallbacks, "owners.pauses") // the run answers it, and ForChecks adds the permissions for that
		if f.Asks() && !slices.Contains(fallbacks, f.Name()) && len(f.Requests(walk.Snapshot())) == 0 {
			t.Errorf("fact %s asks for nothing of model.txtar: give the model what it asks about", f.Name())
		}
	}
	for _, f := range all {
		visit(f)
	}
}

func TestTheRolesAreRolesAndReadOnly(t *testing.T) {
	var users []permissions.User
	for _, c := range suite.All() {
		users = append(users, permissions.User{Name: string(c.ID), Facts: c.Needs})
	}
	text := permissions.YAML(permissions.Of(users), &permissions.Subject{Kind: "ServiceAccount", Namespace: "a", Name: "b"})
	docs := strings.Split(text, "\n---\n")
	rules := 0
	for _, doc := range docs {
		var r rbacv1.ClusterRole
		if err := yaml.UnmarshalStrict([]byte(doc), &r); err != nil {
			var b rbacv1.ClusterRoleBinding
			if err := yaml.UnmarshalStrict([]byte(doc), &b); err != nil {
				t.Errorf("neither a role nor a binding: %v\n%s", err, doc)
			}
			continue
		}
		for _, x := range r.Rules {
			rules++
			for _, v := range x.Verbs {
				if v != "get" && v != "list" && !(v == "create" && (slices.Equal(x.Resources, []string{"pods/portforward"}) || slices.Equal(x.Resources, []string{"subjectaccessreviews"}))) {
					t.Errorf("verb %s on %v", v, x.Resources)
				}
			}
			if slices.Contains(x.Resources, "secrets") || slices.Contains(x.Resources, "*") || slices.Contains(x.APIGroups, "*") {
				t.Errorf("too much: %+v", x)
			}
		}
	}
	if rules < 10 {
		t.Errorf("only %d rules:\n%s", rules, text)
	}
}

func TestAFewChecksNeedFewRights(t *testing.T) {
	i := slices.IndexFunc(suite.All(), func(c *checks.Check) bool { return c.ID == "etcd-wal-fsync-slow" })
	needs := permissions.Of([]permissions.User{{Name: "x", Facts: suite.All()[i].Needs}})
	for _, n := range needs {
		if n.Resource == "pods/portforward" && n.Namespace != "kube-system" {
			t.Errorf("etcd's metrics need port-forward in kube-system only, got %s", n)
		}
		if strings.Contains(n.Group, "admission") {
			t.Errorf("etcd's metrics need %s", n)
		}
	}
}

func TestPortForwardingIsLimitedToKubeSystemAndTheNamedNamespaces(t *testing.T) {
	for named, want := range map[string][]string{"": {"kube-system"}, "cert-manager": {"cert-manager", "kube-system"}} {
		var got []string
		for _, n := range permissions.ForChecks(suite.All(), strings.Fields(named)...) {
			if n.Resource == "pods/portforward" && n.Verb == "create" {
				got = append(got, n.Namespace)
			}
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("with %q: got the namespaces %q, want %q", named, got, want)
		}
	}
}

func TestTheRoleCannotReadTheConfigMapsOfApplications(t *testing.T) {
	var got []string
	for _, n := range permissions.ForChecks(suite.All()) {
		if n.Resource == "configmaps" && n.Namespace != "kube-system" {
			got = append(got, n.String())
		}
	}
	if want := []string{"list configmaps kube-root-ca.crt"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
