//go:build kubeadm

package e2e

import (
	"context"
	"os/exec"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

// leadersBack succeeds once the components that exit with the only API server renew their Leases again.
const leadersBack = `for name in kube-controller-manager kube-scheduler; do
	renewed=$(kubectl -n kube-system get lease $name -o jsonpath='{.spec.renewTime}')
	[ $(($(date +%s) - $(date -d "$renewed" +%s))) -le 4 ]
done`

// TestLastHealthyRun removes a flag's value that kubeadm does not know, so that only the record of a healthy run has it.
func TestLastHealthyRun(t *testing.T) {
	long(t)
	const manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml"
	ctx, lab := t.Context(), up(t, kubeadm.Options{Nodes: 1})
	node := lab.Nodes[0]
	remembering := matrix.Program(func(ctx context.Context, args ...string) *exec.Cmd {
		return node.Command(ctx, append([]string{"env", "-u", matrix.HealthyEnv, "ktriage"}, args...)...)
	})
	first := func(args ...string) string {
		t.Helper()
		r, err := remembering.Report(ctx, append([]string{"doctor"}, args...)...)
		must(t, err)
		if t.Log(r); len(r.Problems) == 0 {
			return ""
		}
		return r.Problems[0].Summary
	}
	// kubeadm's key is replaced by one of the operator's own.
	must(t, node.Run(ctx, "cd /etc/kubernetes/pki; mv apiserver-kubelet-client.key own.key; sed -i s/apiserver-kubelet-client.key/own.key/ "+manifest))
	must(t, node.Await(ctx, "pgrep -f 'kube-apiserver .*own[.]key' && kubectl -n kube-system logs etcd-cp-1 --tail=1"))
	must(t, node.Await(ctx, "env -u "+matrix.HealthyEnv+" ktriage doctor --record /shared/healthy.tar.gz >/dev/null; ls /var/lib/ktriage/healthy/*.json"))

	must(t, node.Run(ctx, "sed -i /--kubelet-client-key/d "+manifest))
	must(t, node.Await(ctx, "! pgrep -f 'kube-apiserver .*own[.]key' && kubectl get --raw /readyz"))
	must(t, node.Await(ctx, leadersBack))
	const want = "has no --kubelet-client-key, but it was /etc/kubernetes/pki/own.key in the last healthy run"
	if got := first("--record", "/shared/broken.tar.gz"); !strings.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	must(t, node.Run(ctx, "rm -r /var/lib/ktriage/healthy"))
	if got := first("--from", "/shared/broken.tar.gz"); !strings.Contains(got, want) {
		t.Errorf("the replay: got %q, want %q", got, want)
	}
	if got := first("--from", "/shared/broken.tar.gz", "--last-healthy=false"); strings.Contains(got, "healthy run") {
		t.Errorf("with --last-healthy=false: got %q", got)
	}
	out, err := node.Ktriage(ctx, "diff", "/shared/healthy.tar.gz", "/shared/broken.tar.gz")
	must(t, err)
	if !strings.Contains(out.Stdout, "--kubelet-client-key was removed") {
		t.Errorf("diff lacks the flag:\n%s%s", out.Stdout, out.Stderr)
	}
}
