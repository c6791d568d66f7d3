//go:build kubeadm

package e2e

import (
	"encoding/json"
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
		must(t, lab.Nodes[0].Await(t.Context(), etcdCrashedOnWAL))
		firstStep := regexp.MustCompile(`\nFix +(1\. )?(.|\n {10,}[^\d ])*\(as\s+root\s+on\s+cp-1\).*\n( {10,}[^\d ].*\n)* +ktriage fix etcd-member-replace --cluster-id=\w+\n`)
		if !firstStep.MatchString(ktriage(t, lab.Nodes[0], exitCritical, "doctor", "-v")) {
			t.Error("the report does not lead to the recipe")
		}
	})
	_ = t.Run("replace", func(t *testing.T) { testReplace(t, lab) }) &&
		t.Run("replace after a power loss", func(t *testing.T) { testReplaceAfterPowerLoss(t, lab) }) &&
		t.Run("restore", func(t *testing.T) { testRestore(t, lab) }) &&
		t.Run("remove", func(t *testing.T) { testRemove(t, lab) })
}

// breakWAL damages the first record, which etcd cannot repair, and takes the API server down with it.
const breakWAL = `for wal in /var/lib/etcd/member/wal/*.wal; do
		printf wwww | dd of=$wal bs=1 seek=8 conv=notrunc status=none
	done
	crictl stop --timeout=0 $(crictl ps -q --name '^(etcd|kube-apiserver)$')`

// etcdCrashedOnWAL holds once the kubelet has started etcd again. Until then, the last exit is the kill by breakWAL.
const etcdCrashedOnWAL = `cat /var/log/pods/kube-system_etcd-*/etcd/*.log | grep '"level":"fatal"' >/dev/null`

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

// testReplaceAfterPowerLoss has a kubelet that started while its own API server was down. It may keep the old
// sandbox and not start the new manifest, so the test does what the waiting step says.
func testReplaceAfterPowerLoss(t *testing.T, lab *kubeadm.Lab) {
	ctx, node := t.Context(), lab.Nodes[2]
	must(t, node.Run(ctx, `sed -i 's|server: .*|server: https://`+node.IP+`:6443|' /etc/kubernetes/kubelet.conf
		systemctl stop kubelet
		`+breakWAL+`
		systemctl start kubelet; sleep 10`))
	out, err := node.Output(ctx, `ktriage fix etcd-member-replace --yes --settle-timeout=3m >/root/replace.log 2>&1 &
			while kill -0 $! 2>/dev/null && [ $(grep -c 'systemctl restart kubelet' /root/replace.log) -lt 3 ]; do sleep 1; done
			! kill -0 $! 2>/dev/null || { echo restarting the kubelet; systemctl restart kubelet; }
			wait $! || { cat /root/replace.log; exit 1; }
			cat /root/replace.log`)
	t.Logf("%s", out)
	must(t, err)
	wantCluster(t, lab.Nodes)
}

var runbookBlock = regexp.MustCompile("(?s)\nOn ([^\n]+):\n\n```bash\n(.*?)```")

func testRestore(t *testing.T, lab *kubeadm.Lab) {
	ctx := t.Context()
	// The machines have no SSH; /shared gives each the same path.
	ktriage(t, lab.Nodes[1], 0, "fix", "etcd-snapshot", "--members=cp-2", "--file=/shared/backup.db", "--yes")
	must(t, lab.Nodes[1].Run(ctx, "kubectl create configmap too-late"))
	for _, m := range lab.Nodes[1:] {
		must(t, m.Run(ctx, breakWAL))
	}
	blocks := runbookBlock.FindAllStringSubmatch(ktriage(t, lab.Nodes[1], 0, "etcd", "restore-runbook", "/shared/backup.db"), -1)
	if len(blocks) == 0 {
		t.Fatal("the runbook has no commands")
	}
	if err := lab.Nodes[0].Run(ctx, blocks[0][2]); !strings.Contains(fmt.Sprint(err), "has writes that the snapshot may lack") {
		t.Fatalf("step 1 on a node with newer data: got %v", err)
	}
	for _, block := range blocks {
		if block[2] = "export KTRIAGE_DISCARD_LOCAL_WRITES=yes\n" + block[2]; strings.Contains(block[2], "'step 4 done'") {
			const exitCritical = 2
			var report struct{ Problems []struct{ Check string } }
			must(t, json.Unmarshal([]byte(ktriage(t, lab.Nodes[2], exitCritical, "doctor", "-o", "json")), &report))
			if got := report.Problems[0].Check; got != "host-recovery-unfinished" {
				t.Errorf("got %s as the first problem of an unfinished restore", got)
			}
		}
		runOnNodes(t, lab, block[1], block[2])
	}
	wantCluster(t, lab.Nodes)
	must(t, lab.Nodes[0].Run(ctx, localEtcdctl+`kubectl get configmap too-late 2>&1 | grep NotFound
		kubectl create configmap after -o json | jq -e '.metadata.resourceVersion | tonumber > 1e9'
		etcdctl get x --rev=1000000000 2>&1 | grep compacted`))
}

// runOnNodes runs a block of a runbook on its nodes at once.
func runOnNodes(t *testing.T, lab *kubeadm.Lab, nodes, script string) {
	var wg sync.WaitGroup
	for name := range strings.SplitSeq(nodes, ", ") {
		m, err := lab.Machine(name)
		must(t, err)
		wg.Go(func() {
			shell := m.Command(t.Context(), "bash")
			shell.Stdin = strings.NewReader(script)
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
