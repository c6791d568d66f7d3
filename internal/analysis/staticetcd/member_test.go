package staticetcd

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/model/unfinished"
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

func TestRejoinKeepsCommentsAndLayout(t *testing.T) {
	const commented = `# managed by hand
metadata:
  name: etcd
spec:
  containers:
  - command:
    - etcd
    - --initial-cluster=a=http://a:2380 # from kubeadm init
    # raised after the outage
    - '--quota-backend-bytes=8589934592'
    startupProbe:
      failureThreshold: 24 # slow disk
`
	want := strings.NewReplacer(
		"  name: etcd\n", "  name: etcd\n  annotations:\n    "+unfinished.StampAnnotation+": now\n",
		"a:2380", "a:2380,b=http://b:2380",
		"592'\n", "592'\n    - '--initial-cluster-state=existing'\n",
		": 24", ": 61",
	).Replace(commented)
	got, err := Rejoin([]byte(commented), "a=http://a:2380,b=http://b:2380", "now", 10*time.Minute)
	if err != nil || string(got) != want {
		t.Errorf("got %v and\n%s\nwant\n%s", err, got, want)
	}
	anchored := strings.Replace(commented, "name: etcd", "name: &name etcd", 1)
	if got, err := Rejoin([]byte(anchored), "a=http://a:2380", "now", 0); err != nil || StampOf(got) != "now" {
		t.Errorf("with an anchor: got %v and\n%s", err, got)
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
		"{periodSeconds: 10, failureThreshold: 24}":  "failureThreshold: 61}",
		"{periodSeconds: 10, failureThreshold: 100}": "failureThreshold: 100}",
		"{periodSeconds: 2}":                         "failureThreshold: 301}",
	} {
		out, err := Rejoin([]byte(strings.Replace(manifest, "image: etcd", "image: etcd\n    startupProbe: "+probe, 1)), "", "now", 10*time.Minute)
		if err != nil || !strings.Contains(string(out), want) {
			t.Errorf("%s: want %q in %s, %v", probe, want, out, err)
		}
	}
}
