// Package session plans and applies remediations on a live cluster. It connects
// the pure package remediate to sources, locks and the state directory.
package session

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
)

// A Session plans and applies remediations on one cluster.
type Session struct {
	// Open returns a new source. It uses the fallback etcd endpoints if it discovers none.
	Open     func(fallback []string) (*live.Source, error)
	Kube     live.Kubeconfig
	ViaExec  bool // the sources reach etcd through etcdctl in its pods
	ViaSSH   bool // they reach it through a node
	StateDir string
	HostRoot string // where the node's root is mounted; empty on the node itself
	Version  string
	Now      func() time.Time
	Note     func(format string, a ...any) // reports progress
	// Progress, if set, takes the place of Note for what matters only while the plan runs.
	Progress func(format string, a ...any)
	Verbose  bool // progress and refusals name guards
	// Brief is for a recipe that is one step of a repair. Its progress has no numbers of steps, and no paths of journals.
	Brief bool
	// OnStep, if set, is called when a step begins, with its number from 1.
	OnStep func(p *remediate.Plan, number int)
	// Cluster, unless it is zero, is the only cluster that plans are made for.
	Cluster clusterid.Identity
	// Changed is set by Apply. It says what each step has changed, such as a member's size before and after.
	Changed []string
	// Result is set by Apply too. It is the headline of a plan that has finished.
	Result string

	source   *live.Source           // of the latest collection; knows how etcd is reached
	last     *collectors.Collection // the latest collection; nil if it had a window
	started  time.Time              // when that began
	fallback []string               // members found through the API server, in case it goes down
	recovery *recoverySource        // set for a membership change
	// awaitsSlowMember is set for a recipe that relieves a slow member.
	awaitsSlowMember bool

	databases databaseCache
}

// Close releases the session's connections.
func (s *Session) Close() {
	if s.source != nil {
		s.source.Close()
	}
}

// collect uses a new source each time, so that no response or failure is remembered.
func (s *Session) collect(ctx context.Context, at time.Time, window time.Duration, facts []collectors.Any) (*collectors.Snapshot, error) {
	src, err := s.Open(s.fallback)
	if err != nil {
		return nil, err
	}
	if s.awaitsSlowMember {
		src.WaitForEtcd(remediate.SlowMemberTimeout)
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeLimit()+window)
	defer cancel()
	started := time.Now()
	c := collectors.Collect(ctx, s.recovery.over(src, window), at, window, collectors.Options{}, facts...)
	s.Close()
	s.source, s.last, s.started = src, nil, started
	if window == 0 {
		s.last = c
	}
	s.rememberMembers(c.Snapshot)
	return c.Snapshot, nil
}

// timeLimit bounds one collection. The timeouts of a slow or dead member add up, and in a recovery KV hashes follow.
func (s *Session) timeLimit() time.Duration {
	if s.recovery != nil || s.awaitsSlowMember {
		return 2 * time.Minute
	}
	return remediate.LookFor
}

func (s *Session) rememberMembers(snap *collectors.Snapshot) {
	access, _ := etcd.HowReached.One(snap)
	members, _ := etcd.Members.One(snap)
	if s.fallback != nil || access.Origin != etcd.FromCluster || !members.Listed {
		return
	}
	for _, m := range members.Members {
		s.fallback = append(s.fallback, m.Client)
	}
}

// evaluate runs checks on facts that were collected at since or later.
func (s *Session) evaluate(ctx context.Context, r *remediate.Recipe, since time.Time, cs []*checks.Check) []checks.Finding {
	facts := checks.Facts(cs)
	if s.last != nil && r.Window == 0 && !s.started.Before(since) {
		ctx, cancel := context.WithTimeout(ctx, remediate.LookFor)
		defer cancel()
		return checks.Run(s.last.More(ctx, 0, facts...), cs)
	}
	snap, err := s.collect(ctx, s.Now(), r.Window, facts)
	if err != nil {
		return nil // a guard without a finding refuses
	}
	return checks.Run(snap, cs)
}

func (s *Session) state(ctx context.Context, r *remediate.Recipe) (remediate.State, error) {
	snap, err := s.collect(ctx, s.Now(), 0, r.StateFacts())
	if err != nil {
		return remediate.State{}, err
	}
	return r.ReadState(snap)
}

// Plan makes a plan for the cluster's current state.
func (s *Session) Plan(ctx context.Context, r *remediate.Recipe, o remediate.Options) (*remediate.Plan, error) {
	now, snapshots := s.Now().UTC(), s.snapshotDir()
	needsFile := o.File != "" || r == &remediate.SaveSnapshot
	if o.File == "" && (r == &remediate.SaveSnapshot || r == &remediate.NoSpace || r.ChangesMembership()) {
		o.File = filepath.Join(snapshots, "etcd-"+now.Format(seriesTime))
		if _, err := os.Lstat(o.File); err == nil { // commands that are pasted together run within a second
			o.File = filepath.Join(snapshots, "etcd-"+now.Format("20060102T150405.000Z")+".db")
		}
	}
	if o.File != "" {
		file, err := filepath.Abs(o.File)
		if err != nil {
			return nil, fmt.Errorf("--file: %w", err)
		}
		o.File = file
	}
	info, err := os.Stat(o.File)
	inDirectory := r == &remediate.SaveSnapshot && err == nil && info.IsDir()
	if o.Retain > 0 && !inDirectory {
		return nil, usererr.Usagef("--retain needs a directory that exists, as in: ktriage etcd snapshot /backup --retain %d", o.Retain)
	}
	s.awaitsSlowMember = r.RelievesSlowMember()
	if err := s.prepareRecovery(ctx, r); err != nil {
		return nil, err
	}
	snap, err := s.collect(ctx, now, r.Window, r.Facts(o, now))
	if err != nil {
		return nil, err
	}
	if err := s.checkStoredCluster(r, snap); err != nil {
		return nil, err
	}
	if r.Kube {
		o.SaveTo = filepath.Join(s.StateDir, "saved")
	} else if st, err := r.ReadState(snap); err == nil { // Make reports the error
		if inDirectory {
			o.File = filepath.Join(o.File, seriesName(st, now))
		}
		o.SnapshotAt = s.newestSnapshot(st)
		o.DefragRate = s.defragRate(st.ClusterID)
		seen := sights(s.StateDir, st.ClusterID, edit.Sight{At: s.Now().UTC(), Revision: remediate.LastRevision(snap, st)})
		if r == &remediate.CompactHistory || o.Compact {
			o.Seen = seen
		}
	}
	p, err := r.Make(snap, o, "ktriage "+s.Version)
	if err != nil && r == &remediate.SaveSnapshot && !s.ViaSSH {
		if onNode := s.explainNoSnapshot(snap, err); onNode != nil {
			return nil, s.worded(onNode)
		}
	}
	if err != nil && s.lacksRoute(r, snap) {
		return nil, &NoRoute{Routes: otherRoutes(snap, needsFile), Cause: err}
	}
	return p, s.worded(err)
}
