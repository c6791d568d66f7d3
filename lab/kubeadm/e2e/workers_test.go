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
