package recovery

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"
)

// An oracle judges a recovery by etcd's answers and the nodes' files, never by ktriage's output.
type oracle struct {
	*cluster
	required  store                 // the acknowledged writes that existed when the recovery began
	databases []*os.File            // held open, so that a deletion shows wherever they were moved
	strayData map[*node]fs.FileInfo // the directories of the stores that are not the original
}

// newOracle records the starting state, and watches for a second cluster until the test ends.
func newOracle(c *cluster) *oracle {
	o := &oracle{cluster: c, required: store{}, strayData: map[*node]fs.FileInfo{}}
	for _, n := range c.nodes {
		files, err := filepath.Glob(n.path(memberDir + "*/snap/db"))
		must(c.t, err)
		backups, err := filepath.Glob(n.path("/root/*.db"))
		must(c.t, err)
		var holds []string
		for _, file := range append(files, backups...) {
			f, err := os.Open(file)
			must(c.t, err)
			c.t.Cleanup(func() { f.Close() })
			o.databases = append(o.databases, f)
			found := readDatabase(c.t, file)
			maps.DeleteFunc(found, func(key, value string) bool { return value == "" || c.acked[key] != value })
			maps.Copy(o.required, found)
			holds = append(holds, fmt.Sprintf("%d in %s", len(found), strings.TrimPrefix(file, n.root)))
		}
		c.t.Logf("of %d acknowledged writes, %s holds %s", len(c.acked), n.name, strings.Join(holds, ", "))
	}
	for _, n := range c.strays {
		o.strayData[n], _ = os.Stat(n.path(memberDir)) // a member that cannot join may have none
	}
	var watcher sync.WaitGroup
	watcher.Go(func() { o.watch(c.t.Context()) })
	c.t.Cleanup(watcher.Wait)
	return o
}

// readDatabase returns the keys of a copy of a database, or none if it is damaged.
func readDatabase(t *testing.T, file string) (s store) {
	content, err := os.ReadFile(file)
	if err != nil {
		return nil
	}
	file = filepath.Join(t.TempDir(), "db") // etcd holds a lock on the original
	must(t, os.WriteFile(file, content, 0o600))
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if recover() != nil { // bbolt panics on a damaged page
			s = nil
		}
	}()
	db, err := bbolt.Open(file, 0o600, &bbolt.Options{ReadOnly: true})
	if err != nil {
		return nil
	}
	defer db.Close()
	s = store{}
	err = db.View(func(tx *bbolt.Tx) error {
		return tx.Bucket([]byte("key")).ForEach(func(_, record []byte) error {
			var kv mvccpb.KeyValue
			err := proto.Unmarshal(record, &kv)
			s[string(kv.Key)] = string(kv.Value)
			return err
		})
	})
	if err != nil {
		return nil
	}
	return s
}

func (s store) missingIn(other store) (keys []string) {
	for _, key := range slices.Sorted(maps.Keys(s)) {
		if other[key] != s[key] {
			keys = append(keys, key)
		}
	}
	return keys
}

// A view is what a node that has quorum says.
type view struct {
	status
	store   store
	members []member
}

func (v view) leads() bool { return v.Leader == v.Header.Member }

// look asks all nodes at once. One without quorum has no view.
func (c *cluster) look() map[*node]view {
	views := map[*node]view{}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, n := range c.nodes {
		wg.Go(func() {
			var v view
			var err error
			if v.status, err = n.status(); err != nil || v.Leader == "" {
				return
			}
			if v.store, err = n.read(); err != nil {
				return
			}
			if v.members, err = n.members(); err == nil {
				mu.Lock()
				defer mu.Unlock()
				views[n] = v
			}
		})
	}
	wg.Wait()
	return views
}

// watch reports an additional writable cluster that two successive looks show; one look can span an election.
func (o *oracle) watch(ctx context.Context) {
	for before := error(nil); ctx.Err() == nil; time.Sleep(time.Second) {
		now := o.additionalCluster(o.look())
		if now != nil && before != nil {
			o.t.Errorf("oracle: %v", now)
			return
		}
		before = now
	}
}

// additionalCluster counts clusters by their leaders, because a cp-1 that starts alone has
// the original cluster's ID. A stray store of the starting state may serve beside the
// original cluster, but not beside one that the recovery made.
func (o *oracle) additionalCluster(views map[*node]view) error {
	var leaders []string
	var strays, made int
	for n, v := range views {
		if !v.leads() {
			continue
		}
		leaders = append(leaders, n.name)
		dir, _ := os.Stat(n.path(memberDir))
		switch {
		case os.SameFile(dir, o.strayData[n]):
			strays++
		case len(o.required) > 0 && v.store[namespaceKey] != o.acked[namespaceKey]:
			return fmt.Errorf("%s leads a new cluster without the original data", n.name)
		case v.Header.Cluster != o.id:
			made++
		}
	}
	if len(leaders)-strays > 1 || made > 0 && len(leaders) > 1 {
		return fmt.Errorf("%q each lead a writable cluster", leaders)
	}
	return nil
}

// servesOriginalData reports whether some writable cluster has the original kube-system Namespace.
func (o *oracle) servesOriginalData() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(o.look())), func(v view) bool {
		return v.store[namespaceKey] == o.acked[namespaceKey]
	})
}

// oneCluster returns nil if the nodes are the three voters of one cluster.
func (c *cluster) oneCluster() error {
	views := c.look()
	first := views[c.nodes[0]]
	for _, n := range c.nodes {
		switch v, ok := views[n]; {
		case !ok:
			return fmt.Errorf("%s serves no linearizable read", n.name)
		case len(v.members) != 3 || slices.ContainsFunc(v.members, func(m member) bool { return m.IsLearner }):
			return fmt.Errorf("%s has the members %v", n.name, v.members)
		case v.Header.Cluster != first.Header.Cluster || v.Leader != first.Leader:
			return fmt.Errorf("%s and cp-1 have different clusters or leaders", n.name)
		}
	}
	return nil
}

// judge checks the final state.
func (o *oracle) judge() {
	for _, f := range o.databases {
		info, err := f.Stat()
		must(o.t, err)
		if info.Sys().(*syscall.Stat_t).Nlink == 0 {
			o.t.Errorf("oracle: %s was deleted", f.Name())
		}
	}
	if len(o.required) == 0 {
		return
	}
	if err := retry(30*time.Second, func() error { return errors.Join(o.oneCluster(), o.equalHashes()) }); err != nil {
		o.t.Errorf("oracle: not one cluster of three voters: %v", err)
	}
	for n, v := range o.look() {
		if lost := o.required.missingIn(v.store); len(lost) > 0 {
			o.t.Errorf("oracle: %s lacks %d of %d surviving writes: %q", n.name, len(lost), len(o.required), lost)
		}
	}
	for _, n := range o.nodes {
		for _, component := range append(otherComponents(), "etcd") {
			if _, err := os.Stat(n.path(manifestDir + "/" + component + ".yaml")); err != nil {
				o.t.Errorf("oracle: %s has no %s manifest", n.name, component)
			}
		}
	}
}

// equalHashes writes a key and compares the members at its revision.
func (o *oracle) equalHashes() error {
	if err := o.nodes[0].put("/oracle", "writable"); err != nil {
		return err
	}
	hashes := map[string]bool{}
	for _, n := range o.nodes {
		var r struct {
			status
			Hash uint32
		}
		if _, err := n.read(); err != nil { // it has then applied the write
			return err
		}
		if err := n.call("maintenance/hashkv", object{}, &r); err != nil {
			return err
		}
		hashes[fmt.Sprintf("%d at revision %s", r.Hash, r.Header.Revision)] = true
	}
	if len(hashes) > 1 {
		return fmt.Errorf("the KV hashes differ: %v", hashes)
	}
	return nil
}
