package recovery

import (
	"fmt"
	"slices"
	"time"
)

// A state is the condition of a member when the recovery begins.
type state int

const (
	healthy state = iota
	stopped
	corrupt
	restartedEmpty
	restoredAlone
	learner
	isolated
	halfReplaced
	states
)

// The variants of the states.
const (
	canReturn, cannotReturn                                = 0, 1
	damagedWAL, damagedMeta, damagedPages                  = 0, 1, 2
	noNewUID, newUID                                       = 0, 1
	notBumped, bumped                                      = 0, 1
	afterStop, afterRemove, afterMoveData, afterAddLearner = 0, 1, 2, 3
)

// labels names the variants of a state.
func (s state) labels() []string {
	return [states][]string{
		healthy:        {"healthy"},
		stopped:        {"stopped", "stopped until the end"},
		corrupt:        {"corrupt WAL", "corrupt meta pages", "corrupt data pages"},
		restartedEmpty: {"empty", "empty with new UID"},
		restoredAlone:  {"restored alone", "restored alone, bumped"},
		learner:        {"learner"},
		isolated:       {"isolated", "isolated until the end"},
		halfReplaced:   {"replaced up to stop", "replaced up to remove", "replaced up to move-data", "replaced up to add-learner"},
	}[s]
}

// A fault is a state and its variant.
type fault struct {
	state   state
	variant int
}

// allFaults begins with healthy.
func allFaults() (all []fault) {
	for s := range states {
		for variant := range s.labels() {
			all = append(all, fault{s, variant})
		}
	}
	return all
}

func (f fault) String() string { return f.state.labels()[f.variant] }

func (f fault) removesVoter() bool {
	return f.state == learner || f.state == halfReplaced && f.variant >= afterRemove
}

func (f fault) addsLearner() bool {
	return f.state == learner || f == fault{halfReplaced, afterAddLearner}
}

// repairable reports whether the operator can bring the node back before the end.
func (f fault) repairable() bool {
	return f != fault{stopped, cannotReturn} && f != fault{isolated, cannotReturn}
}

// releaseStamp names the files of a recovery that release 8816147b began.
const releaseStamp = "20260102T030405.000Z"

// inject puts a member of the original cluster into a state.
func (c *cluster) inject(n *node, f fault) {
	switch f.state {
	case healthy:
		return
	case stopped:
		n.stop()
	case corrupt:
		n.stop()
		n.damage(f.variant)
		n.start()
	case restartedEmpty:
		c.restartEmpty(n, f.variant)
	case restoredAlone:
		c.restoreAlone(n, f.variant)
	case learner:
		c.remove(n) // while it votes: it may be one of two
		n.stop()
		n.do("rm -r %s", memberDir)
		c.addLearner(n)
		c.writeEtcdManifest(n, append(slices.Clone(c.voters), n))
		n.start()
		c.awaitCommit(n)
	case isolated:
		n.peerRules("add")
	case halfReplaced:
		c.halfReplace(n, f.variant)
	}
	c.serving = without(c.serving, n)
}

func (c *cluster) remove(n *node) {
	c.changeMember("remove", n)
	c.voters = without(c.voters, n)
}

func (n *node) damage(variant int) {
	const fill = `head -c %d /dev/zero | tr '\0' w | dd of=%s bs=4096 seek=%d oflag=seek_bytes conv=notrunc status=none`
	switch variant {
	case damagedWAL: // the first record, which etcd cannot repair
		n.do("for wal in %s/wal/*.wal; do "+fill+"; done", memberDir, 4, "$wal", 8)
	case damagedMeta:
		n.do(fill, 2*4096, database, 0)
	case damagedPages:
		n.do(fill, 64*4096, database, 2*4096)
	}
}

// restartEmpty deletes the data. Only cp-1, whose manifest lists no peer, then serves a new store.
func (c *cluster) restartEmpty(n *node, variant int) {
	n.stop()
	n.do("rm -r %s", memberDir)
	n.start()
	c.strays = append(c.strays, n)
	if n == c.nodes[0] && variant == newUID {
		c.fillEmptyStore(n)
	}
}

// fillEmptyStore does what the API server does on an empty store. The old leader's
// heartbeats can crash the member first, so they are dropped meanwhile.
func (c *cluster) fillEmptyStore(n *node) {
	n.peerRules("add")
	for key, value := range identity("22222222-2222-4222-8222-222222222222", c.ca) {
		c.await("the empty store takes a write", func() error { return n.put(key, value) })
	}
	c.await("the empty store commits", func() error {
		if s := readDatabase(c.t, n.path(database)); len(s) < 2 {
			return fmt.Errorf("it has %d keys", len(s))
		}
		return nil
	})
	n.peerRules("delete")
}

func (c *cluster) restoreAlone(n *node, variant int) {
	flags := ""
	if variant == bumped {
		flags = "--bump-revision 1000000000 --mark-compacted"
	}
	n.stop()
	n.do("rm -r /var/lib/etcd; etcdutl snapshot restore %s --data-dir /var/lib/etcd --name %s --initial-cluster %s --initial-advertise-peer-urls %s %s",
		backupFile, n.name, initialCluster([]*node{n}), n.peerURL(), flags)
	n.start()
	c.strays = append(c.strays, n)
}

// halfReplace leaves what etcd-member-replace of release 8816147b leaves of a member with a damaged WAL.
func (c *cluster) halfReplace(n *node, step int) {
	c.inject(n, fault{corrupt, damagedWAL})
	if len(c.serving) > 0 {
		n.do("mkdir -p /var/lib/ktriage/snapshots; etcdctl --endpoints %s:2379 snapshot save /var/lib/ktriage/snapshots/etcd-%s.db",
			c.serving[0].ip, time.Now().UTC().Format("20060102T150405Z"))
	}
	n.do("systemctl stop kubelet; mv %s %s; crictl stop etcd; systemctl start kubelet", etcdManifest, stoppedManifest)
	if step >= afterRemove {
		c.remove(n)
	}
	if step >= afterMoveData {
		n.do("mv %s %[1]s.ktriage-%s", memberDir, releaseStamp)
	}
	if step >= afterAddLearner {
		c.addLearner(n)
	}
}
