//go:build kubeadm

package e2e

import (
	"flag"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/build"
	"github.com/ktriage/ktriage/lab/kubeadm"
)

var brokenWorkers = flag.Int("broken-workers", 2, "how many workers TestWorkers starts and breaks")

const leftoverCNI = "/etc/cni/net.d/05-cilium.conflist"

// TestWorkers repairs a fault that all workers have, although a pod waits on only one.
func TestWorkers(t *testing.T) {
	long(t)
	ctx, line := t.Context(), build.Default.Line()
	lab := up(t, kubeadm.Options{Nodes: 1, Workers: *brokenWorkers, Kubernetes: line})
	wantRelease(t, lab, line)
	typed(t, lab.Workers[0], "ktriage doctor --window=1s", 0, "Node worker-1 only")

	for _, m := range lab.Workers {
		must(t, m.Run(ctx, `echo '{"cniVersion": "0.3.1", "name": "cilium", "plugins": [{"type": "cilium-cni"}]}' >`+leftoverCNI))
	}
	must(t, lab.Workstation.Run(ctx, "sleep 1; kubectl create deployment web --image="+kubeadm.WorkloadImage))
	must(t, lab.Workstation.Await(ctx, "ktriage doctor --ssh --window=1s | grep -o 'ktriage fix --problem.*' >plan"))
	out := typed(t, lab.Workstation, "$(cat plan) --yes", 0, "FIXED")
	if strings.Contains(out, "not verified") {
		t.Errorf("an edit was not verified:\n%s", out)
	}
	for _, m := range lab.Workers {
		must(t, m.Run(ctx, "[ ! -e "+leftoverCNI+" -a ! -e /etc/kubernetes/admin.conf ]"))
	}
	must(t, lab.Workstation.Run(ctx, "kubectl rollout status deployment web --timeout=1m"))
}

// TestCertificatesOfWorkers lets the certificates of all kubelets expire at once, as after a long power cut.
func TestCertificatesOfWorkers(t *testing.T) {
	long(t)
	ctx, lab := t.Context(), up(t, kubeadm.Options{Nodes: 1, Workers: *brokenWorkers, Kubernetes: build.Default.Line()})
	const current = "pem=$(realpath /var/lib/kubelet/pki/kubelet-client-current.pem)\n"
	for _, m := range lab.Workers {
		must(t, m.Run(ctx, current+"openssl x509 -x509toreq -in $pem -key $pem -copy_extensions copy >/shared/kubelet.csr"))
		must(t, lab.Nodes[0].Run(ctx, `cd /etc/kubernetes/pki
			openssl x509 -req -CA ca.crt -CAkey ca.key -set_serial $RANDOM -days 0 -copy_extensions copy -in /shared/kubelet.csr >/shared/expired.crt`))
		must(t, m.Run(ctx, current+`systemctl stop kubelet
			key=$(openssl pkey -in $pem)
			cat /shared/expired.crt - <<<"$key" >$pem
			sleep 2
			systemctl start kubelet || true`))
	}
	must(t, lab.Workstation.Run(ctx, "kubectl wait nodes -l '!node-role.kubernetes.io/control-plane' --for=condition=Ready=Unknown --timeout=2m"))
	must(t, lab.Workstation.Await(ctx, "ktriage doctor --ssh --window=1s | grep -o 'ktriage fix --problem.*' >plan"))
	if out := typed(t, lab.Workstation, "$(head -1 plan) --yes", 0, "FIXED"); !strings.Contains(out, "1/1") {
		t.Errorf("want one step for all workers:\n%s", out)
	}
	must(t, lab.Workstation.Run(ctx, "kubectl wait nodes --all --for=condition=Ready --timeout=10s"))
}
