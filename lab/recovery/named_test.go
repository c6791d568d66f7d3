package recovery

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/build"
)

// New data does not cure a configuration error: a replacement would trade a voter for a dead learner.
func TestUnknownFlagIsRefused(t *testing.T) {
	needLab(t)
	t.Parallel()
	for i, version := range versions() {
		if testing.Short() && i > 0 {
			break
		}
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, version)
			o, n := &operator{cluster: c}, c.nodes[2]
			id, err := c.memberID(c.nodes[0], n)
			must(t, err)
			n.do(`sed 's/^    - etcd$/&\n    - --no-such-flag=1/' %s >/root/edited; mv /root/edited %[1]s`, etcdManifest)
			c.await("etcd rejects the flag", func() error {
				if n.bash("grep -rq 'flag provided but not defined' /var/log/pods").exit != 0 {
					return errors.New("no log says so")
				}
				return nil
			})
			time.Sleep(settleTime) // nothing but the flag may be left to refuse for

			const exitRefused = 4
			if out := o.show(n, replaceCommand); out.exit != exitRefused || !strings.Contains(out.stderr, "no-such-flag") {
				t.Errorf("got exit code %d, want %d and the name of the flag", out.exit, exitRefused)
			}
			if got, err := c.memberID(c.nodes[0], n); got != id {
				t.Fatalf("got member ID %q (%v), want %q", got, err, id)
			}
			n.do("sed /no-such-flag/d %s >/root/edited; mv /root/edited %[1]s", etcdManifest)
			c.await("the member returns with its data", c.oneCluster)
		})
	}
}

func TestReplacementBegunByRelease(t *testing.T) {
	needLab(t)
	t.Parallel()
	for step, label := range halfReplaced.labels() {
		if testing.Short() && step != afterMoveData {
			continue
		}
		t.Run(label, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, versions()[step&1])
			o, n := &operator{cluster: c}, c.nodes[0] // whose manifest names no peer
			c.inject(n, fault{halfReplaced, step})
			c.writeMore()
			o.wantUnfinished(n, true)
			t.Log(o.recoverAndJudge(n))
		})
	}
}

func TestRestoreBegunByRelease(t *testing.T) {
	needLab(t)
	t.Parallel()
	for i, tt := range []struct {
		version string
		steps   [3]int // the last one done on each node
	}{
		{build.Default.OldEtcd, [3]int{2, 2, 2}},
		{build.EarlyEtcd, [3]int{1, 1, 1}},
		{build.Default.OldEtcd, [3]int{3, 2, 2}},
		{build.EarlyEtcd, [3]int{3, 3, 3}},
	} {
		if testing.Short() && i > 0 {
			break
		}
		t.Run(fmt.Sprint("after steps ", tt.steps), func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, tt.version)
			for _, n := range c.nodes[1:] {
				c.inject(n, fault{corrupt, damagedWAL})
				c.writeMore()
			}
			c.nodes[0].do("etcdctl snapshot save %[1]s; scp %[1]s cp-2:%[1]s; scp %[1]s cp-3:%[1]s", "/root/etcd.db")
			for step := 1; step <= 3; step++ {
				for i, n := range c.nodes {
					if step <= tt.steps[i] {
						c.releaseRestoreStep(n, step)
					}
				}
			}
			o := &operator{cluster: c}
			for i, n := range c.nodes {
				if tt.steps[i] > 1 { // the release's step 1 stops nothing and holds no manifest
					o.wantUnfinished(n, true)
				}
			}
			t.Log(o.recoverAndJudge(c.nodes[0]))
		})
	}
}

// releaseRestoreStep leaves the files that a step of release 8816147b's runbook leaves.
func (c *cluster) releaseRestoreStep(n *node, step int) {
	const staged, held = "/var/lib/etcd/ktriage-restore-" + releaseStamp, "/etc/kubernetes/ktriage-restore-" + releaseStamp
	switch step {
	case 1:
		n.do("etcdutl snapshot restore /root/etcd.db --data-dir %s --name %s --initial-advertise-peer-urls %s --initial-cluster %s "+
			"--initial-cluster-token restore-%s --bump-revision 1000000000 --mark-compacted",
			staged, n.name, n.peerURL(), initialCluster(c.nodes), releaseStamp)
	case 2:
		must(c.t, os.Mkdir(n.path(held), 0o755))
		n.do("mv %s/*.yaml %s/", manifestDir, held)
		n.stop()
		n.start()
	case 3:
		n.do("mv %[1]s %[1]s.ktriage-%[2]s; mv %[3]s/member %[1]s; rmdir %[3]s; mv %[4]s/etcd.yaml %[5]s/; systemctl restart kubelet",
			memberDir, releaseStamp, staged, held, manifestDir)
	}
}
