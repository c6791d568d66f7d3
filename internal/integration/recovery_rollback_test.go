package integration

import (
	"fmt"
	"os"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/ktriage/ktriage/internal/cli"
)

func (p *patient) put(keys ...string) (revision int64) {
	for _, key := range keys {
		put, err := p.client.Put(within(p.t), "/registry/"+key, "{}")
		succeed(p.t, err)
		revision = put.Header.Revision
	}
	return revision
}

func (p *patient) renewLeases(n int) (revision int64) {
	for i := range n {
		revision = p.put(fmt.Sprint("leases/kube-node-lease/node-", i%3))
	}
	return revision
}

// stopCommitted stops members whose databases hold every write so far.
func (p *patient) stopCommitted(members ...*etcdProc) {
	for _, m := range members {
		p.client.SetEndpoints("http://" + m.Client)
		_, err := p.client.Get(within(p.t), "x")
		succeed(p.t, err)
		_, err = p.client.Defragment(within(p.t), "http://"+m.Client) // commits the backend
		succeed(p.t, err)
	}
	for _, m := range members {
		p.kill(m)
	}
}

// TestRolledBackMajority returns two members to an earlier disk image. Member IDs and, after a while, revisions
// look as if the third were merely behind.
func TestRolledBackMajority(t *testing.T) {
	p := newEtcdCluster(t, 3, 0, asStaticPod).patient()
	rolledBack, newest := p.members[:2], p.members[2]
	restart := func() {
		for _, m := range rolledBack {
			p.start(m)
		}
		p.client.SetEndpoints("http://" + rolledBack[0].Client)
		p.ready()
	}
	p.put("secrets/default/old")
	p.renewLeases(3)
	p.stopCommitted(rolledBack...)
	for _, m := range rolledBack {
		succeed(t, os.CopyFS(m.Dir+".image", os.DirFS(m.Dir)))
	}
	restart()
	p.put("secrets/default/new")
	p.renewLeases(20)
	p.stopCommitted(newest, rolledBack[0], rolledBack[1])
	for _, m := range rolledBack {
		succeed(t, os.RemoveAll(m.Dir))
		succeed(t, os.Rename(m.Dir+".image", m.Dir))
	}
	restart()
	_, err := p.client.Compact(within(t), p.renewLeases(60), clientv3.WithCompactPhysical())
	succeed(t, err)

	p.mustRun(0, "fix", "etcd-snapshot", "--yes", "--allow-down", "--file", newest.root()+"/backup.db")
	stdout, _ := p.mustRun(0, "etcd", "restore-runbook", "/backup.db", "--host-root", newest.root(), "--skip-identity-check")
	if !strings.Contains(stdout, "secrets/default/new") || !strings.Contains(stdout, "The steps stop on cp-3") {
		t.Errorf("the runbook does not announce the loss:\n%.1500s", stdout)
	}
	replace := []string{"fix", "etcd-member-replace", "--host-root", newest.root(), "--dry-run"}
	if _, stderr := p.mustRun(cli.ExitRefused, replace...); !strings.Contains(stderr, "secrets/default/new") {
		t.Errorf("the refusal does not name the Secret: %s", stderr)
	}
	p.mustRun(0, append(replace, "--discard-local-writes")...)
}

// TestMemberBehindACompaction has a cluster that went on as clusters do while one member was down.
func TestMemberBehindACompaction(t *testing.T) {
	p := newEtcdCluster(t, 3, 0, asStaticPod).patient()
	behind, leader := p.followers()[0], p.leader()
	routine := []string{"jobs/default/cron-1", "pods/default/cron-1-x", "events/default/cron-1-x.1", "leases/kube-system/apiserver-x"}
	p.put("secrets/default/deleted", "secrets/default/kept", "configmaps/default/changed")
	p.put(routine...)
	p.renewLeases(20)
	p.stopCommitted(behind)
	p.client.SetEndpoints("http://" + leader.Client)
	for _, key := range append(routine, "secrets/default/deleted") {
		_, err := p.client.Delete(within(t), "/registry/"+key)
		succeed(t, err)
	}
	p.put("configmaps/default/changed")
	_, err := p.client.Compact(within(t), p.renewLeases(20), clientv3.WithCompactPhysical())
	succeed(t, err)

	p.mustRun(0, "fix", "etcd-snapshot", "--yes", "--allow-down", "--file", behind.root()+"/backup.db")
	if stdout, _ := p.mustRun(0, "etcd", "restore-runbook", "/backup.db", "--host-root", behind.root(), "--skip-identity-check"); strings.Contains(stdout, "The steps stop") {
		t.Errorf("the runbook announces a loss:\n%.1500s", stdout)
	}
	defer p.followManifest(behind)()
	stdout, stderr := p.mustRun(0, "fix", "etcd-member-replace", "--host-root", behind.root(), "--yes")
	if !strings.Contains(stdout+stderr, "has compacted") {
		t.Errorf("the plan does not say what was compared:\n%s%s", stdout, stderr)
	}
}
