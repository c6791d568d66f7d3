package diagnose

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/model/trait"
)

const (
	// aftermath is how long an effect can outlast its cause: twice the kubelet's
	// longest restart back-off. It also absorbs clock skew between logs.
	aftermath = 10 * time.Minute
	// reaction is how soon a component gives up after a dependency fails: leases and probes time out within it.
	reaction = time.Minute
	// echo is how long a stall shows in a moving average. etcd's peer RTT loses an eighth every 4 s,
	// so it takes 90 s from a probe that timed out to the threshold, and it is recorded every 30 s.
	echo = 2 * time.Minute
)

// timely reports whether the times of a cause and an effect are compatible.
func timely(cause, effect *observation) bool {
	apart := func(end, start time.Time, by time.Duration) bool {
		return !end.IsZero() && !start.IsZero() && start.Sub(end) > by
	}
	from, to := cause.During, effect.During
	mayFollow := trait.Has(effect.Kind, trait.Lingering) || effect.Has(timeline.JustBegan)
	switch {
	case effect.Over() && !to.To.IsZero() && slices.ContainsFunc(cause.Episodes, func(e c.Interval) bool { return !e.To.IsZero() && near(e, to) }):
		return true // it came with one of the cause's episodes, perhaps not the latest
	case cause.Over() && cause.Has(timeline.Recalled) && !effect.Logged && slices.Contains(averaged, effect.Kind):
		ago, dated := cause.Measured(c.Lost)
		return dated && ago <= echo.Seconds()
	case apart(to.To, from.From, aftermath):
		return false
	case !cause.Over() && effect.Has(timeline.Recalled) && effect.class() > trait.Symptom && effect.Over() && from.From.IsZero():
		return false // a fault of its own, which nothing shows to have had this cause at the time
	case effect.Has(timeline.Recalled) && effect.Over() && !from.From.IsZero():
		return near(from, to)
	case !cause.Over(), cause.Observation.Course.Dormant && !cause.Has(timeline.Recalled) && effect.Logged && !effect.Over():
		// A process that exited logs nothing more, and may have stayed down.
		return cause.Has(c.Fatal) || !apart(from.To, to.From, aftermath)
	case effect.Over():
		return !apart(from.To, to.From, reaction) && !apart(to.To, from.From, reaction)
	case cause.Has(timeline.Weak) && (from.Approximate || !effect.Has(c.Fatal) && !mayFollow):
		return false
	case from.To.IsZero() || to.From.IsZero() || cause.Has(timeline.Floating) != effect.Has(timeline.Floating) || apart(to.From, from.From, reaction):
		return false // what is over explains only what is known to have begun with it
	case mayFollow:
		return !apart(from.To, to.From, reaction)
	}
	return effect.Logged && !apart(from.To, to.To, inFlight*time.Second)
}

// Course says whether a problem is still happening: as long as its root, a sibling or any symptom is.
func (p Problem) Course() c.Course {
	x := p.Root.Observation.Course
	if x.Phase == "" {
		x.Phase, x.Reason = c.PhaseOngoing, cmp.Or(x.Reason, "it is present now")
	}
	for _, s := range p.Siblings {
		if s.Status.Bad() && !s.Observation.Over() {
			x.Dormant = false
		}
	}
	for _, s := range p.Symptoms {
		phase := cmp.Or(s.Observation.Course.Phase, c.PhaseOngoing)
		dormant := s.Observation.Course.Dormant || phase == c.PhaseRecurring && s.Has(timeline.Resumed)
		switch {
		case !s.Status.Bad():
		case x.Dormant:
			x.Dormant = dormant
		case x.Phase == c.PhaseEnded:
			x.Dormant = dormant
			x.Phase, x.Reason = phase, "its cause has ended, but not its effects"
		case x.Phase == c.PhaseUndated && s.Observation.Course.Phase == "":
			x.Phase, x.Reason = phase, "the present state shows its effects"
		}
	}
	return x
}

// Findings lists the root, its siblings and its symptoms.
func (p Problem) Findings() []checks.Finding {
	out := make([]checks.Finding, 0, 1+len(p.Siblings)+len(p.Symptoms))
	out = append(append(out, p.Root), p.Siblings...)
	for _, s := range p.Symptoms {
		out = append(out, s.Finding)
	}
	return out
}
