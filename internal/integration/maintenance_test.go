package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/ktriage/ktriage/internal/cli"
)

func TestDefragWithCompactReclaimsHistoryInOnePlan(t *testing.T) {
	p := newEtcdCluster(t, 3, 0).patient()
	put := func(value string) (revision int64) {
		reply, err := p.client.Put(within(t), "/registry/configmaps/shop/state", value)
		if err != nil {
			t.Fatal(err)
		}
		return reply.Header.Revision
	}
	for range 32 {
		put(strings.Repeat("x", 256<<10))
	}
	put("small")
	before := p.status(p.leader()).DbSize

	p.now = func() time.Time { return time.Now().Add(-15 * time.Minute) }
	stdout, _ := p.mustRun(0, "etcd", "defrag")
	if got := unwrapped(stdout); !strings.Contains(got, "nothing to do") || !strings.Contains(got, "--compact also frees") {
		t.Errorf("got %s", stdout)
	}
	stdout, _ = p.mustRun(0, "etcd", "defrag", "--compact", "--dry-run")
	if !strings.Contains(unwrapped(stdout), "none of the history is known to be older than 10m") {
		t.Errorf("got %s", stdout)
	}
	p.mustRun(cli.ExitRefused, "etcd", "defrag", "--aggressive")
	p.mustRun(cli.ExitRefused, "etcd", "compact", "--aggressive", "--require-snapshot", "1h", "--yes")

	p.now = time.Now
	recent := put("recent")
	put("latest")
	stdout, _ = p.mustRun(0, "etcd", "defrag", "--compact", "--yes", "--max-stall", "10s")
	for _, m := range p.members {
		if now := p.status(m).DbSize; now > before/4 || !regexp.MustCompile(m.Name+` [\d.]+ MiB → [\d.]+ KiB`).MatchString(stdout) {
			t.Errorf("%s has %d bytes of %d after\n%s", m.Name, now, before, stdout)
		}
	}
	if _, err := p.client.Get(within(t), "/registry/configmaps/shop/state", clientv3.WithRev(recent)); err != nil {
		t.Errorf("history from the last ten minutes is gone: %v", err)
	}
}

func TestDoctorSaysWhetherASnapshotIsIntact(t *testing.T) {
	p := newEtcdCluster(t, 1, 0).patient()
	reply, err := p.client.Put(within(t), "/app/greeting", "hello")
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(p.home, "etcd.db")
	p.mustRun(cli.ExitUsage, "etcd", "snapshot", "save", file)
	p.mustRun(0, "etcd", "snapshot", file, "--yes")
	isSnapshot(t, file)
	p.mustRun(0, "etcd", "compact", "--aggressive", "--require-snapshot", "1h", "--dry-run")

	code, out, _ := invoke("doctor", file)
	var revision int64
	fmt.Sscanf(unwrapped(out), "OK The snapshot is intact: revision %d,", &revision) // a mismatch leaves 0
	if code != cli.ExitOK || revision < reply.Header.Revision {
		t.Errorf("got exit code %d and\n%s", code, out)
	}

	saved, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	const checksumSize = 32
	for name, content := range map[string][]byte{"empty": nil, "without its checksum": saved[:len(saved)-checksumSize]} {
		other := filepath.Join(t.TempDir(), "other.db")
		if err := os.WriteFile(other, content, 0o600); err != nil {
			t.Fatal(err)
		}
		if code, out, _ := invoke("doctor", file, other); strings.Contains(out, "intact") || (content == nil && code == cli.ExitOK) {
			t.Errorf("beside a file that is %s: got exit code %d and\n%s", name, code, out)
		}
	}

	saved[len(saved)/2] ^= 1
	if err := os.WriteFile(file, saved, 0o600); err != nil {
		t.Fatal(err)
	}
	code, out, _ = invoke("doctor", file)
	if got := unwrapped(out); code != cli.ExitCritical || !strings.HasPrefix(got, "CRITICAL etcd.db: database file is corrupt") || strings.Contains(got, "API") {
		t.Errorf("got exit code %d and\n%s", code, out)
	}
}

func TestOnATerminalTheOnlyMemberNeedsOneAnswerAndNoFlag(t *testing.T) {
	p := newEtcdCluster(t, 1, 0).patient()
	p.fragment(8)
	before := p.status(p.leader()).DbSize
	defrag := []string{"etcd", "defrag", "--rule", "true"}
	if _, stderr := p.mustRun(cli.ExitRefused, defrag...); !strings.Contains(stderr, "--allow-single-member") {
		t.Errorf("without a terminal, got %s", stderr)
	}
	p.isOnTerminal, p.stdin = true, "n\n"
	p.mustRun(cli.ExitRefused, defrag...)
	p.mustRun(cli.ExitRefused, append(defrag, "--yes", "--max-stall", "10s")...)
	if now := p.status(p.leader()).DbSize; now < before {
		t.Fatalf("the member was defragmented without consent, from %d to %d bytes", before, now)
	}

	p.stdin = "sure\ny\n"
	stdout, stderr := p.mustRun(0, defrag...)
	for _, want := range []string{"all API requests wait", "1/1 Defragment cp-1", "Defragmented 1 member, from"} {
		if !strings.Contains(unwrapped(stdout), want) {
			t.Errorf("%q is missing in\n%s", want, stdout)
		}
	}
	if strings.Count(stderr, "Continue? [y/N]") != 2 || p.status(p.leader()).DbSize >= before {
		t.Errorf("want the question twice, and a smaller database after\n%s", stderr)
	}
}
