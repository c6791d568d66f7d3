package defaults

import (
	"fmt"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
)

func TestTheTableFollowsTheVersionAndHasNothingGated(t *testing.T) {
	for _, c := range []struct {
		minor int
		rule  string
		want  bool
	}{
		{29, "create core pods/binding", true}, {20, "create core pods/binding", true}, {99, "create core pods/binding", true},
		{31, "list storage.k8s.io volumeattachments", false}, {32, "list storage.k8s.io volumeattachments", true},
		{37, "list resource.k8s.io resourceclaims", false},
	} {
		var rules []rbacv1.PolicyRule
		for _, d := range Upstream(c.minor) {
			if d.Ref.String() == "ClusterRole system:kube-scheduler" {
				rules = d.Rules
			}
		}
		if got := Lacking(rules, []rbacv1.PolicyRule{rule(strings.Fields(c.rule))}) == nil; got != c.want {
			t.Errorf("1.%d: the scheduler may %s: got %v, want %v", c.minor, c.rule, got, c.want)
		}
	}
}

func TestCoverage(t *testing.T) {
	for _, c := range []struct{ have, want, lacking string }{
		{"* * *", "get,list core pods/log", "[]"},
		{"update * */status", "update apps deployments,deployments/status", "[{[update] [apps] [deployments] [] []}]"},
		{"get core pods a", "get core pods", "[{[get] [] [pods] [] []}]"},
		{"get core pods", "get,list core pods a", "[{[list] [] [pods] [a] []}]"},
		{"get /livez/*", "get /livez,/livez/ping", "[{[get] [] [] [] [/livez]}]"},
	} {
		got := Lacking([]rbacv1.PolicyRule{rule(strings.Fields(c.have))}, []rbacv1.PolicyRule{rule(strings.Fields(c.want))})
		if fmt.Sprint(got) != c.lacking {
			t.Errorf("%s against %s: got %v, want %s", c.have, c.want, got, c.lacking)
		}
	}
}
