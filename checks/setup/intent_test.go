package setup

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
)

func TestOnlyTheOperatorKnowsWhyAFunctionWasSwitchedOff(t *testing.T) {
	addons, err := os.ReadFile("testdata/setup-addon-defaults/healthy.txtar")
	if err != nil {
		t.Fatal(err)
	}
	inputs := map[*checks.Check]string{AddonDefaults: string(addons), RBACDefaults: healthyRBAC()}
	role := func(name string) string { return `{"name":"` + name + `"},"rules"` }
	for _, tt := range []struct {
		check            *checks.Check
		from, to, target string
		isDecidable      bool
	}{
		{AddonDefaults, "targetPort: 53", "targetPort: 54", "service/kube-dns/targetPort", true},
		{AddonDefaults, "replicas: 2", "replicas: 0", "deployment/coredns/replicas", false},
		{AddonDefaults, "kubernetes cluster.local", "kubernetes clutser.local", "configmap/coredns/kubernetes", true},
		{AddonDefaults, "kubernetes cluster.local", "kubernetes cluster2.local", "configmap/coredns/kubernetes", false},
		{AddonDefaults, "kubernetes cluster.local", "kubernetes prod.example", "configmap/coredns/kubernetes", false},
		{RBACDefaults, role("system:controller:job-controller"), role("other"), "clusterrole/system:controller:job-controller", true},
		{RBACDefaults, role("system:controller:namespace-controller"), role("other"), "clusterrole/system:controller:namespace-controller", false},
		{RBACDefaults, role("system:discovery"), role("other"), "clusterrole/system:discovery", false},
		{RBACDefaults, `"namespaces","pods","services"`, `"namespaces","pods"`, "clusterrole/system:coredns", false},
	} {
		findings := checktest.Findings(t, strings.ReplaceAll(inputs[tt.check], tt.from, tt.to), tt.check)
		i := slices.IndexFunc(findings, func(f checks.Finding) bool { return f.Target.Name == tt.target })
		if i < 0 {
			t.Errorf("%s has no finding", tt.target)
			continue
		}
		if r := findings[i].Remedies[0]; r.When.AsksIntent() != tt.isDecidable || (r.Unless == "") != tt.isDecidable {
			t.Errorf("%s: got when %q, unless %q", tt.target, r.When, r.Unless)
		}
	}
}
