package integration

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/cli"
)

// loginsAreLocal puts an ssh into PATH for which cp-1 is a shell on this machine, and every other host refuses the login.
// It returns the file that gets all that the node sends.
func loginsAreLocal(t *testing.T) (received string) {
	dir := t.TempDir()
	succeed(t, os.Chmod(dir, 0o700))
	self, err := os.Executable()
	succeed(t, err)
	received = filepath.Join(dir, "received")
	for name, script := range map[string]string{
		"ssh":     `case "$*" in *" cp-1 sh") sh | tee -a ` + command.Quote(received) + `; exit;; esac; printf 'Permission denied (publickey).\r\n' >&2; exit 255`,
		"sudo":    `shift; exec "$@"`,
		"ktriage": asKtriage + "=1 exec " + command.Quote(self) + ` "$@"`,
	} {
		succeed(t, os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700))
	}
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	return received
}

func TestEveryEtcdCommandWorksOverSSH(t *testing.T) {
	p := newEtcdCluster(t, 3, 0).patient()
	received := loginsAreLocal(t)
	const secret = "the-value-of-a-secret"
	_, err := p.client.Put(within(t), "/registry/secrets/shop/db", secret)
	succeed(t, err)
	p.fragment(8)
	hasSecret := func() bool {
		all, err := os.ReadFile(received)
		succeed(t, err)
		return strings.Contains(string(all), secret)
	}

	if stdout, _ := p.mustRun(0, "etcd", "status", "--hash", "--ssh=cp-9,cp-1"); !strings.Contains(unwrapped(stdout), "All 3 etcd members respond") {
		t.Errorf("got %s", stdout)
	}
	if stdout, _ := p.mustRun(0, "etcd", "top", "--window", "1s", "--ssh=cp-1"); !strings.Contains(stdout, "secrets") || hasSecret() {
		t.Errorf("want the keys without their values, got %s", stdout)
	}
	if _, stdout, _ := p.run("etcd", "perf", "--window", "1s", "--reads", "3", "--ssh=cp-1"); !strings.Contains(stdout, "linearizable") {
		t.Errorf("got %s", stdout)
	}

	file := filepath.Join(p.home, "etcd.db")
	if _, stderr := p.mustRun(cli.ExitRefused, "etcd", "snapshot", file, "--ssh=cp-9", "--yes"); !strings.Contains(stderr, "ssh cp-9") {
		t.Errorf("got %s", stderr)
	}
	p.mustRun(cli.ExitUsage, "etcd", "snapshot", file, "--ssh", "cp-1", "--yes")
	p.mustRun(0, "etcd", "snapshot", file, "--ssh=cp-1", "--yes")
	if isSnapshot(t, file); !hasSecret() {
		t.Error("the snapshot did not come through the node")
	}

	before := p.status(p.leader()).DbSize
	p.mustRun(0, "etcd", "defrag", "--compact", "--aggressive", "--ssh=cp-1", "--yes", "--max-stall", "10s")
	for _, m := range p.members {
		if now := p.status(m).DbSize; now > before/2 {
			t.Errorf("%s has %d bytes of %d", m.Name, now, before)
		}
	}

	p.kill(p.followers()[0])
	if _, stdout, _ := p.run("etcd", "status", "--ssh=cp-1"); !strings.Contains(unwrapped(stdout), "connection refused") {
		t.Errorf("want the node's own error for a stopped member, got %s", stdout)
	}
}
