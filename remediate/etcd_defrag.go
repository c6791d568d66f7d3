package remediate

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// Defrag gives free pages of the database files back to the disk.
var Defrag = Recipe{
	ID:    edit.Defragment,
	Title: "defragment etcd, one member at a time",
	Doc: `Rewrites the database file of each member that --rule selects. The member serves no
requests meanwhile, for up to 10s per GB in use. Followers go first, then leadership
is transferred and the old leader goes last. All members must be healthy in between.

With --compact, the same plan first compacts history. It never waits for history to age.
The default rule then selects every member, or those with 10% of free pages if there is
nothing to compact. A --rule of your own sees the sizes from before the compaction.`,
	plan: planDefrag,
}

// The default rules of --compact. What a compaction frees is not known before it has run.
const (
	ruleAfterCompaction   = "true"
	ruleWithoutCompaction = "fragmentation >= 0.1"
)

// ruleText returns the rule that selects the members. A compaction must have been planned by then.
func (p *planner) ruleText() string {
	switch {
	case p.Options.Rule != "", !p.Options.Compact:
		return cmp.Or(p.Options.Rule, edit.DefaultRule)
	case len(p.Steps) > 0:
		return ruleAfterCompaction
	}
	return ruleWithoutCompaction
}

func planDefrag(p *planner) error {
	if p.Options.Compact {
		if isSettled, err := p.compactAtOnce(); err != nil {
			return err
		} else if !isSettled {
			p.note("nothing is compacted, because none of the history is known to be older than %s", checks.Span(p.keep()))
			p.noteLaterCompaction()
		}
	} else if p.Options.Aggressive || p.keep() != time.Duration(edit.DefaultKeep) {
		return refusef("add --compact", "--aggressive and --keep apply only to a compaction")
	}
	ruleText := p.ruleText()
	rule, err := ParseRule(ruleText)
	if err != nil {
		return err
	}
	for _, name := range p.Options.Members {
		if _, ok := p.State.Member(name); !ok {
			return refusef("see etcdctl member list", "--members: there is no member %q", name)
		}
	}
	if p.Options.SnapshotAt.IsZero() {
		p.note("no snapshot is known on this machine; to save one first, run: ktriage etcd snapshot")
	} else {
		p.note("the last snapshot known on this machine is %s old", checks.Span(p.snap.At.Sub(p.Options.SnapshotAt)))
	}
	upkeep, gap := etcd.UpkeepKeys.One(p.snap)
	if gap != nil && !p.preview {
		return &Refusal{fmt.Errorf("when members were defragmented last is not known: %w", gap), gap.Remedy}
	}
	var chosen []MemberState
	isAnySkipped := false
	for _, m := range p.up() {
		if len(p.Options.Members) > 0 && !slices.Contains(p.Options.Members, m.Name) {
			continue
		}
		db, gap := etcd.DB.Of(p.snap, target(m.Name))
		if gap != nil {
			return &Refusal{fmt.Errorf("the size of %s is not known: %w", m.Name, gap), gap.Remedy}
		}
		size := fmt.Sprintf("%s of %s are free pages", checks.Bytes(db.Free()), checks.Bytes(db.Size))
		db.Quota = cmp.Or(db.Quota, p.Options.Quota)
		yes, err := rule.Matches(db)
		if err != nil {
			return refusef("pass --quota-backend-bytes, or a --rule that does not use the quota, such as "+strconv.Quote("fragmentation >= 0.45"), "%s: cannot evaluate the rule: %w", m.Name, err)
		}
		if !yes {
			if p.Options.Rule != "" {
				p.note("%s is skipped by the rule: %s", m.Name, size)
			} else {
				p.note("%s is skipped, because only %s", m.Name, size)
			}
			isAnySkipped = true
			continue
		}
		id, _ := strconv.ParseUint(m.ID, 16, 64)
		if last, ok := upkeep.Defragmented[id]; ok && p.snap.At.Sub(last) < time.Duration(p.Options.MinInterval) {
			p.note("%s is skipped for --min-interval: it was defragmented %s ago", m.Name, checks.Span(p.snap.At.Sub(last)))
			continue
		}
		chosen = append(chosen, m)
	}
	if isAnySkipped && len(chosen) == 0 && ruleText == edit.DefaultRule {
		p.note("by default, a member needs a database of 100 MiB that is 45%% free, or 16 MiB of free pages at 80%% of its quota; " +
			"--compact also frees old revisions and smaller amounts")
	}
	if isAnySkipped && p.Options.Rule == "" && ruleText == ruleWithoutCompaction {
		p.note("a member needs 10%% of free pages; --rule true selects every member")
	}
	return p.defragment(chosen, "the rule selects it: "+ruleText)
}

// defragment adds the steps for members in order, the leader being the last.
func (p *planner) defragment(chosen []MemberState, why string) error {
	if len(chosen) == 0 {
		return nil
	}
	if err := p.excludeOperator(); err != nil {
		return err
	}
	members, _ := etcd.Members.One(p.snap)
	held, _ := leases.Leases.One(p.snap)
	done, estimate := "", "about"
	if p.compactsTo() > 0 { // that frees more pages
		estimate = "at most"
	}
	for _, m := range chosen {
		db, _ := etcd.DB.Of(p.snap, target(m.Name))
		s := Step{
			Action: Action{Kind: Defragment, Target: target(m.Name)},
			Why:    fmt.Sprintf("this shrinks its database from %s to %s %s; %s", checks.Bytes(db.Size), estimate, checks.Bytes(db.Size-db.Free()), why),
			Stall:  Duration(p.gate.stall(p.status(m.Name))),
			Size:   p.status(m.Name).DBSize,
			Manual: p.etcdctl(m.Name).command("defrag", longTimeout),
			Undo:   "not needed: stored data does not change",
		}
		switch {
		case m.Name != p.State.Leader:
			s.Effect = fmt.Sprintf("%s blocks for about %s; an API server that uses only the blocked member waits; the other members are not blocked", m.Name, about(time.Duration(s.Stall)))
		case len(p.State.Members) == 1:
			s.Action.Args = map[string]string{ArgInPlace: "true"}
			s.Effect = fmt.Sprintf("all of etcd blocks for about %s", about(time.Duration(s.Stall)))
		default:
			to, err := p.successor(m.Name, done)
			if err != nil {
				return err
			}
			p.move(to, "defragmenting the leader would stall the whole cluster")
			s.Effect = fmt.Sprintf("%s, by then a follower, blocks for about %s", m.Name, about(time.Duration(s.Stall)))
		}
		if leaders := colocatedLeaders(members, held, m.Name); len(leaders) > 0 {
			s.Effect += fmt.Sprintf("; if the defragmentation takes over %s, the active %s on the same node can lose the leader election and restart", DefaultMaxStall, phrase.And(leaders))
		}
		p.add(s)
		done = cmp.Or(done, m.Name)
	}
	return nil
}

// move adds the step by which leadership goes from the leader to another.
func (p *planner) move(to, why string) {
	from, _ := p.State.Member(p.State.Leader)
	t, _ := p.State.Member(to)
	p.add(Step{
		Action: Action{Kind: MoveLeader, Target: target(from.Name), Args: map[string]string{ArgTo: to}},
		Why:    why,
		Stall:  Duration(time.Second),
		// A follower's message that reaches the old leader meanwhile is dropped, and
		// nobody tells the follower (raft, ErrProposalDropped). What it waits for is
		// ServerConfig.ReqTimeout, 5 s and two election timeouts.
		Effect: "requests pause, usually for well under a second; a write in flight may fail " +
			"after etcd's request timeout, which is 7s by default",
		Manual: p.etcdctl(from.Name).command("move-leader", t.ID),
		Undo:   p.etcdctl(to).command("move-leader", from.ID),
	})
}
