package integration

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/ktriage/ktriage/internal/cli"
)

func namesIn(t *testing.T, dir string) (names []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	succeed(t, err)
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}

func TestOldSnapshotsGoOnlyAfterAGoodNewOne(t *testing.T) {
	p, dir := newEtcdCluster(t, 1, 0).patient(), t.TempDir()
	others := []string{"before-upgrade.db", "etcd-00000000-20200101T000000Z.db"} // an operator's, and another cluster's
	for _, name := range others {
		succeed(t, os.WriteFile(filepath.Join(dir, name), []byte("x"), 0o600))
	}
	age := 20 * time.Minute
	p.now = func() time.Time { return time.Now().Add(-age) }
	save := func(code int) (own []string) {
		t.Helper()
		age -= time.Minute
		p.mustRun(code, "etcd", "snapshot", dir, "--retain", "2", "--yes")
		all := namesIn(t, dir)
		if own = slices.DeleteFunc(slices.Clone(all), func(name string) bool { return slices.Contains(others, name) }); len(all)-len(own) != len(others) {
			t.Fatalf("a file of somebody else is gone: %v", all)
		}
		return own
	}
	save(0)
	second, third := save(0), save(0)
	if len(second) != 2 || len(third) != 2 || third[0] != second[1] {
		t.Fatalf("got %v and then %v, want the newest two", second, third)
	}
	isSnapshot(t, filepath.Join(dir, third[1]))
	p.mustRun(cli.ExitUsage, "etcd", "snapshot", filepath.Join(dir, "new.db"), "--retain", "1", "--yes")

	corrupt := &pb.AlarmRequest{Action: pb.AlarmRequest_ACTIVATE, Alarm: pb.AlarmType_CORRUPT, MemberID: p.status(p.members[0]).Header.MemberId}
	_, err := pb.NewMaintenanceClient(p.client.ActiveConnection()).Alarm(within(t), corrupt)
	succeed(t, err)
	if got := save(cli.ExitStopped); len(got) != 3 || !slices.Equal(got[:2], third) || !strings.HasSuffix(got[2], ".damaged") {
		t.Errorf("under CORRUPT, got %v after %v", got, third)
	}
	corrupt.Action = pb.AlarmRequest_DEACTIVATE
	_, err = pb.NewMaintenanceClient(p.client.ActiveConnection()).Alarm(within(t), corrupt)
	succeed(t, err)
	if got := save(0); len(got) != 3 || got[0] != third[1] {
		t.Errorf("the damaged snapshot has pushed out %s: %v", third[1], got)
	}
	_, err = p.client.Put(within(t), "/app/orders", "12")
	succeed(t, err)
	withData := save(0)
	p.kill(p.members[0])
	if got := save(cli.ExitRefused); !slices.Equal(got, withData) {
		t.Errorf("without a member, got %v", got)
	}

	succeed(t, os.RemoveAll(p.members[0].Dir))
	p.start(p.members[0])
	p.ready()
	save(0)
	if got := save(0); !slices.Contains(got, withData[len(withData)-1]) {
		t.Errorf("the snapshots of an etcd that has started empty have replaced %v: %v", withData, got)
	}
}

func TestAFailedBackupIsAnnounced(t *testing.T) {
	type message struct {
		Kind, Text string
		ExitCode   int
	}
	received := make(chan message, 3)
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var m message
		json.NewDecoder(r.Body).Decode(&m)
		received <- m
	}))
	defer receiver.Close()
	p := newEtcdCluster(t, 1, 0).patient()
	if _, stderr := p.mustRun(0, "etcd", "snapshot", "--announce", "--dry-run"); !strings.Contains(stderr, "KTRIAGE_WEBHOOK_URL is not set") {
		t.Errorf("without a webhook, got %s", stderr)
	}
	p.webhook = receiver.URL
	file := filepath.Join(p.home, "etcd.db")
	p.mustRun(0, "etcd", "snapshot", file, "--announce", "--yes")
	p.mustRun(cli.ExitRefused, "etcd", "snapshot", file, "--yes") // the file exists
	if len(received) > 0 {
		t.Fatalf("got %v for a backup that worked, or without --announce", <-received)
	}
	p.mustRun(cli.ExitRefused, "etcd", "snapshot", file, "--announce", "--yes")
	if len(received) != 1 {
		t.Fatalf("got %d messages, want 1", len(received))
	}
	if m := <-received; m.Kind != "ktriage.backup-failure" || m.ExitCode != cli.ExitRefused || !strings.Contains(m.Text, "etcd.db` failed") {
		t.Errorf("got %+v", m)
	}
}
