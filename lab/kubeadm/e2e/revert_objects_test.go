//go:build kubeadm

package e2e

import (
	"regexp"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

// TestRevertOfAddOnObjects breaks cluster DNS in several ways, and pastes the first ktriage fix command of each report.
func TestRevertOfAddOnObjects(t *testing.T) {
	long(t)
	const (
		system     = "kubectl -n kube-system "
		forgetful  = "ktriage"
		remembers  = "env -u " + matrix.HealthyEnv + " ktriage"
		restartDNS = system + "delete pods -l k8s-app=kube-dns"
		isDown     = `test -z "$(` + system + `get deployment coredns -o jsonpath='{.status.readyReplicas}')"`
		isUp       = system + "rollout status deployment/coredns --timeout=5s && " + system + "get service kube-dns"
	)
	editCorefile := func(script string) string {
		return system + "get configmap coredns -o yaml | sed '" + script + "' | kubectl replace -f -\n" + restartDNS
	}
	hasInCorefile := func(text string) string { return system + "get configmap coredns -o yaml | grep -F '" + text + "'" }
	ctx, node := t.Context(), up(t, kubeadm.Options{Nodes: 1}).Nodes[0]
	must(t, node.Await(ctx, remembers+" doctor >/dev/null; ls /var/lib/ktriage/healthy/*.json"))
	printed := regexp.MustCompile(`(?m)^\s+ktriage (fix --problem .*)$`)
	for _, tt := range []struct{ name, program, fault, broken, healed string }{
		{"a deleted Service, from the record", remembers, system + "delete service kube-dns", "true", "true"},
		{"an argument, from the record", remembers, system + `patch deployment coredns --type=json -p '[{"op":"add","path":"/spec/template/spec/containers/0/args/-","value":"-wrong"}]'` + "\n" +
			system + "patch deployment coredns -p '{\"spec\":{\"strategy\":{\"rollingUpdate\":{\"maxUnavailable\":2}}}}'", isDown, "! " + system + "get deployment coredns -o yaml | grep -e -wrong"},
		{"a misspelt plugin beside a customization", forgetful, editCorefile("s/forward /forwrad /; s/lameduck 5s/lameduck 4s/"), isDown, hasInCorefile("lameduck 4s")},
		{"a deleted role", forgetful, "kubectl delete clusterrole system:coredns\n" + restartDNS, isDown, "kubectl get clusterrole system:coredns"},
		{"a deleted ServiceAccount", forgetful, system + "delete serviceaccount coredns\n" + restartDNS, isDown, system + "get serviceaccount coredns"},
	} {
		t.Log(tt.name)
		must(t, node.Run(ctx, tt.fault))
		must(t, node.Await(ctx, tt.broken))
		must(t, node.Await(ctx, tt.program+" doctor --window 2s >/tmp/report || true; grep 'ktriage fix' /tmp/report")) // new pods get some time
		report, _ := node.Command(ctx, append(strings.Fields(tt.program), "doctor")...).CombinedOutput()                // it exits with the status
		command := printed.FindSubmatch(report)
		if command == nil {
			t.Fatalf("%s: the report has no repair:\n%s", tt.name, report)
		}
		must(t, node.Run(ctx, tt.program+" "+string(command[1])+" --yes"))
		must(t, node.Await(ctx, isUp+" && "+tt.healed))
	}
}
