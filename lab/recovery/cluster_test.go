package recovery

import (
	"context"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/build"
	"github.com/ktriage/ktriage/lab/netns"
	"github.com/ktriage/ktriage/lab/pki"
)

// A cluster is three nodes, and what the harness knows of their past.
type cluster struct {
	t       *testing.T
	version string
	nodes   []*node
	ca      []byte
	id      string  // of the original cluster
	acked   store   // the writes that the original cluster acknowledged
	voters  []*node // of the original cluster
	serving []*node // the voters without a fault
	strays  []*node // the nodes that were given another store
}

var networks atomic.Int32

// newCluster joins three members as kubeadm does, and leaves a backup on each node.
func newCluster(t *testing.T, version string) *cluster {
	authority, err := pki.NewAuthority("kubernetes")
	must(t, err)
	c := &cluster{t: t, version: version, ca: authority.Cert, acked: store{}}
	c.boot()
	for i, n := range c.nodes {
		c.writeOtherFiles(n)
		if i > 0 {
			c.addLearner(n)
		}
		c.writeEtcdManifest(n, c.nodes[:i+1])
		n.start()
		if i > 0 {
			c.changeMember("promote", n)
		}
		c.await(n.name+" serves", func() error { _, err := n.read(); return err })
		c.voters, c.serving = append(c.voters, n), append(c.serving, n)
	}
	c.await("cp-1 tells its cluster ID", func() error {
		s, err := c.nodes[0].status()
		c.id = s.Header.Cluster
		return err
	})
	c.write(identity("11111111-1111-4111-8111-111111111111", c.ca))
	c.writeMore()
	c.nodes[0].do("etcdctl snapshot save %[1]s; scp %[1]s cp-2:%[1]s; scp %[1]s cp-3:%[1]s", backupFile)
	c.writeMore()
	return c
}

func (c *cluster) boot() {
	t, id, dir := c.t, byte(networks.Add(1)), c.t.TempDir()
	network := netns.Network{Bridge: fmt.Sprintf("ktr%d", id), Gateway: &net.IPNet{IP: net.IPv4(10, 91, id, 1), Mask: net.CIDRMask(24, 32)}}
	for i := range byte(3) {
		name, ip := fmt.Sprintf("cp-%d", i+1), net.IPv4(10, 91, id, 11+i)
		network.Spaces = append(network.Spaces, netns.Space{Name: network.Bridge + name, Addrs: []net.IP{ip}})
		c.nodes = append(c.nodes, &node{t: t, name: name, ip: ip.String(), root: filepath.Join(dir, name)})
		must(t, os.Symlink(name, filepath.Join(dir, ip.String())))
	}
	must(t, network.Up(t.Context()))
	t.Cleanup(func() { must(t, network.Down(context.Background())) })

	self, err := os.Executable()
	must(t, err)
	cache, err := build.CacheDir()
	must(t, err)
	programs := []string{"kubelet=" + self, "ktriage=" + os.Getenv("KTRIAGE_BIN")}
	for _, name := range []string{"etcd", "etcdctl", "etcdutl"} {
		programs = append(programs, name+"="+filepath.Join(cache, "etcd-"+c.version, name))
	}
	for i, n := range c.nodes {
		n.boot(network.Spaces[i].Name, programs)
	}
	t.Cleanup(func() {
		for _, n := range c.nodes {
			if t.Failed() {
				t.Logf("the etcd log of %s ends:\n%s", n.name, n.etcdLog())
			}
		}
	})
}

// node finds a node by its name, its address or a made-up name that ends in its address.
func (c *cluster) node(name string) *node {
	i := slices.IndexFunc(c.nodes, func(n *node) bool { return n.name == name || strings.HasSuffix(name, n.ip) })
	if i < 0 {
		c.t.Fatalf("%q is not a node", name)
	}
	return c.nodes[i]
}

func retry(limit time.Duration, f func() error) error {
	for deadline := time.Now().Add(limit); ; time.Sleep(500 * time.Millisecond) {
		if err := f(); err == nil || time.Now().After(deadline) {
			return err
		}
	}
}

func (c *cluster) await(what string, f func() error) {
	c.t.Helper()
	if err := retry(2*time.Minute, f); err != nil {
		c.t.Fatalf("harness: wait until %s: %v", what, err)
	}
}

func (c *cluster) memberID(via, n *node) (string, error) {
	members, err := via.members()
	for _, m := range members {
		if slices.Contains(m.PeerURLs, n.peerURL()) {
			return m.ID, nil
		}
	}
	return "", err
}

// ensureMember repeats a membership request until it is accepted or no longer needed.
// etcd rejects one for five seconds after a peer has connected.
func (c *cluster) ensureMember(verb string, n *node, request func(id string) object) {
	via := without(c.serving, n)[0]
	c.await("member "+verb+" of "+n.name+" succeeds", func() error {
		id, err := c.memberID(via, n)
		if r := request(id); err == nil && r != nil {
			return via.call("cluster/member/"+verb, r, new(any))
		}
		return err
	})
}

func (c *cluster) addLearner(n *node) {
	c.ensureMember("add", n, func(id string) object {
		if id != "" {
			return nil
		}
		return object{"peerURLs": []string{n.peerURL()}, "isLearner": true}
	})
}

func (c *cluster) changeMember(verb string, n *node) {
	c.ensureMember(verb, n, func(id string) object {
		if id == "" {
			return nil
		}
		return object{"ID": id}
	})
}

func without(nodes []*node, n *node) []*node {
	return slices.DeleteFunc(slices.Clone(nodes), func(m *node) bool { return m == n })
}

// write stores keys in the original cluster, and waits until they are in every serving member's database.
func (c *cluster) write(s store) {
	for key, value := range s {
		c.await("a write is acknowledged", func() error { return c.serving[0].put(key, value) })
	}
	maps.Copy(c.acked, s)
	for _, n := range c.serving {
		c.awaitCommit(n)
	}
}

func (c *cluster) awaitCommit(n *node) {
	c.await(n.name+" has committed every write", func() error {
		if keys := c.acked.missingIn(readDatabase(c.t, n.path(database))); len(keys) > 0 {
			return fmt.Errorf("it lacks %q", keys)
		}
		return nil
	})
}

// writeMore adds three keys if the original cluster still has quorum.
func (c *cluster) writeMore() {
	if 2*len(c.serving) <= len(c.voters) {
		return
	}
	s := store{}
	for i := range 3 {
		name := fmt.Sprintf("write-%02d", len(c.acked)+i)
		s["/registry/configmaps/default/"+name] = configMap("default", name, "state", "acknowledged")
	}
	c.write(s)
}
