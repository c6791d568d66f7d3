//go:build kubeadm

package e2e

import (
	"regexp"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// raiseNoSpace runs on cp-1.
const raiseNoSpace = etcdctl + `id=$(etcdctl endpoint status -w fields | sed -n 's/"MemberID" : //p')
	cd /etc/kubernetes/pki/etcd
	curl -fsS --noproxy '*' --cacert ca.crt --cert server.crt --key server.key \
		https://127.0.0.1:2379/v3/maintenance/alarm -d '{"action":"ACTIVATE","alarm":"NOSPACE","memberID":"'$id'"}'
	etcdctl alarm list | grep NOSPACE`

// testExec maintains etcd from the workstation, which has only an admin kubeconfig.
// etcdctl, not ktriage, confirms each result.
func testExec(t *testing.T, lab *kubeadm.Lab) {
	ktriage := func(t *testing.T, exit int, phrase, args string) string {
		t.Helper()
		out, err := lab.Workstation.Ktriage(t.Context(), strings.Fields(args)...)
		must(t, err)
		text := out.Stdout + out.Stderr
		t.Log(text)
		if exit >= 0 && out.Exit != exit || !strings.Contains(strings.Join(strings.Fields(text), " "), phrase) {
			t.Fatalf("ktriage %s: got exit code %d, want %d and %q", args, out.Exit, exit, phrase)
		}
		return text
	}
	onNode := func(t *testing.T, script string) string {
		t.Helper()
		out, err := lab.Nodes[0].Output(t.Context(), etcdctl+script)
		must(t, err)
		return strings.TrimSpace(out)
	}

	t.Run("refusal names the flag", func(t *testing.T) { ktriage(t, 4, "--etcd-via exec", "fix etcd-defrag --yes") })
	t.Run("status", func(t *testing.T) {
		const anyExit = -1 // a busy host causes warnings
		text := ktriage(t, anyExit, "leader", "etcd status --etcd-via=exec --window=1s --output=json")
		for id := range strings.FieldsSeq(onNode(t, "etcdctl member list | cut -d, -f1")) {
			if !strings.Contains(text, id) {
				t.Errorf("member %s is missing", id)
			}
		}
	})
	// This one recipe saves a snapshot, compacts, defragments, moves the leader and disarms.
	t.Run("nospace", func(t *testing.T) {
		const leader = `etcdctl endpoint status -w fields | grep '"Leader"'`
		led := onNode(t, leader)
		revision := onNode(t, "etcdctl put /witness old -w json | jq .header.revision")
		onNode(t, "etcdctl put /witness new\n"+raiseNoSpace)
		defer onNode(t, "etcdctl alarm disarm") // for the tests that follow a failure

		text := ktriage(t, 0, "the snapshot's hash is verified", "fix etcd-nospace --etcd-via=exec --yes --max-stall=10s --settle=0s")
		if alarms := onNode(t, "etcdctl alarm list"); alarms != "" {
			t.Errorf("still raised: %s", alarms)
		}
		if onNode(t, leader) == led {
			t.Error("leadership did not move")
		}
		if got := onNode(t, "etcdctl get /witness --rev="+revision+" 2>&1 || true"); !strings.Contains(got, "compacted") {
			t.Errorf("revision %s is not compacted: %s", revision, got)
		}
		saved := regexp.MustCompile(`file\s+cp-\d:(\S+\.db\.part)`).FindStringSubmatch(text)
		if saved == nil {
			t.Fatal("the snapshot's node and path are not reported")
		}
		if strings.Contains(text, "free disk space is unknown") {
			t.Error("the kubelets did not report free disk space")
		}
		if strings.Contains(text, "leftover") {
			t.Error("the copy that verified the snapshot was not removed")
		}
		for _, node := range lab.Nodes {
			must(t, node.Run(t.Context(), `[ -z "$(ls -d /var/lib/etcd/*.verify-* 2>/dev/null)" ]`))
			must(t, node.Run(t.Context(), "[ ! -e "+saved[1]+" ]")) // no step of this plan needs it to be undone
		}
		must(t, lab.Workstation.Await(t.Context(), "kubectl create configmap writable && kubectl delete configmap writable"))
	})
}
