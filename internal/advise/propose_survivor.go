package advise

import (
	"slices"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/advice"
)

// lostMemberData are the causes for which a member cannot return with its own data.
var lostMemberData = []condition.Kind{condition.DataCorrupt, condition.DataLost, condition.MembershipMismatch}

// proposeSurvivor proposes to recover from a running member, if the loss of the others' data has cost the quorum.
// The checks of a damaged node see only that node, so they offer a snapshot, which would lose the writes since.
func (p planner) proposeSurvivor(r *ranking) {
	if !slices.Contains(lostMemberData, p.problem.Condition) || p.subject.Finding.Has(condition.Split) {
		return
	}
	restores := func(s advice.Step) bool { return isRepair(s) && s.Line.Effect == effect.Restore }
	for _, f := range p.run.Findings {
		lacksQuorum := f.Status.Bad() && f.Observation.ShowsLostQuorum()
		if !lacksQuorum || etcd.MarkedStore(f.Marks) != etcd.MarkedStore(p.subject.Finding.Marks) {
			continue
		}
		for _, step := range p.stepsOf(f) {
			isElsewhere := len(step.Place.Nodes) == 1 && step.Place.Nodes[0] != p.subject.At.Value("node")
			if restores(step) && step.CanBePasted() && !step.Then && isElsewhere {
				evidence := "the member on " + step.Place.Nodes[0] + " still runs"
				r.reject(evidence+", and probably has newer data", func(s advice.Step) bool {
					return restores(s) && !s.CanBePasted() // a snapshot that was found stays as the second choice, with its age
				})
				r.propose(advice.Grounds{Basis: advice.SurvivingMember, Evidence: evidence}, step)
				return
			}
		}
	}
}
