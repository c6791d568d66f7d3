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

// recoverFromSurvivor proposes to recover from a running member, if the loss of the others' data has cost the quorum.
// The checks of a damaged node see only that node, so they offer a snapshot, which would lose the writes since.
func (c Case) recoverFromSurvivor() []Repair {
	if !slices.Contains(lostMemberData, c.problem.Condition) || c.subject.Finding.Has(condition.Split) {
		return nil
	}
	for _, f := range c.run.Findings {
		lacksQuorum := f.Status.Bad() && f.Observation.ShowsLostQuorum()
		if !lacksQuorum || etcd.MarkedStore(f.Marks) != etcd.MarkedStore(c.subject.Finding.Marks) {
			continue
		}
		if repairs := upToRestoreElsewhere(c.repairsOf(f), c.subject.At.Value("node")); len(repairs) > 0 {
			return repairs
		}
	}
	return nil
}

// upToRestoreElsewhere returns the first restore from a node other than the damaged one. A repair by hand that came
// before it and loses no data stays before it, such as starting a machine that is switched off.
func upToRestoreElsewhere(repairs []Repair, damaged string) (chosen []Repair) {
	i := slices.IndexFunc(repairs, func(r Repair) bool {
		step := r.First()
		return restores(step) && step.CanBePasted() && len(step.Place.Nodes) == 1 && step.Place.Nodes[0] != damaged
	})
	if i < 0 {
		return nil
	}
	restore := repairs[i].First()
	grounds := advice.Grounds{Basis: advice.SurvivingMember, Evidence: "the member on " + restore.Place.Nodes[0] + " still runs"}
	for _, r := range repairs[:i] {
		if step := r.First(); r.IsChange() && step.Line.Text == "" && !step.Line.Effect.LosesData() {
			chosen = append(chosen, advice.NewRepair(grounds, step))
		}
	}
	return append(chosen, advice.NewRepair(grounds, restore))
}

func restores(s advice.Step) bool { return isRepair(s) && s.Line.Effect == effect.Restore }

// whySnapshotIsOlder objects to a restore beside the recovery from a running member.
// A snapshot that was found stays as the second choice, with its age.
func (k contest) whySnapshotIsOlder(r Repair) string {
	if survivor := k.ranked.of(advice.SurvivingMember); len(survivor) > 0 && restores(r.First()) && !r.First().CanBePasted() {
		return survivor[0].Grounds.Evidence + ", and probably has newer data"
	}
	return ""
}
