//go:build kubeadm

package e2e

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

// TestUseData points etcd's --data-dir at a directory that no volume covers, and pastes each of the two repairs.
func TestUseData(t *testing.T) {
	long(t)
	const restored = "/var/lib/etcd-restored"
	ctx, lab := t.Context(), up(t, kubeadm.Options{Nodes: 1})
	m := lab.Nodes[0]
	for _, dir := range []string{"/var/lib/etcd", restored} {
		wantHealthy(t, lab, kubeadm.Fault{})
		must(t, m.Run(ctx, "kubectl create configmap --from-literal=state=intact witness-$RANDOM"))
		wantSame := remember(t, m, "kubectl get configmaps -o name")
		must(t, m.Run(ctx, "sed -i 's|--data-dir=.*|--data-dir="+restored+"|' /etc/kubernetes/manifests/etcd.yaml"))
		must(t, m.Await(ctx, "pgrep -f 'etcd .*--data-dir=/var/lib/etcd-[r]estored'"))
		must(t, m.Run(ctx, "rm -rf "+restored+"; cp -a /var/lib/etcd "+restored))

		report := doctor(t, lab, node)
		if len(report.Problems) == 0 {
			t.Fatalf("doctor reports no problem:\n%s", report)
		}
		steps := repairs(report.Problems[0])
		i := slices.IndexFunc(steps, func(r matrix.Remedy) bool { return strings.Contains(r.Command, "--use-data "+dir+" ") })
		if i < 0 {
			t.Fatalf("doctor prints no repair for %s:\n%s", dir, report)
		}
		paste(t, m, steps[i])
		wantHealthy(t, lab, kubeadm.Fault{})
		wantSame()
		wantFinished(t, m)
		must(t, m.Run(ctx, "grep 'path: "+dir+"$' /etc/kubernetes/manifests/etcd.yaml"))
	}
}
