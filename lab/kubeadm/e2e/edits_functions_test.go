//go:build kubeadm

package e2e

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// testEditedFunctions makes edits after which every process would pass its probes.
func testEditedFunctions(t *testing.T, lab *kubeadm.Lab) {
	for _, c := range []struct {
		args string
		exit int
		want string
	}{
		{"manifest etcd --set-flag quota-backend-bytes=400000", editRefused, "would raise NOSPACE"},
		{"manifest kube-apiserver --set-limit memory=50Mi", editRefused, "could be OOM-killed"},
		{"kubelet-config --set maxPods=3", editRefused, "would take 3 pods"},
		{"kubelet-config --set systemReserved.memory=1Pi", editRefused, "the node's pods request"},
		{`kubelet-config --set evictionHard["imagefs.available"]=1Pi`, editRefused, "would evict pods"},
		{"manifest kube-apiserver --set-flag etcd-prefix=/kubernetes", editRefused, "does not hold this cluster's current objects"},
		{"manifest etcd --set-flag max-request-bytes=2000", editFailed, "request is too large"},
		{"manifest kube-apiserver --set-flag authorization-mode=RBAC", editFailed, "the kubelet cannot read its Node"},
		{"manifest kube-apiserver --set-flag api-audiences=vault", editFailed, "accepting the tokens of running pods worked before"},
	} {
		wantSame := remember(t, lab.Nodes[0], allManifests+";"+wrongKubelet.content)
		wantEdit(t, lab, c.args, c.exit, c.want)
		wantSame()
	}
	testRollbackWaitsForServices(t, lab)
	for _, args := range []string{
		"manifest etcd --set-flag quota-backend-bytes=4000000000",
		"manifest kube-apiserver --set-flag max-requests-inflight=800 --set-flag etcd-servers=https://localhost:2379",
		"manifest kube-controller-manager --set-flag kube-api-qps=200",
		"manifest kube-scheduler --set-flag kube-api-qps=200",
		"kubelet-config --set staticPodPath=/etc/kubernetes/manifests/",
	} {
		testVerified(t, lab, args)
	}
	wantHealthy(t, lab, kubeadm.Fault{})
}

// testRollbackWaitsForServices stops kube-proxy and CoreDNS from watching EndpointSlices. They retry late, so the API server is back first.
func testRollbackWaitsForServices(t *testing.T, lab *kubeadm.Lab) {
	wantEdit(t, lab, "manifest kube-apiserver --set-flag runtime-config=discovery.k8s.io/v1=false", editFailed, "the previous state is back")
	must(t, lab.Nodes[0].Run(t.Context(), `kubectl create service clusterip after-rollback --tcp=80 && trap 'kubectl delete service after-rollback' EXIT &&
		sleep 5 && iptables-save | grep -q default/after-rollback`))
}

// testVerified wants a harmless edit to be verified, and its exercises to leave nothing behind.
func testVerified(t *testing.T, lab *kubeadm.Lab, args string) {
	wantEdit(t, lab, args, 0, " is verified\nseen to work: ")
	must(t, lab.Nodes[0].Await(t.Context(), `test -z "$(kubectl get deployments,pods,configmaps -l ktriage.dev/canary -o name)"`))
}

func wantEdit(t *testing.T, lab *kubeadm.Lab, args string, exit int, text string) {
	t.Helper()
	out, err := lab.Nodes[0].Ktriage(t.Context(), strings.Fields("fix "+args+" --yes --allow-single-member")...)
	must(t, err)
	t.Log(out.Stdout, out.Stderr)
	if out.Exit != exit || !strings.Contains(out.Stdout+out.Stderr, text) {
		t.Errorf("fix %s: got exit code %d, want %d and %q", args, out.Exit, exit, text)
	}
}
