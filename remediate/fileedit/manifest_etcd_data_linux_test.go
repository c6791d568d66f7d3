package fileedit

import (
	"encoding/binary"
	"os"
	"strings"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"
)

const etcdManifest, useData = manifests + "etcd.yaml", "manifest etcd --use-data "

// newUnmountedRig returns a node whose etcd has its --data-dir on no volume. That directory has data on the node.
func newUnmountedRig(t *testing.T, flags ...string) *serviceRig {
	r := newServiceRig(t, "/restored/member/wal/0.wal", "")
	r.must(r.openDatabase("/var/lib/etcd", 90, "a").Close())
	r.must(r.openDatabase("/restored", 70, "a").Close())
	r.allowSmall = true
	text := r.Manifest("etcd", append(flags, "--cert-file=/etc/kubernetes/scheduler.conf")...)
	r.must(r.Write(etcdManifest, strings.Replace(text, "--data-dir=/var/lib/etcd", "--data-dir=/restored", 1)))
	return r
}

// openDatabase creates the database of a data directory, with one write and some members. It is locked until it is closed.
func (r *rig) openDatabase(dir string, revision int64, members ...string) *bolt.DB {
	r.must(r.Write(databaseIn(dir), ""))
	db, err := bolt.Open(r.Root+databaseIn(dir), 0o600, nil)
	r.must(err)
	write, err := proto.Marshal(&mvccpb.KeyValue{Key: []byte("/a"), ModRevision: revision})
	r.must(err)
	key := append(binary.BigEndian.AppendUint64(nil, uint64(revision)), "_\x00\x00\x00\x00\x00\x00\x00\x00"...)
	buckets := map[string]map[string][]byte{"meta": nil, "key": {string(key): write}, "members": {}}
	for _, id := range members {
		buckets["members"][id] = []byte("{}")
	}
	r.must(db.Update(func(tx *bolt.Tx) error {
		for name, entries := range buckets {
			bucket, err := tx.CreateBucket([]byte(name))
			r.must(err)
			for key, value := range entries {
				r.must(bucket.Put([]byte(key), value))
			}
		}
		return nil
	}))
	return db
}

func TestASoleMemberWithoutAVolumeIsGivenItsData(t *testing.T) {
	r := newUnmountedRig(t)
	r.must(r.fix("manifest kube-apiserver --set-flag v=2")) // it starts the pods
	server := r.Container("kube-apiserver")
	r.must(r.fix(useData + "/restored"))
	r.says("WARNING: /restored ends at revision 70, and /var/lib/etcd at 90")
	r.says("etcd and its clients are healthy")
	if r.Container("kube-apiserver") == server {
		t.Error("the API server was not restarted")
	}
	r.says("it cannot be undone")
	for _, want := range []string{"--data-dir=/var/lib/etcd\n", "path: /restored", "type: Directory"} {
		if got := r.text(etcdManifest); !strings.Contains(got, want) {
			t.Errorf("the manifest lacks %q:\n%s", want, got)
		}
	}
	r.fails(r.undo(), "empty database")
}

func TestUnsuitableDataIsRefused(t *testing.T) {
	r := newUnmountedRig(t)
	before := r.text(etcdManifest)
	r.must(os.Remove(r.Root + databaseIn("/var/lib/etcd")))
	r.fails(r.fix(useData+"/var/lib/etcd"), "is not the data directory")
	r.fails(r.fix(useData+"/restored"), "may have other members")
	r.fails(r.fix("manifest etcd --set-flag data-dir=/var/lib/etcd"), "other data")

	r.must(r.Write("/tmp/restored/member/wal/0.wal", ""))
	r.must(r.openDatabase("/tmp/restored", 70, "a").Close())
	r.fails(r.fix(useData+"/tmp/restored"), "temporary directory")

	inUse := r.openDatabase("/restored", 70, "a")
	r.fails(r.fix(useData+"/restored"), "another etcd is running")
	r.must(inUse.Close())

	r.must(r.openDatabase("/var/lib/etcd", 90, "a", "b", "c").Close())
	r.fails(r.fix(useData+"/restored"), "a cluster with 3 members")
	r.holds(etcdManifest, before)
	r.must(r.fix(useData + "/var/lib/etcd")) // the member's own data
	r.fails(r.fix(useData+"/restored"), "may have data on a volume")
}

func TestAMemberWithPeersIsNotGivenOtherData(t *testing.T) {
	r := newUnmountedRig(t, "--initial-cluster=cp-1=https://a,cp-2=https://b")
	r.fails(r.fix(useData+"/restored"), "other members")
}

func TestEtcdKeepsItsDataIfAClientFails(t *testing.T) {
	r := newUnmountedRig(t)
	r.runner.Timeout = 3 * time.Second
	r.at["verifying"] = func() error { return r.Write(manifests+"kube-scheduler.yaml", r.Manifest("kube-scheduler", "--crash")) }
	r.must(r.fix(useData + "/restored"))
	r.says("etcd is healthy, but kube-scheduler is not yet")
}

func TestEtcdNeverReturnsToTheEmptyDatabase(t *testing.T) {
	r := newUnmountedRig(t, "--unready")
	r.runner.Timeout = time.Second
	err := r.fix(useData + "/restored")
	r.fails(err, "NOT restored: the previous manifest would start etcd with an empty database")
	r.fails(err, "restart the API server")
	r.fails(r.undo(), "empty database")
	if got := r.text(etcdManifest); !strings.Contains(got, "path: /restored") {
		t.Errorf("the manifest was restored:\n%s", got)
	}
}
