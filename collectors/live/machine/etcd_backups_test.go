package machine

import (
	"slices"
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func TestOnlySavedSnapshotsCountAsBackups(t *testing.T) {
	got := sourceWith(t, map[string]string{
		"/var/lib/etcd/member/snap/db":          "in use",
		"/var/lib/etcd/member.old/0.db":         "moved aside",
		"/var/lib/etcd/restored/member/snap/db": "restored",
		"/var/lib/etcd/wal/0.wal":               "in use",
		"/var/lib/etcd/mixed/a.db":              "1",
		"/var/lib/etcd/mixed/notes":             "1",
		"/var/lib/etcd/backup/monday.db":        "123",
		"/var/lib/etcd/backup/tuesday.db.part":  "12",
		"/var/lib/etcd/a.db":                    "1",
	}).backupsBeside("/var/lib/etcd")
	want := []host.SavedSnapshots{{Path: "/var/lib/etcd/backup", Files: 2, Size: 5}, {Path: "/var/lib/etcd/a.db", Files: 1, Size: 1}}
	if !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
