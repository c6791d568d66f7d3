package staticetcd

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

const manifest = `apiVersion: v1
kind: Pod
metadata: {name: etcd, annotations: {kept: "yes"}}
spec:
  priority: 2000001000
  fieldOfTheFuture: true
  containers:
  - name: etcd
    image: etcd
    command: [etcd, --name=cp-1, --data-dir=/data/, --wal-dir=/data/wal, --initial-cluster-state=new]
    args: [--initial-cluster, "cp-1=https://[fd00::1]:2380", --initial-cluster-token=t,
      "--initial-advertise-peer-urls=https://[fd00::1]:2380", "--advertise-client-urls=https://[fd00::1]:2379"]
    volumeMounts: [{name: data, mountPath: /data}]
  volumes: [{name: data, hostPath: {path: /mnt/etcd}}]
`

func TestRejoin(t *testing.T) {
	out, err := Rejoin([]byte(manifest), "cp-1=https://[fd00::1]:2380,cp-2=https://[fd00::2]:2380", "now", 0)
	if err != nil {
		t.Fatal(err)
	}
	m, err := Parse(out)
	got := fmt.Sprintln(err, StampOf(out), m.Flags["initial-cluster-state"], m.StateDirs(), m.ClientURLsOf(m.OtherPeers()[0].URLs))
	if want := "<nil> now existing [/mnt/etcd/wal /mnt/etcd/member] [https://[fd00::2]:2379]\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	for _, once := range []string{"cp-1=", "-state=", "-token=t", `kept: "yes"`, "2000001000", "fieldOfTheFuture"} {
		if strings.Count(string(out), once) != 1 {
			t.Errorf("want %q once in\n%s", once, out)
		}
	}
}

func TestParseRejects(t *testing.T) {
	for _, tt := range []struct{ old, new, want string }{
		{"[etcd,", "[etcd, --force-new-cluster,", "--force-new-cluster"},
		{"[etcd,", "[etcd, --config-file=/etc/etcd.yaml,", "--config-file"},
		{"[etcd,", "[sh, -c, etcd,", "no container"},
		{"image: etcd", "image: etcd\n    env: [{name: ETCD_INITIAL_CLUSTER, value: x}]", "environment"},
		{"hostPath: {path: /mnt/etcd}", "emptyDir: {}", "hostPath"},
		{"--data-dir=/data/,", "", "hostPath"},
		{"mountPath: /data", "mountPath: /data, subPath: a", "subPath"},
		{"--name=cp-1", "--name=$(NODE)", "host-like name"},
		{"kind: Pod", "kind: Secret", "not a v1 Pod"},
	} {
		if _, err := Parse([]byte(strings.Replace(manifest, tt.old, tt.new, 1))); !strings.Contains(fmt.Sprint(err), tt.want) {
			t.Errorf("%q: got %v, want %q", tt.new, err, tt.want)
		}
	}
}

func TestRejoinLetsTheLearnerCopy(t *testing.T) {
	for probe, want := range map[string]string{
		"{periodSeconds: 10, failureThreshold: 24}":  "failureThreshold: 61\n",
		"{periodSeconds: 10, failureThreshold: 100}": "failureThreshold: 100\n",
		"{periodSeconds: 2}":                         "failureThreshold: 301\n",
	} {
		out, err := Rejoin([]byte(strings.Replace(manifest, "image: etcd", "image: etcd\n    startupProbe: "+probe, 1)), "", "now", 10*time.Minute)
		if err != nil || !strings.Contains(string(out), want) {
			t.Errorf("%s: want %q in %s, %v", probe, want, out, err)
		}
	}
}
