package recovery

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

// CheckRestore refuses a restore that would replace a quorum which only has to be reconnected or started.
// A restore of a cluster that works is a rollback, and one that has begun must be finished.
func (s Survey) CheckRestore() *Violation {
	loss := s.reviewRestore()
	if !loss.IsNeedless() {
		return nil
	}
	repair := Option{Why: "repair what stops the members or cuts them off; this shows what fails"}
	for _, p := range s.Named() {
		repair.Commands = append(repair.Commands, Command{p.Label(), diagnoseCommand})
	}
	return violation([]Option{repair}, "etcd can regain its quorum without a restore: %s", loss.Objection)
}

// reviewRestore applies [ReviewLoss] to a cluster without quorum.
func (s Survey) reviewRestore() Loss {
	if len(s.Working()) > 0 || s.Node.Unfinished.Kind != unfinished.None {
		return Loss{}
	}
	var voters []MemberState
	for _, p := range s.Named() {
		v, answers := s.ViewOf(p)
		m := MemberState{Name: p.Label()}
		switch hasOwnData := s.OnNode && s.Node.HasURL(p.URLs) && s.ownsData() && s.Files.doubt() == ""; {
		case v.Learner:
			continue
		case answers && !v.Alone() && s.knowsAllOthers(v):
			m.State = Running
		case !answers && hasOwnData && len(s.Node.Obstacles) > 0:
			m.State, m.Fault = Blocked, strings.Join(s.Node.Obstacles, "; ")
		}
		voters = append(voters, m)
	}
	return ReviewLoss(effect.Restore, voters, MemberState{})
}

// knowsAllOthers reports whether a member is in one cluster with every other that answers.
func (s Survey) knowsAllOthers(v View) bool {
	isVoter := func(m etcdfile.Member) bool { return m.ID == v.ID && !m.Learner }
	return slices.ContainsFunc(v.Members, isVoter) && !slices.ContainsFunc(s.Views, func(other View) bool { return !s.includes(v, other) })
}
