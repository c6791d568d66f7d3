package remediate

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestSnapshotPlanNamesTheDistributionsBackup(t *testing.T) {
	for want, change := range map[string]replies{
		"":                  nil,
		"cluster-backup.sh": onOpenShift("{}"),
		"k0s backup": {
			"get config:/etcd":  `{"origin":"named","endpoints":["https://10.0.0.11:2379"],"layout":"k0s"}`,
			"get kube:/version": hangs,
		},
	} {
		p, err := make3(t, &SaveSnapshot, Options{File: "/a.db"}, change)
		if err != nil {
			t.Fatal(err)
		}
		notes := strings.Join(p.Notes, "\n")
		if !strings.Contains(notes, want) || strings.Contains(notes, "does not accept this file") != (want != "") {
			t.Errorf("got %q, want %q", notes, want)
		}
	}
}

func TestManualCommandOnOpenShift(t *testing.T) {
	p, err := make3(t, &SaveSnapshot, Options{File: "/a.db"}, merged(onOpenShift("{}"), replies{
		"list kube:/api/v1/namespaces/openshift-etcd/pods?labelSelector=app%3Detcd": `
metadata: {name: etcd-cp-2, namespace: openshift-etcd, annotations: {kubernetes.io/config.mirror: abc}}
spec:
  nodeName: cp-2
  containers:
  - name: etcd
    command: [/bin/sh, -c, "exec etcd --cert-file=/serving.crt --key-file=/serving.key --trusted-ca-file=/ca.crt"]
    env:
    - {name: ETCDCTL_CACERT, value: /ca.crt}
    - {name: ETCDCTL_CERT, value: /peer.crt}
    - {name: ETCDCTL_KEY, value: /peer.key}
    - {name: ETCDCTL_ENDPOINTS, value: "https://10.0.0.11:2379,https://10.0.0.12:2379"}
status: {hostIP: 10.0.0.12}`,
		"list kube:/api/v1/namespaces/openshift-kube-apiserver/pods?labelSelector=app%3Dopenshift-kube-apiserver":         "",
		"list kube:/api/v1/namespaces/openshift-kube-scheduler/pods?labelSelector=app%3Dopenshift-kube-scheduler":         "",
		"list kube:/api/v1/namespaces/openshift-kube-controller-manager/pods?labelSelector=app%3Dkube-controller-manager": "",
		list1: membersAre(1, 2, 3)[list1],
	}))
	if err != nil {
		t.Fatal(err)
	}
	const want = "kubectl -n openshift-etcd exec etcd-cp-2 -- env -u ETCDCTL_ENDPOINTS etcdctl snapshot save /var/lib/etcd/a.db " +
		"--command-timeout=600s --endpoints=https://10.0.0.12:2379   # the file stays on the node"
	if got := p.Steps[0].Manual; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestSnapshotCheckWorksWhenPasted(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the commands are for a Linux node")
	}
	database := []byte(strings.Repeat("page", 1024))
	trailer := sha256.Sum256(database)
	content := append(database, trailer[:]...)
	file, member := filepath.Join(t.TempDir(), `it's $HOME \n 100%.db`), target("cp-2")
	for _, outcome := range []Outcome{
		{OutFile: file, OutFileSHA256: fmt.Sprintf("%x", sha256.Sum256(content))},
		{OutFile: "cp-2:" + file},
	} {
		_, line, _ := strings.Cut(Record{Event: Acted, Kind: Snapshot, Target: &member, Outcome: outcome}.SnapshotCheck(), ": ")
		for text, intact := range map[string]bool{string(content): true, "x" + string(content[1:]): false} {
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			if out, err := exec.Command("sh", "-c", line).CombinedOutput(); (err == nil) != intact {
				t.Errorf("%s\nintact is %v: got %v, %s", line, intact, err, out)
			}
		}
	}
}

func TestAPlanNeverDeletesTheSnapshotThatUndoesIt(t *testing.T) {
	change := noSpace(replies{
		"get config:/etcd": `{"origin":"exec"}`,
		"call etcd://10.0.0.11:2379/kv/range?count_only=true&key=%2Fregistry%2Fevents%2F&prefix=true": `{"header":{"cluster_id":7,"member_id":1},"count":9000}`,
	})
	for _, deletesEvents := range []bool{false, true} {
		p, err := make3(t, &NoSpace, Options{File: "/a.db", DeleteEvents: deletesEvents}, change)
		if err != nil {
			t.Fatal(err)
		}
		isKept, isDeleted := p.Steps[0].Action.Args[ArgKeep] != "", p.Steps[len(p.Steps)-1].Action.Kind == DeleteSnapshot
		if isKept != deletesEvents || isDeleted == deletesEvents {
			t.Errorf("Events are deleted: %t; the snapshot is kept: %t, and deleted: %t", deletesEvents, isKept, isDeleted)
		}
	}
}
