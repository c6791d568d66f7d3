package integration

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/ktriage/ktriage/internal/cli"
	"github.com/ktriage/ktriage/internal/live/boltfile"
)

// overwrite damages a file.
func overwrite(t *testing.T, pattern string, offset int64, size int) {
	t.Helper()
	files, _ := filepath.Glob(pattern)
	f, err := os.OpenFile(files[0], os.O_WRONLY, 0)
	succeed(t, err)
	defer f.Close()
	_, err = f.WriteAt(bytes.Repeat([]byte{0x55}, size), offset)
	succeed(t, err)
}

// An earlier database beside the whole WAL is what a member leaves that is killed before its next backend commit.
func TestWritesThatAreOnlyInTheWAL(t *testing.T) {
	p := newEtcdCluster(t, 1, 0, asStaticPod).patient()
	m := p.members[0]
	database, wal := m.Dir+"/member/snap/db", m.Dir+"/member/wal"
	created := p.put("secrets/default/old", "secrets/default/changed")
	lease, err := p.client.Grant(within(t), 3600)
	succeed(t, err)
	_, err = p.client.Put(within(t), "/registry/events/default/a", "{}", clientv3.WithLease(lease.ID))
	succeed(t, err)
	p.mustRun(0, "fix", "etcd-snapshot", "--yes", "--file", m.root()+"/backup.db")
	p.stopCommitted(m)
	earlier, err := os.ReadFile(database)
	succeed(t, err)

	p.start(m)
	p.ready()
	for range 2 { // the second is a conflict
		const key = "/registry/secrets/default/changed"
		_, err = p.client.Txn(within(t)).If(clientv3.Compare(clientv3.ModRevision(key), "=", created)).
			Then(clientv3.OpPut(key, "{}")).Else(clientv3.OpGet(key)).Commit()
		succeed(t, err)
	}
	_, err = p.client.Delete(within(t), "/registry/secrets/default/old")
	succeed(t, err)
	_, err = p.client.Revoke(within(t), lease.ID)
	succeed(t, err)
	p.put("secrets/default/new", "secrets/default/last")
	p.stopCommitted(m)
	want, err := boltfile.Identify(t.Context(), database)
	succeed(t, err)
	succeed(t, os.WriteFile(database, earlier, 0o600))

	got, err := boltfile.IdentifyMember(t.Context(), database, wal)
	succeed(t, err)
	writes := slices.Concat(got.WAL.Uncommitted, got.Latest) // only the last can lack its commit
	if got.WAL.Flaw != "" || got.WAL.Replayed == 0 || len(writes) != len(want.Latest) {
		t.Fatalf("got %+v with the writes %+v, want %+v", got.WAL, writes, want.Latest)
	}
	for i, w := range want.Latest {
		if writes[i].Routine = w.Routine; writes[i] != w {
			t.Errorf("got %+v, but etcd has applied %+v", writes[i], w)
		}
	}

	runbook := []string{"etcd", "restore-runbook", "/backup.db", "--host-root", m.root(), "--skip-identity-check"}
	for _, tt := range []struct {
		damage func()
		want   string
	}{
		{func() {}, "committed writes that are only in the WAL of cp-1"},
		{func() { overwrite(t, wal+"/*.wal", 200, 16) }, "because its WAL cannot be read to the end"},
		{func() { overwrite(t, database, 0, 2*os.Getpagesize()) }, "because its database is damaged"},
	} {
		tt.damage()
		if stdout, _ := p.mustRun(0, runbook...); !strings.Contains(stdout, tt.want) || !strings.Contains(stdout, "The steps stop on cp-1") {
			t.Errorf("want %q in\n%.1500s", tt.want, stdout)
		}
	}
}

func TestADamagedMemberIsReplacedOnlyIfOneOfItsFilesShowsItsCluster(t *testing.T) {
	p := newEtcdCluster(t, 3, 0, asStaticPod).patient()
	bad := p.followers()[0]
	p.put("secrets/default/a")
	sound := p.leader()
	p.stopCommitted(bad)
	p.client.SetEndpoints("http://" + sound.Client)
	database := bad.Dir + "/member/snap/db"
	intact, err := os.ReadFile(database)
	succeed(t, err)
	replace := []string{"fix", "etcd-member-replace", "--host-root", bad.root(), "--dry-run", "--etcd-endpoints", "http://" + sound.Client}

	overwrite(t, database, 0, 2*os.Getpagesize())
	p.mustRun(0, replace...)
	overwrite(t, bad.Dir+"/member/wal/*.wal", 200, 16)
	if _, stderr := p.mustRun(cli.ExitRefused, replace...); !strings.Contains(stderr, "cannot tell whether") {
		t.Errorf("with both files damaged, got %s", stderr)
	}
	p.mustRun(0, append(replace, "--discard-local-writes")...)
	succeed(t, os.WriteFile(database, intact, 0o600))
	p.mustRun(0, replace...)
}
