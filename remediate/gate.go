package remediate

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/edit"
)

// A gate makes the guards of a plan's steps. It knows what the steps that are
// done have changed.
type gate struct {
	plan   *Plan
	leader string             // the name of the member that is to lead now
	rate   float64            // measured seconds per byte in use; 0 if none is known
	before map[string]float64 // the size of a member before it was defragmented, by name
	inUse  map[string]float64 // and how much of it was in use
	begun  map[string]bool    // the members that the run which is gone on with may have defragmented

	transferred bool // its guards run after a transfer of leadership
	// disarming says that its guards run while writes resume. All clients then retry at once, which slows reads down.
	disarming bool
}

func newGate(p *Plan) *gate {
	return &gate{
		plan: p, leader: p.State.Leader, rate: p.Options.DefragRate,
		before: map[string]float64{}, inUse: map[string]float64{}, begun: map[string]bool{},
	}
}

// of returns the guards and the clears of a step, by its kind.
func (g *gate) of(i int) (guards, clears []*checks.Check) {
	s := g.plan.Steps[i].Action
	if s.Kind == DeleteSnapshot { // the steps before it have passed their own tests
		return []*checks.Check{g.source(s.Target.Name)}, nil
	}
	if g.plan.Subject != nil {
		return g.membershipGuards(s)
	}
	if s.Kind == OpenHook || s.Kind == RemoveAPIService {
		return g.kubeGuards(s)
	}
	switch s.Kind {
	case PruneEvents:
		return g.pruneGuards(i)
	case HandOver:
		return g.handGuards(s)
	}
	if s.Kind == Disarm || s.Kind == VerifyWrite {
		busy := *g
		busy.disarming = true
		g = &busy
	}
	recovery, noSpace := g.plan.Recipe == edit.EndNoSpace, g.plan.tolerates(noSpaceAlarm)
	whole := []*checks.Check{g.members(), g.whole(false), g.leads(g.leader), g.alarms(noSpace), g.lag(), g.reads(), g.inflight(), g.versions("")}
	sane := []*checks.Check{g.halt(), g.window(0), g.kubernetes()}
	switch s.Kind {
	case Snapshot:
		if recovery { // it is the first of steps that are not to be begun either
			return slices.Concat(join(whole, g.halt(), g.kubernetes()), g.roomForSnapshot(s)), whole
		}
		// It only reads. What forbids the others, such as a member that is down,
		// CORRUPT or a bad version, is when a snapshot is wanted most.
		from := []*checks.Check{g.source(s.Target.Name)}
		return slices.Concat(join(from, g.halt()), g.roomForSnapshot(s)), from
	case DeleteEventKeys:
		return join(whole, sane...), whole
	case Compact:
		if !recovery {
			sane = append(sane, g.backup())
		}
		return join(whole, sane...), join(whole, g.compacted(s))
	case Defragment:
		inPlace := s.Args[ArgInPlace] == "true"
		guards = []*checks.Check{
			g.members(), g.whole(true), g.leads(g.leader), g.alarms(noSpace), g.lag(), g.reads(), g.inflight(), g.versions(Defragment),
			g.halt(), g.window(g.plan.Steps[i].Stall), g.kubernetes(), g.role(s.Target.Name, inPlace), g.untouched(g.plan.Steps[i]), g.rest(s.Target.Name), g.estimate(s.Target.Name, inPlace), g.roomToDefragment(s.Target.Name),
		}
		if !recovery {
			guards = append(guards, g.backup())
		}
		return guards, join(whole, g.shrunk(s.Target.Name), g.kubernetes())
	case MoveLeader:
		moved := *g
		moved.transferred = true
		after := []*checks.Check{g.members(), g.whole(false), g.leads(s.Args[ArgTo]), g.alarms(noSpace), g.lag(), moved.reads(), g.inflight(), g.versions(""), moved.kubernetes()}
		return join(whole, append(sane, g.fit(s.Args[ArgTo]))...), after
	case Disarm:
		guards = join(whole, g.halt(), g.roomy())
		if g.plan.Recipe == edit.Disarm { // in etcd-nospace, each member has just freed the space of its old database
			guards = append(guards, g.roomForWrites())
		}
		return guards, join(whole, g.disarmed(s.Args[ArgMemberID], s.Args[ArgAlarm]))
	case VerifyWrite:
		strict := []*checks.Check{g.members(), g.whole(false), g.leads(g.leader), g.alarms(false), g.lag(), g.reads(), g.inflight(), g.versions("")}
		return join(strict, g.halt()), strict
	}
	return nil, nil
}

// excused reports whether a member was down at planning and the operator accepted that.
func (g *gate) excused(member string) bool {
	return g.plan.Options.AllowDown && slices.Contains(g.plan.State.Down, member)
}

func join(a []*checks.Check, more ...*checks.Check) []*checks.Check {
	return slices.Concat(a, more)
}

// done tells the gate that a step had its effect.
func (g *gate) done(a Action, took time.Duration) {
	switch a.Kind {
	case MoveLeader:
		g.leader = a.Args[ArgTo]
	case Defragment:
		g.rate = cmp.Or(measuredRate(g.inUse[a.Target.Name], took), g.rate)
	}
}

func target(name string) collectors.Target {
	return collectors.Target{Component: collectors.Etcd, Name: name}
}

func guard(id checks.ID, title string, run func(*checks.Pass), needs ...collectors.Any) *checks.Check {
	return &checks.Check{ID: id, Component: collectors.Etcd, Title: title, Needs: needs, Run: run}
}
