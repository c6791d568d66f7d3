//go:build kubeadm

package e2e

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// testSSHEdits edits three nodes from the workstation.
func testSSHEdits(t *testing.T, lab *kubeadm.Lab) {
	wantHealthy(t, lab, kubeadm.Fault{})
	t.Run("API servers one at a time", func(t *testing.T) {
		out, err := lab.Workstation.Output(t.Context(), `printf 'yes\nyes\nyes\n' |
				ktriage fix manifest kube-apiserver --set-flag max-requests-inflight=500 --ssh=cp-1,cp-2,cp-3 2>&1 &
			while kill -0 $! 2>/dev/null; do
				curl -sk --noproxy '*' -m 5 -w '%{http_code}\n' -o /dev/null 'https://10.88.0.1[1-3]:6443/readyz' | grep -c 200 >>ready || true
				sleep 0.5
			done
			wait $!
			echo "fewest ready: $(sort -n ready | head -n1)"`)
		must(t, err)
		t.Log(out)
		if !strings.HasSuffix(out, "fewest ready: 2") {
			t.Error("want two ready API servers during each restart")
		}
		for _, m := range lab.Nodes {
			must(t, m.Run(t.Context(), "pgrep -ax kube-apiserver | grep -e --max-requests-inflight=500"))
		}
	})

	second := lab.Nodes[1]
	etcdEdit := strings.Fields("fix manifest etcd --set-gate CompactHashCheck=true --ssh=cp-2 --yes")
	t.Run("etcd is refused while another member is down", func(t *testing.T) {
		const manifest = "/etc/kubernetes/manifests/etcd.yaml"
		change(t, lab.Nodes[2], "mv "+manifest+" .", "mv etcd.yaml "+manifest)
		must(t, lab.Nodes[2].Await(t.Context(), "! pgrep -x etcd"))
		wantSame := remember(t, second, allManifests+"; pgrep -x etcd")
		out, err := lab.Workstation.Ktriage(t.Context(), etcdEdit...)
		must(t, err)
		t.Log(out.Stdout, out.Stderr)
		if out.Exit != editRefused || !strings.Contains(out.Stderr, "quorum") || !strings.Contains(out.Stderr, "cp-3") {
			t.Errorf("got exit code %d, want %d and a reason that names quorum and cp-3", out.Exit, editRefused)
		}
		wantSame()
	})
	t.Run("etcd is edited once the member is back", func(t *testing.T) {
		must(t, lab.Nodes[2].Await(t.Context(), localEtcdctl+"etcdctl endpoint health --cluster"))
		ktriage(t, lab.Workstation, 0, etcdEdit...)
		must(t, second.Run(t.Context(), "pgrep -ax etcd | grep -e '--feature-gates=.*CompactHashCheck=true'"))
	})

	t.Run("a lost connection restores", func(t *testing.T) {
		wantSame := remember(t, second, allManifests)
		id := atStage(t, lab.Workstation, "verifying", "sleep 3; kill -KILL $(pgrep -x -P $pid ssh)",
			strings.Fields("fix manifest kube-scheduler --set-flag v=2 --ssh=cp-2 --yes")...)
		must(t, second.Await(t.Context(), "ktriage fix undo --list | grep '^  "+id+" ' | grep -v running"))
		must(t, second.Run(t.Context(), "ktriage fix undo --list | grep '^  "+id+" .* restored '; pgrep -ax kube-scheduler | grep -v -e --v=2"))
		wantSame()
	})
	wantHealthy(t, lab, kubeadm.Fault{})
}
