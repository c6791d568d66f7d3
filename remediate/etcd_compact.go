package remediate

import (
	"cmp"
	"fmt"
	"strconv"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/edit"
)

// CompactHistory drops old revisions.
var CompactHistory = Recipe{
	ID:    edit.Compact,
	Title: "compact etcd history older than --keep",
	Doc: `Compacts to the newest revision that is known to be at least --keep old, from an
earlier run or from the API servers' own compaction. It waits for the current
revision to become that old only if none is known and no API server compacts.
Current data is unchanged. etcd reuses the freed pages; etcd-defrag returns them
to the file system.`,
	plan: planCompact,
}

func planCompact(p *planner) error {
	if isSettled, err := p.compactAtOnce(); isSettled || err != nil {
		return err
	}
	keep := checks.Span(p.keep())
	p.note("no revision is known to be %s old: the step waits until the current one is. A plan saved at least that long ago does not wait", keep)
	return p.compact(p.keep(), "history older than "+keep+" will be compacted; earlier revisions' ages are unknown, "+
		"so the current revision is used once it is that old")
}

// keep returns how much history a compaction leaves.
func (p *planner) keep() time.Duration {
	return time.Duration(cmp.Or(p.Options.Keep, edit.DefaultKeep))
}

func (p *planner) compactAll() error {
	p.note("--aggressive: every watch and paged list that is open restarts, all at once")
	return p.compact(0, "all history will be compacted")
}

// compactAtOnce adds a compaction that need not wait, or a note on why the API servers leave nothing for one.
// It reports whether it has done either.
func (p *planner) compactAtOnce() (isSettled bool, _ error) {
	if p.Options.Aggressive {
		return true, p.compactAll()
	}
	keep := p.keep()
	h, gap := etcd.HistoryMetrics.Of(p.snap, target(p.State.Leader))
	if gap != nil {
		p.note("the revision history is unknown: %v", gap)
	} else {
		p.note("%s", historyWords(h))
	}
	turn, turnGap := etcd.CompactorTurn.One(p.snap) // without it, only earlier runs date a revision
	if rev, age, how := p.dated(keep, h, turn); rev > 0 && (gap != nil || rev > h.Compacted) {
		p.compactTo(rev, p.snap.At.Add(-age).Add(keep), keep,
			fmt.Sprintf("history older than %s will be compacted; revision %d was current %s ago: %s", checks.Span(keep), rev, checks.Span(age), how))
		return true, nil
	}
	if hasFailed := gap == nil && turn.Target > max(0, h.Compacted); hasFailed && keep <= time.Duration(edit.DefaultKeep) {
		why := fmt.Sprintf("the API servers have chosen revision %d for their own last compaction, which has not happened", turn.Target)
		p.compactTo(turn.Target, p.snap.At, time.Duration(minKeep), why)
		return true, nil
	}
	if turnGap != nil || !p.isCompactedByServers(h, turn) {
		return false, nil
	}
	p.note("the API servers are set to compact etcd themselves, and no revision that is left is known to be older than %s", checks.Span(keep))
	p.noteLaterCompaction()
	return true, nil
}

func (p *planner) noteLaterCompaction() {
	p.note("a run in %s can compact up to the current revision; --aggressive does so now, and makes every watch restart", checks.Span(p.keep()))
}

// isCompactedByServers reports whether waiting for the current revision to age would be no faster than the API servers. They drop
// a revision after one to two of their intervals.
func (p *planner) isCompactedByServers(h etcd.History, turn etcd.Compactor) bool {
	if interval, isKnown := p.compacts(); isKnown {
		hasStalled := (h.HasAge && h.SinceCompaction > p.keep()) || (h.Compacted > 0 && turn.Target > h.Compacted)
		return 2*interval <= p.keep() && !hasStalled
	}
	isRecent := h.HasAge && h.SinceCompaction >= 0 && h.SinceCompaction <= p.keep()/2
	return h.Compacted > 0 && turn.Target == h.Compacted && isRecent
}

// clockMargin is by how much a member's clock may be behind this machine's:
// certificates and leases make trouble long before.
const clockMargin = time.Minute

// LookFor is how long a look at the cluster may take. What was seen in it may be
// younger than its beginning by that much.
const LookFor = 20 * time.Second

// dated returns the newest revision that is known to be that old, how old it is,
// and from what that is known.
func (p *planner) dated(keep time.Duration, h etcd.History, turn etcd.Compactor) (rev int64, age time.Duration, how string) {
	now := LastRevision(p.snap, p.State)
	for _, s := range p.Options.Seen {
		// One above the last revision is of a cluster that was restored since.
		if a := p.snap.At.Sub(s.At); a >= keep && s.Revision > rev && s.Revision <= now {
			rev, age, how = s.Revision, a, "ktriage saw it then"
		}
	}
	// The key is written, then the compaction takes place: when that ended, the
	// revision of the key was older. That the two belong together shows in the
	// revision up to which history went.
	if a := h.SinceCompaction - clockMargin; h.HasAge && a >= keep && h.Compacted > 0 && turn.Target == h.Compacted && turn.Written > rev && turn.Written < now {
		rev, age, how = turn.Written, a, fmt.Sprintf("the API servers' compaction cycle in key %s had finished by "+
			"then, by the clock of %s minus %s", etcd.CompactorKey, p.State.Leader, checks.Span(clockMargin))
	}
	return rev, age, how
}

// compacts returns how often API servers compact, where all of them tell.
func (p *planner) compacts() (every time.Duration, ok bool) {
	fleet, gap := apiserver.Instances.One(p.snap)
	if gap != nil {
		return 0, false
	}
	for _, i := range fleet.Known {
		if i.Pod.Pod == "" {
			return 0, false
		}
		d, err := time.ParseDuration(i.Pod.Flag("etcd-compaction-interval", "5m"))
		if err != nil {
			return 0, false
		}
		if d > every {
			every = d
		}
	}
	return every, every > 0
}

// LastRevision is the last revision of the leader; 0 if it is not known.
func LastRevision(s *collectors.Snapshot, st State) int64 {
	x, _ := etcd.Status.Of(s, target(st.Leader))
	return x.Revision
}

// historyWords tell what was dropped already.
func historyWords(h etcd.History) string {
	s := fmt.Sprintf("history goes from revision %d back to %d", h.Revision, h.Compacted)
	if h.Compacted <= 0 {
		s = fmt.Sprintf("the current revision is %d, with no compaction since the leader started", h.Revision)
	}
	if h.HasAge && h.SinceCompaction >= 0 {
		s += fmt.Sprintf("; the last compaction was %s ago", checks.Span(h.SinceCompaction))
	}
	return s
}

// compact adds the step that drops history up to the revision that is the last
// one now, once that is old enough.
func (p *planner) compact(keep time.Duration, why string) error {
	rev := LastRevision(p.snap, p.State)
	if _, ok := p.State.Member(p.State.Leader); !ok || rev <= 0 {
		return refusef("see ktriage doctor", "the current revision is unknown: no leader reported it")
	}
	at := time.Time{}
	if keep > 0 {
		at = p.Created.Add(keep + LookFor)
	}
	p.compactTo(rev, at, keep, why)
	return nil
}

func (p *planner) compactTo(rev int64, notBefore time.Time, keep time.Duration, why string) {
	leader, _ := p.State.Member(p.State.Leader)
	args := map[string]string{ArgRevision: strconv.FormatInt(rev, 10)}
	effect := "all watches and paged lists that are open now get 410 Gone, and their clients must relist"
	if keep > 0 {
		args[ArgNotBefore] = notBefore.UTC().Format(time.RFC3339Nano)
		effect = fmt.Sprintf("watches and paged lists that began %s before the step or earlier, and have seen nothing since, must relist; the API servers keep no longer a history themselves", checks.Span(keep))
	}
	p.add(Step{
		Action: Action{Kind: Compact, Target: etcd.Cluster, Args: args},
		Why:    why,
		Effect: effect,
		Manual: p.etcdctl(leader.Name).command("compact", args[ArgRevision], "--physical", longTimeout),
		Undo:   "compacted revisions cannot be brought back; the current data is not changed",
	})
}
