package diagnose

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/judge/revise"
)

// A Lead is a possible cause of the window's slow requests, which the latency budget proposes.
type Lead struct {
	// Finding is an index of the findings, or NoFinding.
	Finding int
	// Group is the same for the leads that are one cause on several targets, such as the slow disks of two members.
	Group int
	// Seconds is how long the cause holds up a request, and Of is the delay that it must account for. Both are 0 if it is not timed.
	Seconds, Of float64
}

// NoFinding stands for a measured delay that no finding reports. If it fits, none of the later leads is blamed instead.
const NoFinding = -1

// FollowLeads has the solver choose the bottleneck of an API server's requests: the first lead that fits, and those of its
// group that fit too. It runs before the diagnosis, because the bottleneck changes the status of other findings.
func FollowLeads(findings []checks.Finding, server collectors.Target, leads []Lead) (chosen []Lead) {
	if len(leads) == 0 {
		return nil
	}
	slowRequests := checks.Finding{Status: checks.Warning, Target: server, Observation: c.Observation{Kind: c.APISlow, State: c.Present}}
	s := newTopology(slices.Concat(findings, []checks.Finding{{}, slowRequests})).newSolver()
	unreported, effect := s.all[len(findings)], s.all[len(findings)+1]
	var edges []edge
	for _, l := range leads {
		e := edge{cause: unreported, effect: effect, strength: budgeted, misfit: unless(IsLongEnough(l.Seconds, l.Of), TooSmall)}
		if l.Finding != NoFinding {
			e.cause = s.all[l.Finding]
		}
		edges = append(edges, e)
	}
	first := s.explain(effect, edges)
	for i, e := range s.proposed[effect.index] {
		if e.misfit == fits && leads[i].Group == leads[first].Group && leads[i].Finding != NoFinding {
			chosen = append(chosen, leads[i])
		}
	}
	return chosen
}

func (o *observation) isOutweighed() bool { return revise.Was(*o.Finding, checks.RevisionOutweighed) }

// rejectOutweighed proposes the delays that lost to a bottleneck as causes of its slow requests. They fail on size, and so
// become the rivals of its problem.
func (s *solver) rejectOutweighed() {
	for _, bottleneck := range s.all {
		if !bottleneck.Has(c.Bottleneck) {
			continue
		}
		effect := s.slowRequestsBelow(bottleneck)
		var edges []edge
		for _, o := range s.all {
			if o.isOutweighed() {
				edges = append(edges, edge{cause: o, effect: effect, strength: budgeted, misfit: TooSmall})
			}
		}
		s.explain(effect, edges)
	}
}

// slowRequestsBelow returns the measurement of slow requests that a bottleneck explains, or else the bottleneck itself.
func (s *solver) slowRequestsBelow(bottleneck *observation) *observation {
	for _, o := range slices.Concat(s.present(c.APISlow), s.present(c.AdmissionSlow), s.present(c.StorageSlow)) {
		if o.Status.Bad() && !o.Logged && s.tree.descends(o, bottleneck) {
			return o
		}
	}
	return bottleneck
}
