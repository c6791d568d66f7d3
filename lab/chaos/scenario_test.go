package chaos

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	replace = "etcd-member-replace"
	remove  = "etcd-member-remove"
	noSpace = "etcd-nospace"
)

// A scenario is a broken cluster and the recipe for it.
type scenario struct {
	name, recipe string
	members      int
	exec         bool
	alarm        pb.AlarmType // of the leader; without one, a follower is dead
	quick        int          // the step that is interrupted without -every-step; 0 for none
}

var scenarios = []scenario{
	{name: "replace corrupt leader", recipe: replace, members: 3, alarm: pb.AlarmType_CORRUPT},
	{name: "replace dead member", recipe: replace, members: 5, quick: 5},
	{name: "remove", recipe: remove, members: 3},
	{name: "remove by exec", recipe: remove, members: 5, exec: true, quick: 1},
	{name: "nospace by exec", recipe: noSpace, members: 3, exec: true, alarm: pb.AlarmType_NOSPACE},
}

// A trial is one run of a scenario on a cluster of its own.
type trial struct {
	scenario
	t         *testing.T
	c         *cluster
	dir       string
	subject   *member // that is removed or replaced; nil if none is
	survivors []*member
	ids       map[*member]uint64
	oldData   os.FileInfo // the subject's database
	server    *execServer
	writer    *writer
	steps     []string // the kinds in the plan
	refusals  int      // see insist
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func await(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !ok(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

// garbage is the size of the history that etcd-nospace must reclaim.
const garbage = 4 << 20

// begin starts a cluster under writes, breaks it and makes the plan.
func (s scenario) begin(t *testing.T) *trial {
	r := &trial{scenario: s, t: t, dir: t.TempDir(), ids: map[*member]uint64{}}
	c := makeCluster(t, setup{members: s.members, base: r.dir})
	r.c = c
	for _, m := range c.members {
		st, err := c.status(m)
		must(t, err)
		r.ids[m] = st.Header.MemberId
	}
	leader := c.leader()
	switch s.alarm {
	case pb.AlarmType_NONE:
		r.subject = c.members[(leader.i+1)%s.members]
	case pb.AlarmType_CORRUPT:
		r.subject = leader
	case pb.AlarmType_NOSPACE:
		for range 16 {
			_, err := c.client.Put(t.Context(), "garbage", string(make([]byte, garbage/16)))
			must(t, err)
		}
	}
	r.survivors = slices.DeleteFunc(slices.Clone(c.members), func(m *member) bool { return m == r.subject })
	r.writer = startWriter(c, r.survivors)
	await(t, "the first writes", func() bool { return r.writer.count() >= 8 })
	if s.exec {
		r.server = serveExec(c, r.path("kubeconfig"))
	}
	var err error
	if s.recipe == replace {
		runKubelet(c, r.subject)
		r.oldData, err = os.Stat(filepath.Join(r.subject.dir, "data/member/snap/db"))
		must(t, err)
	}
	if s.alarm == pb.AlarmType_NONE {
		c.kill(r.subject)
	} else {
		raise := &pb.AlarmRequest{Action: pb.AlarmRequest_ACTIVATE, MemberID: r.ids[leader], Alarm: s.alarm}
		_, err = pb.NewMaintenanceClient(c.client.ActiveConnection()).Alarm(t.Context(), raise)
		must(t, err)
	}
	r.plan()
	return r
}

func (r *trial) path(name string) string { return filepath.Join(r.dir, name) }

func (r *trial) recipeArgs() []string {
	args := []string{r.recipe, "--settle-timeout=15s", "--settle=0s", "--max-stall=1m"}
	if r.recipe == remove {
		// The stand-in API server has no port-forward to the leader's metrics.
		args = append(args, "--members="+r.subject.name, fmt.Sprint("--assume-down=", r.exec))
	}
	return args
}

func (r *trial) plan() {
	r.succeed(append([]string{"plan", "-o", r.path("plan.json")}, r.recipeArgs()...)...)
	text, err := os.ReadFile(r.path("plan.json"))
	must(r.t, err)
	var plan struct {
		Steps []struct{ Action struct{ Kind string } }
	}
	must(r.t, json.Unmarshal(text, &plan))
	for _, s := range plan.Steps {
		r.steps = append(r.steps, s.Action.Kind)
	}
}

// checkMembership must hold wherever ktriage stops: every survivor still votes, and
// no new member votes without running. It returns what has the subject's peer URL.
func (r *trial) checkMembership() (subject *pb.Member) {
	ctx, cancel := context.WithTimeout(r.t.Context(), time.Minute)
	defer cancel()
	list, err := r.c.dial(r.survivors[0]).MemberList(ctx)
	must(r.t, err)
	others := slices.DeleteFunc(slices.Clone(list.Members), func(m *pb.Member) bool {
		return !m.IsLearner && slices.ContainsFunc(r.survivors, func(s *member) bool { return r.ids[s] == m.ID })
	})
	if len(list.Members)-len(others) != len(r.survivors) || len(others) > 1 {
		r.t.Fatalf("the members are now %v", list.Members)
	}
	if len(others) == 0 {
		return nil
	}
	if m := others[0]; m.ID != r.ids[r.subject] && !m.IsLearner && (m.Name == "" || !r.subject.listens()) {
		r.t.Errorf("%v votes but does not run", m)
	}
	return others[0]
}

// checkResult confirms, without ktriage, what exit code 0 claims.
func (r *trial) checkResult() {
	t, members := r.t, r.c.members
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	switch m := r.checkMembership(); r.recipe {
	case remove:
		if members = r.survivors; m != nil {
			t.Errorf("%v is still a member", m)
		}
	case replace:
		if m == nil || m.IsLearner || m.ID == r.ids[r.subject] {
			t.Fatalf("got %v, want a voting member with a new ID", m)
		}
		aside, _ := filepath.Glob(filepath.Join(r.subject.dir, "data/member.*/snap/db"))
		if !slices.ContainsFunc(aside, func(f string) bool { info, _ := os.Stat(f); return os.SameFile(info, r.oldData) }) {
			t.Errorf("the old database is not among %q", aside)
		}
	case noSpace:
		for _, m := range members {
			if _, err := r.c.dial(m).Get(ctx, "garbage", clientv3.WithRev(2)); !errors.Is(err, rpctypes.ErrCompacted) {
				t.Errorf("%s is not compacted: %v", m.name, err)
			}
			if st, err := r.c.status(m); err != nil || st.DbSize > garbage/2 {
				t.Errorf("%s is not defragmented: %v, %v", m.name, st, err)
			}
		}
	}
	if alarms, err := r.c.dial(members[0]).AlarmList(ctx); err != nil || len(alarms.Alarms) > 0 {
		t.Errorf("got the alarms %v, %v", alarms, err)
	}
	before := r.writer.count()
	await(t, "a new write", func() bool { return r.writer.count() > before })
	r.writer.check(r.c, members)
	r.checkSnapshots()
}

func (r *trial) checkSnapshots() {
	pattern := "snapshots/*.db"
	if r.exec {
		pattern = "*/data/*.db.part" // the stand-in container cannot copy it out
	}
	files, _ := filepath.Glob(r.path(pattern))
	if isKept := !r.exec || r.recipe == remove; (len(files) > 0) != isKept {
		r.t.Errorf("got the snapshots %q, want one: %t", files, isKept)
	}
	for _, file := range files {
		b, err := os.ReadFile(file)
		must(r.t, err)
		sum := sha256.Sum256(b[:max(0, len(b)-sha256.Size)])
		if !bytes.HasSuffix(b, sum[:]) || !bytes.Contains(b, []byte(r.writer.acked[0])) {
			r.t.Errorf("%s has a wrong hash or lacks the first write", file)
		}
	}
}
