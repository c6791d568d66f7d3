//go:build kubeadm

package e2e

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// testRecovery leaves the cluster with two nodes.
func testRecovery(t *testing.T, lab *kubeadm.Lab) {
	must(t, lab.Workstation.Run(t.Context(), "kubectl create configmap survivor --from-literal=state=intact"))
	must(t, lab.Nodes[0].Run(t.Context(), "mount --bind /var/lib/etcd /var/lib/etcd\n"+breakWAL))
	must(t, lab.Nodes[1].Await(t.Context(), localEtcdctl+"etcdctl endpoint health"))
	t.Run("doctor suggests it", func(t *testing.T) {
		const exitCritical = 2
		if !strings.Contains(ktriage(t, lab.Nodes[0], exitCritical, "doctor"), "ktriage fix etcd-member-replace --dry-run") {
			t.Error("the report does not lead to the recipe")
		}
	})
	_ = t.Run("replace", func(t *testing.T) { testReplace(t, lab) }) &&
		t.Run("restore", func(t *testing.T) { testRestore(t, lab) }) &&
		t.Run("remove", func(t *testing.T) { testRemove(t, lab) })
}

// breakWAL damages the first record, which etcd cannot repair, and takes the API server down with it.
const breakWAL = `for wal in /var/lib/etcd/member/wal/*.wal; do
		printf wwww | dd of=$wal bs=1 seek=8 conv=notrunc status=none
	done
	crictl stop --timeout=0 $(crictl ps -q --name '^(etcd|kube-apiserver)$')`

func ktriage(t *testing.T, m kubeadm.Machine, want int, args ...string) string {
	t.Helper()
	out, err := m.Ktriage(t.Context(), args...)
	must(t, err)
	t.Logf("%s$ ktriage %s\n%s%s", m.Name, strings.Join(args, " "), out.Stdout, out.Stderr)
	if out.Exit != want {
		t.Fatalf("got exit code %d, want %d", out.Exit, want)
	}
	return out.Stdout
}

// testReplace takes the hardest node: the first, whose manifest names no peer, with its data
// directory a mount point and a kubeconfig that leads to its own dead API server.
func testReplace(t *testing.T, lab *kubeadm.Lab) {
	ctx, first := t.Context(), lab.Nodes[0]
	const exitRefused = 4
	ktriage(t, lab.Nodes[1], exitRefused, "fix", "etcd-member-replace", "--yes")
	ktriage(t, first, 0, "fix", "etcd-member-replace", "--yes", "--settle-timeout=90s", "--server=https://"+first.IP+":6443")
	must(t, first.Run(ctx, `ls /var/lib/etcd/member.ktriage-*/snap/db; [ $(ls /etc/kubernetes/manifests | wc -l) = 4 ]`))
	wantCluster(t, lab.Nodes)
}

var runbookBlock = regexp.MustCompile("(?s)\nOn ([^\n]+):\n\n```bash\n(.*?)```")

func testRestore(t *testing.T, lab *kubeadm.Lab) {
	ctx := t.Context()
	ktriage(t, lab.Workstation, 0, "fix", "etcd-snapshot", "--etcd-via=exec", "--members=cp-2", "--yes")
	// The machines have no SSH; /shared gives each the same path.
	must(t, lab.Nodes[1].Run(ctx, "mv $(ls /var/lib/etcd/etcd-*.db | tail -1) /shared/backup.db; kubectl create configmap too-late"))
	for _, m := range lab.Nodes[1:] {
		must(t, m.Run(ctx, breakWAL))
	}
	blocks := runbookBlock.FindAllStringSubmatch(ktriage(t, lab.Nodes[1], 0, "etcd", "restore-runbook", "/shared/backup.db"), -1)
	if len(blocks) == 0 {
		t.Fatal("the runbook has no commands")
	}
	for _, block := range blocks {
		var wg sync.WaitGroup
		for name := range strings.SplitSeq(block[1], ", ") {
			m, err := lab.Machine(name)
			must(t, err)
			wg.Go(func() {
				shell := m.Command(ctx, "bash")
				shell.Stdin = strings.NewReader(block[2])
				out, err := shell.CombinedOutput()
				if t.Logf("%s: %s", name, out); err != nil {
					t.Errorf("%s: %v", name, err)
				}
			})
		}
		if wg.Wait(); t.Failed() {
			t.FailNow()
		}
	}
	wantCluster(t, lab.Nodes)
	must(t, lab.Nodes[0].Run(ctx, localEtcdctl+`kubectl get configmap too-late 2>&1 | grep NotFound
		kubectl create configmap after -o json | jq -e '.metadata.resourceVersion | tonumber > 1e9'
		etcdctl get x --rev=1000000000 2>&1 | grep compacted`))
}

func testRemove(t *testing.T, lab *kubeadm.Lab) {
	ctx := t.Context()
	must(t, lab.Nodes[2].PowerOff(ctx))
	must(t, lab.Nodes[0].Await(ctx, localEtcdctl+"etcdctl endpoint health"))
	ktriage(t, lab.Workstation, 0, "fix", "etcd-member-remove", "--members=cp-3", "--etcd-via=exec", "--yes",
		"--server=https://"+lab.Nodes[0].IP+":6443") // HAProxy takes half a minute to drop the node
	wantCluster(t, lab.Nodes[:2])
}

const localEtcdctl = `etcdctl() {
	pki=/etc/kubernetes/pki/etcd
	crictl exec $(crictl ps -q --name '^etcd$') etcdctl --cacert=$pki/ca.crt --cert=$pki/server.crt --key=$pki/server.key "$@"
}
`

// wantCluster asks etcdctl and each API server whether the nodes form one cluster that holds the data.
func wantCluster(t *testing.T, nodes []kubeadm.Machine) {
	t.Helper()
	must(t, nodes[0].Run(t.Context(), localEtcdctl+fmt.Sprintf(`etcdctl endpoint health --cluster
		etcdctl endpoint status --cluster -w json | jq -e 'map(.Status) |
			length == %d and all(.isLearner | not) and (map(.header.cluster_id) | unique | length == 1)'`, len(nodes))))
	for _, m := range nodes {
		kubectl := "kubectl --request-timeout=5s --server=https://" + m.IP + ":6443 get "
		must(t, m.Await(t.Context(), kubectl+"--raw /readyz; "+kubectl+"configmap survivor -o yaml | grep intact"))
	}
}
