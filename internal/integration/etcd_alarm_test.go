package integration

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/cli"
	"github.com/ktriage/ktriage/remediate"
	writer "github.com/ktriage/ktriage/remediate/live"
)

func (c *etcdCluster) setAlarm(action pb.AlarmRequest_AlarmAction, alarm pb.AlarmType) {
	c.t.Helper()
	_, err := pb.NewMaintenanceClient(c.client.ActiveConnection()).Alarm(within(c.t),
		&pb.AlarmRequest{Action: action, MemberID: c.status(c.members[0]).Header.MemberId, Alarm: alarm})
	succeed(c.t, err)
}

// lockAs takes the locks as a run on a machine of its own.
func (c *etcdCluster) lockAs(holder string) (*writer.Lock, error) {
	var state remediate.State
	for _, m := range c.members {
		h := c.status(m).Header
		state.ClusterID = fmt.Sprintf("%x", h.ClusterId)
		state.Members = append(state.Members, remediate.MemberState{Name: m.Name, ID: fmt.Sprintf("%x", h.MemberId), Client: m.Client})
	}
	plain := func(string) (*tls.Config, error) { return nil, nil }
	lock, err := writer.New(writer.Config{State: state, TLS: plain}).Acquire(c.t.Context(), c.t.TempDir(), holder, nil)
	if err == nil {
		c.t.Cleanup(lock.Release)
	}
	return lock, err
}

// leaveLock writes the lock key as a run that never renews it.
func (c *etcdCluster) leaveLock(holder string, ttl int64) clientv3.LeaseID {
	c.t.Helper()
	lease, err := c.client.Grant(within(c.t), ttl)
	succeed(c.t, err)
	_, err = c.client.Put(within(c.t), etcd.LockKey, holder, clientv3.WithLease(lease.ID))
	succeed(c.t, err)
	return lease.ID
}

func (c *etcdCluster) lockHolder() string {
	c.t.Helper()
	got, err := c.client.Get(within(c.t), etcd.LockKey)
	succeed(c.t, err)
	if len(got.Kvs) == 0 {
		return ""
	}
	return string(got.Kvs[0].Value)
}

func TestLockUnderAnAlarm(t *testing.T) {
	for _, alarm := range []pb.AlarmType{pb.AlarmType_NOSPACE, pb.AlarmType_CORRUPT} {
		t.Run(alarm.String(), func(t *testing.T) {
			c := newEtcdCluster(t, 1, 0)
			wantHeldBy := func(holder string, err error) {
				t.Helper()
				if err == nil || !strings.Contains(err.Error(), "is held by "+holder) {
					t.Fatalf("got %v, want a lock held by %s", err, holder)
				}
			}
			lease := c.leaveLock("earlier", 600)
			c.setAlarm(pb.AlarmRequest_ACTIVATE, alarm)
			_, err := c.lockAs("refused")
			wantHeldBy("earlier", err)

			c.setAlarm(pb.AlarmRequest_DEACTIVATE, alarm)
			_, err = c.client.Revoke(within(t), lease)
			succeed(t, err)
			c.setAlarm(pb.AlarmRequest_ACTIVATE, alarm)
			_, err = c.client.RoleAdd(within(t), "ktriage-lock 1700000000 killed long ago")
			succeed(t, err)
			first, err := c.lockAs("first")
			succeed(t, err)
			_, err = c.lockAs("second")
			wantHeldBy("first", err)
			succeed(t, first.Held())

			c.setAlarm(pb.AlarmRequest_DEACTIVATE, alarm)
			succeed(t, first.Held())
			_, err = c.lockAs("second")
			wantHeldBy("first", err)
			first.Release()
			roles, err := c.client.RoleList(within(t))
			succeed(t, err)
			if got := c.lockHolder(); got != "" || len(roles.Roles) > 0 {
				t.Errorf("the key is still held by %q, or the roles %q are left", got, roles.Roles)
			}
		})
	}
}

// A run that is killed after it has disarmed the alarm leaves its role. So does a restore of the snapshot that it saved.
func TestALeftRoleIsDeletedWithoutAnAlarm(t *testing.T) {
	c := newEtcdCluster(t, 1, 0)
	for _, name := range []string{"ktriage-lock 1700000000 killed long ago", "reader"} {
		_, err := c.client.RoleAdd(within(t), name)
		succeed(t, err)
	}
	lock, err := c.lockAs("next")
	succeed(t, err)
	lock.Release()
	roles, err := c.client.RoleList(within(t))
	succeed(t, err)
	if got := strings.Join(roles.Roles, ", "); got != "reader" {
		t.Errorf("got the roles %q, want reader", got)
	}
}

func TestRunsThatStartTogetherUnderAnAlarm(t *testing.T) {
	c := newEtcdCluster(t, 1, 0)
	c.setAlarm(pb.AlarmRequest_ACTIVATE, pb.AlarmType_NOSPACE)
	var holders atomic.Int32
	var runs sync.WaitGroup
	for i := range 8 {
		runs.Go(func() {
			if _, err := c.lockAs(fmt.Sprint("run ", i)); err == nil {
				holders.Add(1)
			}
		})
	}
	runs.Wait()
	if got := holders.Load(); got > 1 {
		t.Errorf("%d runs hold the lock", got)
	}
}

func TestRecoveryTakesOverFromItsKilledRun(t *testing.T) {
	p := newEtcdCluster(t, 1, 8<<20).patient()
	p.fill()
	killed, _ := p.spawn(func(all string, run *os.Process) {
		if strings.Contains(all, "step 2 of") {
			run.Kill()
		}
	}, fixNoSpace...)
	killed.Wait()
	if _, err := p.lockAs("another machine"); err == nil {
		t.Error("the killed run left no lock")
	}
	p.mustRun(0, fixNoSpace...)
}

func TestRecoveryRespectsTheLease(t *testing.T) {
	p := newEtcdCluster(t, 1, 0).patient()
	p.mustPut("/registry/namespaces/kube-system", "uid-a")
	p.setAlarm(pb.AlarmRequest_ACTIVATE, pb.AlarmType_NOSPACE)
	mux := p.selectAPIServer("uid-a").Config.Handler.(*http.ServeMux)
	mux.HandleFunc("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/ktriage", func(w http.ResponseWriter, _ *http.Request) {
		const lease = `{"spec":{"holderIdentity":"someone@else","leaseDurationSeconds":600,"renewTime":%q}}`
		fmt.Fprintf(w, lease, time.Now().UTC().Format(metav1.RFC3339Micro))
	})
	p.says(cli.ExitRefused, "the Lease kube-system/ktriage is held by someone@else", fixNoSpace...)
}

func TestResumeFreesWhatWasDeletedMeanwhile(t *testing.T) {
	// With the larger values, the database can end below 90% of the quota, and etcd then raises the alarm again.
	for _, size := range []int{64 << 10, 256 << 10} {
		p := newEtcdCluster(t, 1, 8<<20).patient()
		var err error
		for i := 0; err == nil; i++ {
			_, err = p.client.Put(within(t), fmt.Sprint("/registry/live/", i), strings.Repeat("x", size))
		}
		_, stderr := p.mustRun(cli.ExitStopped, fixNoSpace...)
		plan := regexp.MustCompile(`--resume (\S+)`).FindStringSubmatch(stderr)[1]
		if _, stderr = p.mustRun(cli.ExitStopped, "apply", "--resume", plan); strings.Contains(stderr, "defragments again") {
			t.Errorf("nothing was deleted, but it made a new plan:\n%s", stderr)
		}

		_, err = p.client.Delete(within(t), "/registry/live/", clientv3.WithPrefix())
		succeed(t, err)
		p.says(0, "compacts and defragments again", "apply", "--resume", plan)
		p.mustPut("/registry/again", "x")
	}
}

// Under CORRUPT an expired lease is not revoked, and a new leader gives it its full TTL again.
func TestExpiredLockDoesNotBlockUnderCorrupt(t *testing.T) {
	c := newEtcdCluster(t, 2, 0)
	lease := c.leaveLock("killed", 8)
	c.setAlarm(pb.AlarmRequest_ACTIVATE, pb.AlarmType_CORRUPT)
	for ctx := within(t); ; time.Sleep(200 * time.Millisecond) {
		left, err := c.client.TimeToLive(ctx, lease)
		succeed(t, err)
		if left.TTL < 0 {
			break
		}
	}
	if got := c.lockHolder(); got != "killed" {
		t.Fatalf("got holder %q: etcd revoked a lease under CORRUPT", got)
	}
	lock, err := c.lockAs("recovery")
	succeed(t, err)

	_, err = c.dialOne(c.leader()).MoveLeader(within(t), c.status(c.followers()[0]).Header.MemberId)
	succeed(t, err)
	c.ready()
	succeed(t, lock.Held())
	c.setAlarm(pb.AlarmRequest_DEACTIVATE, pb.AlarmType_CORRUPT)
	succeed(t, lock.Held())
	if got := c.lockHolder(); got != "recovery" {
		t.Errorf("got holder %q, want recovery", got)
	}
}

func TestNoSpaceWaitsForTheLock(t *testing.T) {
	p := newEtcdCluster(t, 1, 0).patient()
	lease := p.leaveLock("someone@else", 600)
	p.setAlarm(pb.AlarmRequest_ACTIVATE, pb.AlarmType_NOSPACE)
	fix := []string{"fix", "etcd-nospace", "--yes", "--max-stall=1m"}
	if _, stderr := p.mustRun(cli.ExitRefused, fix...); !strings.Contains(stderr, "held by someone@else") {
		t.Errorf("got %s", stderr)
	}
	_, err := p.client.Revoke(within(t), lease) // as etcd does when it expires
	succeed(t, err)
	holder := ""
	p.each = func(all string) {
		if holder == "" && strings.Contains(all, "write a key through every member") {
			holder = p.lockHolder()
		}
	}
	p.mustRun(0, fix...)
	if !strings.Contains(holder, "pid") || p.lockHolder() != "" {
		t.Errorf("got holder %q during the last step and %q afterwards", holder, p.lockHolder())
	}
}

// TestNoSpaceWithALearner follows the hint of the refusal, then repeats the recipe.
func TestNoSpaceWithALearner(t *testing.T) {
	for _, state := range []string{"unstarted", "dead", "running"} {
		t.Run(state, func(t *testing.T) {
			p := newEtcdCluster(t, 1, 24<<20).patient()
			voter := p.members[0]
			learner := &etcdProc{memberConfig: memberConfig{
				Name: "cp-2", Dir: t.TempDir(), Client: freeAddr(t), Peer: freeAddr(t), Quota: voter.Quota, State: "existing",
			}}
			learner.Initial = voter.Initial + ",cp-2=http://" + learner.Peer
			added, err := p.client.MemberAddAsLearner(within(t), []string{"http://" + learner.Peer})
			succeed(t, err)
			if state != "unstarted" {
				p.start(learner)
				p.status(learner) // it serves once it has published its name
			}
			if state == "dead" {
				p.kill(learner)
			}
			p.fill()

			fix := func(file string) []string {
				return []string{"fix", "etcd-nospace", "--yes", "--max-stall=1m", "--file", filepath.Join(p.home, file)}
			}
			_, stderr := p.mustRun(cli.ExitRefused, fix("refused.db")...)
			hint := regexp.MustCompile(`works under NOSPACE: (\S+) (.*)`).FindStringSubmatch(stderr)
			switch id := fmt.Sprintf("%x", added.Member.ID); {
			case hint == nil || !strings.Contains(hint[2], id):
				t.Fatalf("got no command for member %s:\n%s", id, stderr)
			case state != "running":
				p.mustRun(0, append(strings.Fields(hint[2]), "--yes")...)
			case hint[1] != "etcdctl" || !strings.Contains(hint[2], "member promote "+id):
				t.Fatalf("got %s", hint[0])
			default:
				for ctx := within(t); ; time.Sleep(200 * time.Millisecond) { // until it has caught up
					if _, err = p.client.MemberPromote(ctx, added.Member.ID); err == nil || ctx.Err() != nil {
						break
					}
				}
				succeed(t, err)
			}
			p.mustRun(0, fix("before.db")...)
			_, err = p.client.Put(within(t), "/registry/again", "x")
			succeed(t, err)
			if got, err := p.client.Get(within(t), "/registry/full"); err != nil || got.Count != 1 {
				t.Errorf("the stored key is gone: %v", err)
			}
		})
	}
}
