//go:build kubeadm

package e2e

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

const (
	createBarePod = `kubectl create -f - <<<'{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "bare"}, "spec": {
		"tolerations": [{"operator": "Exists"}], "volumes": [{"name": "data", "emptyDir": {}}],
		"containers": [{"name": "bare", "image": "registry.k8s.io/pause:3.10.1", "ports": [{"containerPort": 80, "hostPort": 8099}],
			"volumeMounts": [{"name": "data", "mountPath": "/data"}]}]}}'
		kubectl wait --for=condition=Ready pod/bare --timeout=2m
		kubectl exec bare -- /busybox touch /data/file`
	// The claim has the name of the deleted one that the volume still refers to.
	createReleasedVolume = `kubectl create -f - <<<'{"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": "data"}, "spec": {
		"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "/srv/data"},
		"claimRef": {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "namespace": "default", "name": "data", "uid": "deleted"}}}
		{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "data"}, "spec": {
		"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}'
		kubectl wait --for=jsonpath={.status.phase}=Released pv/data`
)

// TestAddOnEdits edits kube-proxy, CoreDNS and a volume with only a kubeconfig, beside a pod that nothing would recreate.
func TestAddOnEdits(t *testing.T) {
	long(t)
	const (
		proxy    = "daemonset/kube-proxy --set spec.template.spec."
		dns      = "deployment/coredns --set spec."
		verified = " is verified\nseen to work: starting a pod, connecting to a new Service, resolving a new Service, connecting to the DNS Service"
		noProxy  = "connecting to a new Service worked before and fails now"
	)
	lab := up(t, kubeadm.Options{Nodes: 1})
	m := lab.Workstation
	must(t, m.Run(t.Context(), createBarePod+"\n"+createReleasedVolume))
	// Each verified edit also shows that the rollbacks before it have worked.
	for _, tt := range []struct {
		args string
		exit int
		want string
	}{
		{proxy + "serviceAccountName=default", editFailed, noProxy},
		{proxy + "hostNetwork=false", editFailed, noProxy},
		{proxy + "containers[0].resources.requests.cpu=10m", 0, verified},
		{dns + "replicas=0", editFailed, "resolving a new Service worked before and fails now"},
		{"clusterrolebinding/system:coredns --delete", editFailed, "the access of ServiceAccount kube-system/coredns"},
		{dns + "template.spec.containers[0].resources.requests.cpu=50m", 0, verified},
		{dns + "template.spec.containers[0].ports[1].hostPort=8099", editRefused, "pod default/bare (no controller)"},
		{`pv/data --set spec.claimRef={"namespace":"default","name":"data"}`, 0, " is verified"},
	} {
		out, err := m.Ktriage(t.Context(), strings.Fields("fix object -n kube-system --yes "+tt.args)...)
		must(t, err)
		text := out.Stdout + out.Stderr
		t.Log(text)
		isRestored := strings.Contains(text, "the previous content was restored") && !strings.Contains(text, "is not back")
		if out.Exit != tt.exit || !strings.Contains(text, tt.want) || isRestored != (tt.exit == editFailed) {
			t.Errorf("%s: got exit code %d, want %d and %q", tt.args, out.Exit, tt.exit, tt.want)
		}
	}
	must(t, m.Run(t.Context(), "kubectl exec bare -- /busybox cat /data/file"))
	must(t, m.Await(t.Context(), `test -z "$(kubectl get -A deployments,pods,services,endpointslices -l ktriage.dev/canary -o name)"`))
}
