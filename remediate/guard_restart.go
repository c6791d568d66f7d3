package remediate

import (
	"errors"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// A Member is what one etcd member has just answered.
type Member struct {
	Name      string
	IsLearner bool
	Restarts  bool // it is the one to be restarted
	// ServesReads says that it has served a linearizable read.
	ServesReads bool
	Status      etcd.State
	NoStatus    error
}

// A MemberRestart is the restart of one running member.
type MemberRestart struct {
	Members []Member
	// AllowSmall accepts the outage of a cluster with fewer than three voters.
	AllowSmall bool
	// MayBeDown says that something besides these answers shows the member to fail.
	MayBeDown bool
}

// ErrCostsQuorum is the refusal of a restart that the other members could not cover for.
var ErrCostsQuorum = errors.New("restarting this etcd member would cost quorum")

// Check applies the recipes' quorum guards to a restart, and says what that means for the cluster.
// Unlike a recipe, it allows the repair of a member or a cluster that is down already.
func (r MemberRestart) Check() (note string, err error) {
	voters := slices.DeleteFunc(slices.Clone(r.Members), func(m Member) bool { return m.IsLearner })
	var states []etcd.State
	for _, m := range voters {
		if m.NoStatus == nil {
			states = append(states, m.Status)
		}
	}
	agreed := consensusOf(states)
	var own Member
	var flaws []string
	for _, m := range voters {
		if m.Restarts {
			own = m
		} else if flaw := m.flaw(agreed); flaw != "" {
			flaws = append(flaws, m.Name+" "+flaw)
		}
	}
	sound := len(voters) - 1 - len(flaws)
	switch {
	case !own.Restarts:
		return "this etcd member is a learner, so the restart costs no quorum", nil
	case hasQuorum(sound, len(voters)):
		return fmt.Sprintf("etcd keeps quorum: %d of %d voting members are healthy without this one", sound, len(voters)), nil
	case r.MayBeDown && !slices.ContainsFunc(voters, func(m Member) bool { return m.ServesReads }):
		return "etcd has no healthy member, so the restart costs no quorum", nil
	case r.MayBeDown && !own.ServesReads && own.NoStatus == nil && own.Status.Leader == 0:
		return "this etcd member has no leader, so the restart costs no quorum", nil
	case len(flaws) > 0:
		refusal := fmt.Errorf("%w: of %d voting members, %s", ErrCostsQuorum, len(voters), phrase.And(flaws))
		return "", usererr.Hint(refusal, "repair that first; ktriage etcd status shows the members")
	case !r.AllowSmall:
		refusal := fmt.Errorf("etcd has fewer than three voting members (%d), so it is down while this one restarts", len(voters))
		return "", usererr.Hint(refusal, "add --allow-single-member to accept that")
	}
	return "WARNING: etcd, and so the Kubernetes API, is down until this member is back", nil
}

// flaw says why a voter cannot be counted on, as a predicate, or returns "".
func (m Member) flaw(c consensus) string {
	switch {
	case !m.ServesReads:
		return "is not healthy"
	case m.NoStatus != nil:
		return fmt.Sprintf("does not report its status (%v)", m.NoStatus)
	case c.dissent(m.Status) != "":
		return c.dissent(m.Status)
	}
	return c.lag(m.Status)
}
