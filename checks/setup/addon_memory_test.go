package setup

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
)

// dnsWithLimit returns the add-ons with a memory limit for CoreDNS, whose only pod has another or the same and has exited.
func dnsWithLimit(t *testing.T, limit, podLimit, reason string) string {
	resources := func(limit string) string { return "resources: {limits: {memory: " + limit + "}}" }
	return strings.Replace(healthyAddons(t), "{name: coredns, ports", "{name: coredns, "+resources(limit)+", ports", 1) + `
-- list kube:/apis/apps/v1/deployments --
metadata: {name: coredns, namespace: kube-system}
spec: {replicas: 1, selector: {matchLabels: {k8s-app: kube-dns}}}
-- list kube:/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dkube-dns --
metadata: {name: coredns-a, namespace: kube-system}
spec: {containers: [{name: coredns, ` + resources(podLimit) + `}]}
status: {containerStatuses: [{name: coredns, restartCount: 1, lastState: {terminated: {exitCode: 137, reason: ` + reason + `}}}]}
`
}

func TestOnlyALoweredLimitThatIsReachedIsRaised(t *testing.T) {
	const target = "deployment/coredns/coredns/memory"
	r := firstRepair(t, checktest.Findings(t, dnsWithLimit(t, "4Mi", "4Mi", "OOMKilled"), AddonDefaults), target)
	if got, want := changesOf(r), `--set spec.template.spec.containers[name=coredns].resources.limits.memory="170Mi"`; !strings.HasSuffix(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
	for name, script := range map[string]string{
		"another exit":              dnsWithLimit(t, "40Mi", "40Mi", "Error"),
		"a pod of another revision": dnsWithLimit(t, "100Mi", "4Mi", "OOMKilled"),
		"another pod serves":        strings.Replace(dnsWithLimit(t, "100Mi", "100Mi", "OOMKilled"), "generation: 2}\n", "generation: 2}\nstatus: {readyReplicas: 1}\n", 1),
		"above the default":         dnsWithLimit(t, "500Mi", "500Mi", "OOMKilled"),
	} {
		if slices.ContainsFunc(checktest.Findings(t, script, AddonDefaults), func(f checks.Finding) bool { return f.Target.Name == target }) {
			t.Errorf("%s: the limit is blamed", name)
		}
	}
}
