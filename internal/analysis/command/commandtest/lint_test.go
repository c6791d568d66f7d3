package commandtest

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
)

func TestLintRejects(t *testing.T) {
	for _, tc := range []struct {
		template string
		risk     checks.Risk
		want     string
	}{
		{"kubectl get pods | grep 'x", checks.ReadOnly, "not shell"},
		{"kubectl describe node ''", checks.ReadOnly, "empty argument"},
		{"kubectl -n  get pods", checks.ReadOnly, "empty argument"},
		{"kubectl get pods -l component=", checks.ReadOnly, "empty argument"},
		{"kubectl get {resuorce}", checks.ReadOnly, "unknown placeholder"},
		{`kubectl get nodes -o custom-columns=H:.a\.b`, checks.ReadOnly, "quote it"},
		{"df | sort -k2 -grn", checks.ReadOnly, "only one of"},
		{"kubectl get leases -w", checks.ReadOnly, "does not end"},
		{"kubectl get pods > pods.txt", checks.ReadOnly, "writes"},
		{"{renew-certs}", checks.Safe, "at least disruptive"},
		{"echo $(kubectl -n get delete pod x)", checks.Safe, "at least disruptive"},
		{"kubectl get pods -o name | xargs -r kubectl delete", checks.ReadOnly, "at least disruptive"},
		{"journalctl --vacuum-size=1M", checks.Safe, "at least disruptive"},
		{"unreviewed-tool", checks.ReadOnly, "at least disruptive"},
		{"{etcdctl} member remove {member}", checks.Disruptive, "at least dangerous"},
		{"{etcdctl} member remove {member}", checks.Dangerous, "declares no effect"},
		{"ktriage etcd status", checks.ReadOnly, "without the word"},
		{"df -h", checks.ReadOnly, "declares no place"},
		{"{kubeadm} upgrade node phase control-plane", checks.Disruptive, "looks like regenerate-manifest"},
		{"kubectl taint node {node} node.kubernetes.io/disk-pressure:NoSchedule-", checks.Disruptive, "a node condition sets"},
	} {
		err := LintEverywhere(checks.Remedy{Command: tc.template, Risk: tc.risk})
		if err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: got %v, want %q", tc.template, err, tc.want)
		}
	}
}
