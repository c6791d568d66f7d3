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

// TestBackup removes a flag's value that kubeadm does not know, so that only the operator's copy of the manifest has it.
func TestBackup(t *testing.T) {
	long(t)
	const manifest, backup = "/etc/kubernetes/manifests/kube-apiserver.yaml", "/root/kube-apiserver.yaml.bak"
	ctx, lab := t.Context(), up(t, kubeadm.Options{Nodes: 1})
	m := lab.Nodes[0]
	must(t, m.Run(ctx, "cd /etc/kubernetes/pki; mv apiserver-kubelet-client.key own.key; sed -i s/apiserver-kubelet-client.key/own.key/ "+manifest))
	must(t, m.Await(ctx, "pgrep -f 'kube-apiserver .*own[.]key' && kubectl -n kube-system logs etcd-cp-1 --tail=1"))

	must(t, m.Run(ctx, "cp "+manifest+" "+backup+"; sed -i /--kubelet-client-key/d "+manifest))
	must(t, m.Await(ctx, "! pgrep -f 'kube-apiserver .*own[.]key' && kubectl get --raw /readyz"))
	must(t, m.Await(ctx, leadersBack))
	r, err := m.Doctor(ctx, "--last-healthy=false")
	must(t, err)
	const want = "has no --kubelet-client-key, but it was /etc/kubernetes/pki/own.key in the backup " + backup
	if len(r.Problems) == 0 || !strings.Contains(r.Problems[0].Summary, want) {
		t.Errorf("want %q first:\n%s", want, r)
	}
}

// TestSSHInATotalOutage stops all API servers, so that only the record of a healthy run names the nodes.
func TestSSHInATotalOutage(t *testing.T) {
	long(t)
	ctx, lab := t.Context(), up(t, kubeadm.Options{Nodes: 3})
	remembering := matrix.Program(func(ctx context.Context, args ...string) *exec.Cmd {
		return lab.Workstation.Command(ctx, append([]string{"env", "-u", matrix.HealthyEnv, "XDG_STATE_HOME=/shared/state", "ktriage"}, args...)...)
	})
	must(t, lab.Workstation.Await(ctx, "env -u "+matrix.HealthyEnv+" XDG_STATE_HOME=/shared/state ktriage doctor >/dev/null; ls /shared/state/ktriage/healthy/*.json"))
	for _, m := range lab.Nodes {
		must(t, m.Run(ctx, "mv /etc/kubernetes/manifests/kube-apiserver.yaml ."))
	}
	for _, m := range lab.Nodes {
		must(t, m.Await(ctx, "crictl ps -q --name kube-apiserver | xargs -r crictl stop -t 0; ! pgrep -x kube-apiserver"))
	}
	r, err := remembering.Report(ctx, "doctor", "--ssh")
	must(t, err)
	if got := targetsWith(r, "host-capture", "ok"); len(got) != len(lab.Nodes) {
		t.Errorf("got the nodes %v, want three:\n%s", got, r)
	}
}
