package integration

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/render"
)

func TestNoStepAsksForAnObjectThatTheRunHasRead(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ capture, shown, step string }{
		{"scheduler-down", "CrashLoopBackOff", "kubectl get pods"},
		{"postmortems/pm1-csr-signer-missing", `--cluster-signing-cert-file="",`, "jsonpath"},
		{"postmortems/pm2-oidc-issuer-unreachable", "--oidc-issuer-url=https://127.0.0.1:5556", "ktriage certs"},
		{"postmortems/pm1-authn-webhook-down", "no --authentication-* flag", "jsonpath"},
		{"webhook-too-slow", "calls Service shop/guard on port 443 with a timeout of 2s", "kubectl get validatingwebhookconfiguration"},
		{"apiservice-dead", "Service kube-system/metrics-server", "kubectl get apiservice"},
		{"chronic/policy-denies-configmaps", "kubectl edit validatingadmissionpolicy", "kubectl get validatingadmissionpolicy"},
		{"postmortems/pm1-scheduler-config-version", "is registered for version", "logs kube-scheduler-cp-1"},
		{"quota-lowered", `quota "team" is used up`, "ktriage pending"},
	} {
		var r report.Report
		judgeRecording(t, recordingsDir+tc.capture+".tar.gz", &r)
		if got := unwrapped(asText(t, &r, render.Options{})); !containsFold(got, tc.shown) || containsFold(got, tc.step) {
			t.Errorf("%s: want %q and no %q in:\n%s", tc.capture, tc.shown, tc.step, got)
		}
	}
}

func TestTheFirstStepIsTheRepair(t *testing.T) {
	t.Parallel()
	for capture, want := range map[string]string{
		"chronic/only-node-tainted":           "ktriage fix object node/cp-1 --remove 'spec.taints[key=dedicated]'",
		"chronic/units-api-audiences-added":   "vi /etc/systemd/system/kube-apiserver.service &&",
		"chronic/units-quota-requires-limits": "ktriage fix object deployment/coredns -n kube-system --set 'spec.template.spec.containers[name=coredns].resources.limits.cpu=1'",
		"cgroup2/cpu-quota":                   "vi /etc/systemd/system/etcd.service.d/limit.conf &&",
	} {
		var r report.Report
		judgeRecording(t, recordingsDir+capture+".tar.gz", &r)
		if got := r.Problems[0].Steps()[0].Command; !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %q, want %q", capture, got, want)
		}
	}
}
