package machine

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/ktriage/ktriage/collectors/host"
)

// snapshotAt returns a snapshot with one object, which was written at a revision.
func snapshotAt(t *testing.T, revision int64) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "db")
	db, err := bolt.Open(file, 0o600, &bolt.Options{NoSync: true})
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(tx *bolt.Tx) error {
		_, errMeta := tx.CreateBucket([]byte("meta"))
		keys, errKeys := tx.CreateBucket([]byte("key"))
		key := []byte{8: '_', 16: 0}
		binary.BigEndian.PutUint64(key, uint64(revision))
		value, err := proto.Marshal(&mvccpb.KeyValue{Key: []byte("/registry/pods/a/b"), ModRevision: revision, Value: []byte("{}")})
		return errors.Join(errMeta, errKeys, err, keys.Put(key, value))
	})
	errClose := db.Close()
	content, errRead := os.ReadFile(file)
	if err := errors.Join(err, errClose, errRead); err != nil {
		t.Fatal(err)
	}
	sum := sha256.Sum256(content)
	return string(content) + string(sum[:])
}

func TestTheNewestIntactSnapshotIsFound(t *testing.T) {
	old, recent := snapshotAt(t, 100), snapshotAt(t, 200)
	const deep = "/srv/nfs/a/b/c/d/e/monday"
	for name, tt := range map[string]struct {
		files     [][2]string // the oldest first
		best      string
		rival     string
		emptiedAt time.Time
		skipped   []host.SnapshotState
	}{
		"the newest": {files: [][2]string{{"/var/backups/etcd/1.db", old}, {"/root/before-upgrade", recent}}, best: "/root/before-upgrade"},
		"the newest is cut short": {
			files: [][2]string{{"/backup/etcd-1.db", old}, {"/backup/etcd-2.db", recent[:len(recent)-1000]}},
			best:  "/backup/etcd-1.db", skipped: []host.SnapshotState{host.SnapshotDamaged},
		},
		"an old one was copied": {files: [][2]string{{"/backup/a.db", recent}, {"/root/copy.db", old}}, best: "/root/copy.db", rival: "/backup/a.db"},
		"the job has saved the empty database": {
			files:     [][2]string{{"/backup/1.db", recent}, {"/backup/2.db", old}, {"/backup/3.db", old}, {"/backup/4.db", old}},
			emptiedAt: time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC),
			best:      "/backup/1.db", skipped: slices.Repeat([]host.SnapshotState{host.SnapshotAfterLoss}, 3),
		},
		"the newest is compressed": {
			files: [][2]string{{"/backup/a.db", old}, {"/backup/etcd-2.db.gz", recent}},
			best:  "/backup/a.db", skipped: []host.SnapshotState{host.SnapshotCompressed},
		},
		"the hostPath of a CronJob": {files: [][2]string{{"/opt/volumes/pvc-1_etcd/a/b/c", old}}, best: "/opt/volumes/pvc-1_etcd/a/b/c"},
		"the script of a cron job": {
			files: [][2]string{
				{"/etc/cron.d/nightly", "0 2 * * * root /opt/save.sh"},
				{"/opt/save.sh", "etcdctl snapshot save /srv/nfs/a/b/c/d/e/day-$(date +%F)"},
				{deep, old},
			},
			best: deep,
		},
		"only the member's own database": {files: [][2]string{{"/var/lib/etcd/member/snap/db", recent}, {deep, old}}},
	} {
		files := map[string]string{}
		for _, file := range tt.files {
			files[file[0]] = file[1]
		}
		s := sourceWith(t, files)
		for i, file := range tt.files {
			saved := time.Date(2026, 1, 1+i, 0, 0, 0, 0, time.UTC)
			if err := os.Chtimes(s.at(file[0]), saved, saved); err != nil {
				t.Fatal(err)
			}
		}
		found := s.findSnapshots(t.Context(), tt.emptiedAt)
		var best, rival string
		if found.Rival != nil {
			rival = found.Rival.Path
		}
		if rival != tt.rival {
			t.Errorf("%s: got the rival %q, want %q", name, rival, tt.rival)
		}
		if found.Best != nil {
			best = found.Best.Path
		}
		hasState := func(file host.SnapshotFile, state host.SnapshotState) bool { return file.State == state }
		if best != tt.best || !slices.EqualFunc(found.Skipped, tt.skipped, hasState) {
			t.Errorf("%s: got %q and the skipped %+v, want %q and %q", name, best, found.Skipped, tt.best, tt.skipped)
		}
	}
}

func TestTheLargestFilesAreNeverEtcdsOwn(t *testing.T) {
	kib := func(n int) string { return strings.Repeat("x", n<<10) }
	s := sourceWith(t, map[string]string{
		"/var/lib/etcd/member/snap/db":     kib(900),
		"/var/lib/etcd/member/wal/0.wal":   kib(900),
		"/var/lib/etcd/member.old/snap/db": kib(900),
		"/var/lib/etcd/core.1":             kib(100),
		"/var/lib/etcd/core.2":             kib(80),
		"/var/lib/containerd/layer":        kib(900),
		"/var/log/audit/1.log":             kib(200),
		"/var/log/audit/2.log":             kib(200),
		"/var/tmp/dump":                    kib(300),
		"/var/tmp/note":                    kib(1),
	})
	var got []string
	for _, large := range s.largestFiles(t.Context(), host.Place{Path: "/var/lib/etcd", Mount: "/var", Size: 4 << 20}, true) {
		got = append(got, large.Path)
	}
	if want := []string{"/var/log/audit", "/var/tmp/dump", "/var/lib/etcd/core.1", "/var/lib/etcd/core.2"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestManySmallBackupsAreOneLargeDirectory(t *testing.T) {
	// wal has the checksum and the metadata record with which etcd 3.6 begins a WAL file.
	wal := func(member string) string {
		return "\x04\x00\x00\x00\x00\x00\x00\x84\x08\x04\x10\x00\x00\x00\x00\x00" +
			"\x0a\x00\x00\x00\x00\x00\x00\x86\x08\x01\x10\x00\x1a\x04\x08" + member + "\x10\x07\x00\x00\x00\x00\x00\x00"
	}
	files := map[string]string{}
	addMember := func(dir, id string, kib int) {
		files[dir+"/member/wal/0.wal"] = wal(id)
		files[dir+"/member/snap/db"] = strings.Repeat("x", kib<<10)
	}
	addMember("/data/etcd", "a", 900)
	addMember("/data/etcd.old", "a", 900)
	addMember("/data/other/events", "b", 900)
	files["/data/runtime/io.containerd.metadata.v1.bolt/meta.db"] = strings.Repeat("x", 900<<10)
	files["/data/volumes/pvc-1234_shop_db/table"] = strings.Repeat("x", 900<<10)
	for _, day := range []string{"1", "2", "3", "4", "5", "6"} {
		addMember("/data/copies/"+day, "a", 20)
		files["/data/other/snapshots/"+day+"/etcd.db"] = strings.Repeat("x", 16<<10)
	}
	s := sourceWith(t, files)
	for listsCopies, want := range map[bool][]string{true: {"/data/copies", "/data/other/snapshots"}, false: {"/data/other/snapshots"}} {
		var got []string
		for _, large := range s.largestFiles(t.Context(), host.Place{Path: "/data/etcd", Mount: "/data", Size: 4 << 20}, listsCopies) {
			got = append(got, large.Path)
		}
		if !slices.Equal(got, want) {
			t.Errorf("with copies: %v: got %q, want %q", listsCopies, got, want)
		}
	}

	files = map[string]string{}
	addMember("/data/etcd", "a", 900)
	addMember("/data/copies/1", "a", 900)
	got := sourceWith(t, files).largestFiles(t.Context(), host.Place{Path: "/data/etcd", Mount: "/data", Size: 4 << 20}, true)
	if len(got) != 1 || got[0].Path != "/data/copies/1/member" {
		t.Errorf("got %+v, want the whole copy", got)
	}
}

func TestASearchThatRunsOutOfTimeIsIncomplete(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if found := newSource(Config{Root: t.TempDir()}, nil).findSnapshots(ctx, time.Time{}); !found.Incomplete {
		t.Errorf("got %+v", found)
	}
}

func TestTheLargestFilesMayBeOutsideABindMount(t *testing.T) {
	large := strings.Repeat("x", 300<<10)
	s := sourceWith(t, map[string]string{
		"/var/lib/etcd/member/snap/db":      "x",
		"/data/k8s/etcd/unreadable":         "x",
		"/data/k8s/etcd.old/member/snap/db": large,
		"/data/k8s/1.log":                   large,
		"/data/k8s/2.log":                   large,
		"/var/lib/docker/volumes/db":        large,
	})
	placeWith := func(wider string) host.Place {
		mounts := host.ParseMounts([]byte(strings.ReplaceAll(`20 1 8:1 / ROOT rw - ext4 /dev/sda1 rw
21 20 8:17 / ROOT/hidden rw - ext4 /dev/sdb1 rw
22 21 0:40 / ROOT/hidden rw - tmpfs tmpfs rw
23 20 8:17 /k8 ROOT/mnt/k8 rw - ext4 /dev/sdb1 rw
24 20 8:17 / ROOT`+wider+` rw - ext4 /dev/sdb1 rw
25 20 8:17 /k8s/etcd ROOT/var/lib/etcd rw - ext4 /dev/sdb1 rw
`, "ROOT", s.config.Root)))
		p := host.Place{Path: "/var/lib/etcd", Mount: "/var/lib/etcd", Size: 4 << 20}
		p.Whole, p.InWhole = s.wholeOf(mounts, mounts[len(mounts)-1], s.at(p.Path))
		return p
	}
	var got []string
	for _, large := range s.largestFiles(t.Context(), placeWith("/data"), true) {
		got = append(got, large.Path)
	}
	if want := []string{"/data/k8s/1.log", "/data/k8s/2.log"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if p := placeWith("/var/lib/docker"); p.Whole != "" {
		t.Errorf("the search would enter %s", p.Whole)
	}
}
