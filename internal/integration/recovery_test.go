package integration

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/cert"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/cli"
)

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (m *etcdProc) root() string { return strings.TrimSuffix(m.Dir, "/mnt/etcd") }

// asStaticPod gives a member a node directory with the one-member manifest of kubeadm init.
func asStaticPod(c *etcdCluster, m *etcdProc) {
	m.Dir += "/mnt/etcd"
	succeed(c.t, os.MkdirAll(m.root()+staticetcd.ManifestDir, 0o700))
	succeed(c.t, os.WriteFile(m.root()+staticetcd.Manifest, fmt.Appendf(nil, `apiVersion: v1
kind: Pod
metadata: {name: etcd}
spec:
  containers:
  - name: etcd
    image: etcd
    command: [etcd, --name=%[1]s, --data-dir=/var/lib/etcd, "--advertise-client-urls=http://%[2]s",
      "--listen-peer-urls=http://%[3]s", "--initial-advertise-peer-urls=http://%[3]s", "--initial-cluster=%[1]s=http://%[3]s"]
    volumeMounts: [{name: data, mountPath: /var/lib/etcd}]
  volumes: [{name: data, hostPath: {path: /mnt/etcd}}]
`, m.Name, m.Client, m.Peer), 0o600))
}

// followManifest stops and starts a member as its manifest changes, until stop is called.
func (c *etcdCluster) followManifest(m *etcdProc) (stop func()) {
	ctx, cancel := context.WithCancel(c.t.Context())
	last, _ := os.ReadFile(m.root() + staticetcd.Manifest)
	var wg sync.WaitGroup
	wg.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
			now, err := os.ReadFile(m.root() + staticetcd.Manifest)
			if bytes.Equal(now, last) {
				continue
			}
			c.kill(m)
			if last = now; err == nil {
				pod := host.ParseManifest("", now)
				m.Initial, _ = pod.Flag("initial-cluster")
				m.State, _ = pod.Flag("initial-cluster-state")
				c.start(m)
			}
		}
	})
	return func() { cancel(); wg.Wait() }
}

func TestReplaceCorruptLeader(t *testing.T) {
	p := newEtcdCluster(t, 3, 0, asStaticPod).patient()
	_, err := p.client.Put(within(t), "/witness", "intact")
	succeed(t, err)
	bad, sound := p.followers()[0], p.leader()
	_, err = p.client.Defragment(within(t), "http://"+bad.Client) // commits the backend
	succeed(t, err)
	p.kill(bad)
	db, err := bolt.Open(bad.Dir+"/member/snap/db", 0o600, nil)
	succeed(t, err)
	succeed(t, db.Update(func(tx *bolt.Tx) error {
		k, v := tx.Bucket([]byte("key")).Cursor().Last()
		return tx.Bucket([]byte("key")).Put(k, bytes.ReplaceAll(v, []byte("intact"), []byte("broken")))
	}))
	succeed(t, db.Close())
	p.start(bad)
	p.ready()
	oldID := p.status(bad).Header.MemberId
	p.mustRun(0, "fix", "etcd-move-leader", "--to", bad.Name, "--yes", "--max-stall=10s")
	// etcd's periodic check blames whoever differs from the leader.
	_, err = pb.NewMaintenanceClient(p.client.ActiveConnection()).Alarm(within(t), &pb.AlarmRequest{
		Action: pb.AlarmRequest_ACTIVATE, MemberID: p.status(sound).Header.MemberId, Alarm: pb.AlarmType_CORRUPT,
	})
	succeed(t, err)

	p.mustRun(cli.ExitRefused, "fix", "etcd-member-replace", "--host-root", sound.root(), "--yes")
	defer p.followManifest(bad)()
	p.mustRun(0, "fix", "etcd-member-replace", "--host-root", bad.root(), "--yes", "--max-stall=10s")

	if st := p.status(bad); st.Header.MemberId == oldID || st.IsLearner || len(st.Errors) > 0 {
		t.Errorf("got status %v", st)
	}
	p.client.SetEndpoints("http://" + bad.Client)
	if got, err := p.client.Get(within(t), "/witness"); err != nil || string(got.Kvs[0].Value) != "intact" {
		t.Errorf("got %v, %v", got, err)
	}
	for _, pattern := range []string{"/mnt/etcd/member.*/snap/db", "/etc/kubernetes/manifests/*", "/etc/kubernetes/*.yaml*"} {
		if files, _ := filepath.Glob(bad.root() + pattern); len(files) != 1 {
			t.Errorf("got %q for %s, want one file", files, pattern)
		}
	}
}

// TestReplaceRepeatsEveryStep loses the journal record of each action, as a kill just after it would.
func TestReplaceRepeatsEveryStep(t *testing.T) {
	p := newEtcdCluster(t, 3, 0, asStaticPod).patient()
	dead, other := p.followers()[0], p.leader()
	p.kill(dead)
	defer p.followManifest(dead)()
	plan := filepath.Join(p.home, "plan.json")
	p.mustRun(0, "plan", "etcd-member-replace", "--host-root", dead.root(), "-o", plan)
	if _, stderr := p.mustRun(cli.ExitRefused, "apply", plan, "--host-root", other.root()); !strings.Contains(stderr, "not this node's") {
		t.Errorf("on the wrong node: %s", stderr)
	}
	resume := []string{"apply", plan, "--resume", "--host-root", dead.root()}
	for step := 1; step <= 7; step++ {
		cmd, stderr := p.spawn(func(all string, k *os.Process) {
			if strings.Contains(all, fmt.Sprintf("step %d carried out", step)) {
				k.Kill()
			}
		}, resume...)
		cmd.Wait()
		journals, _ := filepath.Glob(filepath.Join(p.home, "state/journal/*.jsonl"))
		text, err := os.ReadFile(journals[0])
		succeed(t, err)
		lines := strings.SplitAfter(string(text), "\n")
		is := func(event string, step int) func(string) bool {
			return func(l string) bool {
				return strings.Contains(l, event) && strings.Contains(l, fmt.Sprintf(`"step":%d,`, step))
			}
		}
		acted := slices.IndexFunc(lines, is(`"acted"`, step))
		if acted < 0 {
			t.Fatalf("step %d did not run:\n%s", step, stderr)
		}
		if !slices.ContainsFunc(lines, is(`"began"`, step+1)) { // unless the kill came late
			succeed(t, os.WriteFile(journals[0], []byte(strings.Join(lines[:acted], "")), 0o600))
		}
	}
	p.mustRun(0, resume...)
	if list, err := p.client.MemberList(within(t)); err != nil || len(list.Members) != 3 || p.status(dead).IsLearner {
		t.Errorf("got members %v, %v", list, err)
	}
}

// TestReplaceMemberThatRestartedEmpty follows the guide for a first node whose data directory was deleted.
func TestReplaceMemberThatRestartedEmpty(t *testing.T) {
	p := newEtcdCluster(t, 3, 0, asStaticPod).patient()
	alone, leader := p.followers()[0], p.leader()
	p.kill(alone)
	succeed(t, os.RemoveAll(alone.Dir))
	alone.Initial = alone.Name + "=http://" + alone.Peer
	p.start(alone)
	p.ready()
	defer p.followManifest(alone)()
	replace := []string{"fix", "etcd-member-replace", "--host-root", alone.root(), "--yes"}
	if _, stderr := p.mustRun(cli.ExitRefused, replace...); !strings.Contains(stderr, "split brain") {
		t.Errorf("got %s", stderr)
	}
	succeed(t, os.Rename(alone.root()+staticetcd.Manifest, alone.root()+staticetcd.StoppedManifest))
	p.given = []string{"http://" + leader.Client}
	p.mustRun(0, replace...)
	if got, want := p.status(alone).Header.ClusterId, p.status(leader).Header.ClusterId; got != want {
		t.Errorf("got cluster %x, want %x", got, want)
	}
}

func TestRemoveOnlyWhatIsDownForItsPeers(t *testing.T) {
	p := newEtcdCluster(t, 3, 0).patient()
	hidden, leader := p.followers()[0], p.leader()
	p.kill(hidden)
	hidden.Advertise, p.given = freeAddr(t), []string{"http://" + leader.Client}
	p.start(hidden)
	p.ready()
	remove := []string{"fix", "etcd-member-remove", "--members", hidden.Name, "--yes"}
	if _, stderr := p.mustRun(cli.ExitRefused, remove...); !strings.Contains(stderr, "but alive") {
		t.Errorf("got %s", stderr)
	}
	p.kill(hidden)
	p.mustRun(0, remove...)
	if list, err := p.client.MemberList(within(t)); err != nil || len(list.Members) != 2 {
		t.Errorf("got members %v, %v", list, err)
	}
}

func TestRestoreRunbookVerifiesTheSnapshot(t *testing.T) {
	p := newEtcdCluster(t, 1, 0, asStaticPod).patient()
	root := p.members[0].root()
	store := func(key, kind string, object interface{ Marshal() ([]byte, error) }) {
		raw, _ := object.Marshal()
		value, _ := (&runtime.Unknown{TypeMeta: runtime.TypeMeta{Kind: kind}, Raw: raw}).Marshal()
		_, err := p.client.Put(within(t), "/registry/"+key, "k8s\x00"+string(value))
		succeed(t, err)
	}
	ca, _, err := cert.GenerateSelfSignedCertKey("kubernetes", nil, nil)
	succeed(t, err)
	store("configmaps/kube-system/kube-root-ca.crt", "ConfigMap", &corev1.ConfigMap{Data: map[string]string{"ca.crt": string(ca)}})
	for _, uid := range []string{"foreign", "genuine"} {
		store("namespaces/kube-system", "Namespace", &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{UID: types.UID(uid)}})
		p.mustRun(0, "fix", "etcd-snapshot", "--yes", "--file", root+"/"+uid)
	}
	genuine, err := os.ReadFile(root + "/genuine")
	succeed(t, err)
	succeed(t, os.WriteFile(root+"/flipped", bytes.ReplaceAll(genuine, []byte("foreign"), []byte("Foreign")), 0o600))
	expect := func(code int, file, want string) {
		t.Helper()
		if stdout, stderr := p.mustRun(code, "etcd", "restore-runbook", file, "--host-root", root); !strings.Contains(stdout+stderr, want) {
			t.Errorf("%s: want %q in\n%s%s", file, want, stdout, stderr)
		}
	}
	expect(0, "/genuine", "HAS QUORUM")
	expect(cli.ExitRefused, "/foreign", "of another cluster")
	expect(cli.ExitRefused, "/flipped", "checksum does not match")
	expect(cli.ExitRefused, "/mnt", "not a regular file")
	p.kill(p.members[0])
	expect(0, "/genuine", "--initial-cluster cp-1=http://"+p.members[0].Peer)
	expect(cli.ExitRefused, "/foreign", "of another cluster")
	succeed(t, os.RemoveAll(p.members[0].Dir))
	expect(cli.ExitRefused, "/genuine", "nothing shows")
	succeed(t, cert.WriteCert(root+"/etc/kubernetes/pki/ca.crt", ca))
	expect(0, "/genuine", "this node's cluster CA")
}
