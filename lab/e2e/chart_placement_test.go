package e2e

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/cluster"
)

// TestChartPlacement installs the chart on a lab with k3s's labels and taints, and Windows on two of three workers.
// It checks where the real scheduler puts the pods.
func TestChartPlacement(t *testing.T) {
	long(t)
	helm, lab := findHelm(t), kindLab(t, cluster.K3s)
	kubectl(t, lab, "label", "--overwrite", "node", "cp-1", "node-role.kubernetes.io/control-plane=true")
	kubectl(t, lab, "taint", "node", "cp-1", "CriticalAddonsOnly=true:NoSchedule")
	kubectl(t, lab, "label", "--overwrite", "node", "worker-1", "worker-2", "kubernetes.io/os=windows")
	for _, tt := range []struct{ release, values, cronJob, node string }{
		{"plain", "kubeSystemRoles=false", "plain-ktriage", "worker-3"},
		{"etcd", "etcd.enabled=true", "etcd-ktriage", "cp-1"},
		{"defrag", "defrag.enabled=true", "defrag-ktriage-defrag", "cp-1"},
	} {
		t.Run(tt.release, func(t *testing.T) {
			install := exec.CommandContext(t.Context(), helm, "install", tt.release, chart, "--kubeconfig", lab.Options.Kubeconfig(),
				"--namespace", tt.release, "--create-namespace", "--set", tt.values)
			if out, err := install.CombinedOutput(); err != nil {
				t.Fatalf("helm install: %v: %s", err, out)
			}
			const jobs = 3 // the CronJob keeps no more
			for i := range jobs {
				kubectl(t, lab, "-n", tt.release, "create", "job", fmt.Sprint("run-", i), "--from", "cronjob/"+tt.cronJob)
			}
			kubectl(t, lab, "-n", tt.release, "wait", "jobs", "--all", "--for=condition=Complete", "--timeout=60s")
			nodes := strings.Fields(kubectl(t, lab, "-n", tt.release, "get", "pods", "-o", "jsonpath={.items[*].spec.nodeName}"))
			if len(nodes) < jobs || slices.ContainsFunc(nodes, func(node string) bool { return node != tt.node }) {
				t.Errorf("the pods ran on %v, want %d on %s", nodes, jobs, tt.node)
			}
		})
	}
}
