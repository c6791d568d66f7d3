package recovery

import (
	"strings"
	"testing"
)

// TestRestoreWithAnotherHostPath has cp-2's data where a restore by the Kubernetes guide leaves it: only the
// volume's hostPath is changed.
func TestRestoreWithAnotherHostPath(t *testing.T) {
	needLab(t)
	t.Parallel()
	for _, tt := range []struct {
		name, members string
		newer         bool // cp-2 has writes that the snapshot lacks
	}{
		{"left out with newer data", "cp-1,cp-3", true},
		{"left out", "cp-1,cp-3", false},
		{"restored", "cp-1,cp-2,cp-3", false},
	} {
		if testing.Short() && !tt.newer {
			continue
		}
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, versions()[0])
			o, moved := &operator{cluster: c}, c.nodes[1]
			moved.stop()
			moved.do("mv /var/lib/etcd /var/lib/etcd-moved; sed -i 's|path: /var/lib/etcd$|&-moved|' %s", etcdManifest)
			moved.start()
			c.await("cp-2 returns", c.oneCluster)
			c.nodes[0].do("etcdctl snapshot save /root/etcd.db")
			if tt.newer {
				c.inject(c.nodes[0], fault{corrupt, damagedMeta})
				c.await("a write is acknowledged", func() error {
					return moved.put("/registry/configmaps/default/newer", configMap("default", "newer", "state", "acknowledged"))
				})
				moved.do("etcdctl defrag") // commits the backend
				c.inject(c.nodes[2], fault{corrupt, damagedMeta})
			}

			stops, damaged := 0, 0
			for _, b := range parseRunbook(o.show(c.nodes[0], "ktriage etcd restore-runbook /root/etcd.db --members "+tt.members).stdout) {
				n := c.node(b.node)
				out := n.bash(unattended(b.script))
				withConsent := "export " + discardVariable + "=yes\n" + unattended(b.script)
				switch {
				case n == moved && strings.Contains(out.stderr, "/var/lib/etcd-moved/member/snap/db has writes"):
					stops++
					out = n.bash(withConsent)
				case n != moved && strings.Contains(out.stderr, "/var/lib/etcd/member/snap/db cannot be compared"):
					damaged++
					out = n.bash(withConsent)
				}
				if out.exit != 0 {
					t.Fatalf("step %d on %s:\n%s%s", b.step, n.name, out.stdout, out.stderr)
				}
				if b.step == 6 {
					o.settle()
				}
			}
			if tt.newer != (stops == 1) {
				t.Errorf("the steps stopped %d times for the data of cp-2", stops)
			}
			if tt.newer && damaged != 2 || !tt.newer && damaged != 0 {
				t.Errorf("the steps stopped %d times for the damaged databases of cp-1 and cp-3", damaged)
			}
			c.await("the nodes form one cluster", c.oneCluster)
			moved.do("ls /var/lib/etcd-moved/member.ktriage-*/snap/db; [ ! -e /var/lib/etcd ]")
		})
	}
}
