package integration

import (
	"fmt"
	"os"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/cli"
)

// TestReplaceJoinsNoStoreThatLacksLocalWrites restarts one member alone and empty, then lets it write until only its
// history tells it from the cluster of the stopped one.
func TestReplaceJoinsNoStoreThatLacksLocalWrites(t *testing.T) {
	p := newEtcdCluster(t, 2, 0, asStaticPod).patient()
	alone, good := p.members[0], p.members[1]
	write := func(prefix string, n int) (revision int64) {
		for i := range n {
			put, err := p.client.Put(within(t), fmt.Sprint(prefix, i%3), "x")
			succeed(t, err)
			revision = put.Header.Revision
		}
		return revision
	}
	write("kept/", 20)
	p.ready()
	_, err := p.client.Defragment(within(t), "http://"+good.Client) // commits the backend
	succeed(t, err)
	p.kill(good)
	p.kill(alone)
	succeed(t, os.RemoveAll(alone.Dir))
	alone.Initial = alone.Name + "=http://" + alone.Peer
	p.start(alone)
	p.client.SetEndpoints("http://" + alone.Client)
	p.ready()
	succeed(t, os.Rename(good.root()+staticetcd.Manifest, good.root()+staticetcd.StoppedManifest))
	replace := []string{"fix", "etcd-member-replace", "--host-root", good.root(), "--members", good.Name, "--yes"}
	refused := func(want string) {
		t.Helper()
		_, stderr := p.mustRun(cli.ExitRefused, replace...)
		for _, want := range []string{want, "replacement is unfinished", "on cp-2: cp /mnt/etcd/member/snap/db "} {
			if !strings.Contains(stderr, want) {
				t.Errorf("want %q in\n%s", want, stderr)
			}
		}
	}
	refused("holds no Kubernetes data")
	write("other/", 5)
	refused("is 15 revisions ahead")
	last := write("other/", 30)
	refused("lacks the last writes")
	_, err = p.client.Compact(within(t), last, clientv3.WithCompactPhysical())
	succeed(t, err)
	refused(`lacks "kept/`)

	defer p.followManifest(good)()
	p.mustRun(0, append(replace, "--discard-local-writes")...)
}

// TestSurvivorThatRestartedWithoutQuorum has a member that holds its database locked and serves no client.
func TestSurvivorThatRestartedWithoutQuorum(t *testing.T) {
	p := newEtcdCluster(t, 2, 0, asStaticPod).patient()
	survivor := p.members[0]
	for i := range 51 {
		_, err := p.client.Put(within(t), "key", "x")
		if succeed(t, err); i == 0 {
			p.mustRun(0, "fix", "etcd-snapshot", "--yes", "--file", survivor.root()+"/backup.db")
		}
	}
	p.ready()
	_, err := p.client.Defragment(within(t), "http://"+survivor.Client)
	succeed(t, err)
	p.kill(p.members[1])
	p.kill(survivor)
	p.start(survivor)
	_, stderr := p.mustRun(cli.ExitRefused, "fix", "etcd-snapshot", "--yes", "--host-root", survivor.root())
	if !strings.Contains(stderr, "on cp-1: cp /mnt/etcd/member/snap/db ") {
		t.Errorf("got %s", stderr)
	}
	stdout, _ := p.mustRun(0, "etcd", "restore-runbook", "/backup.db", "--host-root", survivor.root(), "--skip-identity-check")
	if want := "/mnt/etcd/member/snap/db is 50 revisions ahead of the snapshot"; !strings.Contains(stdout, want) {
		t.Errorf("want %q in\n%.1500s", want, stdout)
	}
}
