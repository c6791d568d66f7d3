package remediate

import (
	"fmt"
	"time"

	"github.com/ktriage/ktriage/checks"
)

// NeedsConsent is the refusal of a guard that found nothing wrong with the cluster. The operator only has to accept a cost.
type NeedsConsent struct {
	Err   error
	Cost  string // in sentences
	Grant func(*Options)
}

func (n *NeedsConsent) Error() string { return n.Err.Error() }

func (n *NeedsConsent) Unwrap() error { return n.Err }

// consentFor returns nil if a guard's finding needs more than consent. A limit that the operator has set is never raised.
func (p *planner) consentFor(denied checks.Finding, step Step) *NeedsConsent {
	o, voters := p.Options, len(p.State.Members)
	switch {
	case denied.Status != checks.Warning || step.Action.Kind != Defragment:
		return nil
	case denied.Check == "cure-whole" && voters < 3 && len(p.State.Down) == 0 && !o.AllowSmall:
		return &NeedsConsent{
			Cost:  fmt.Sprintf("etcd has only %s, so all API requests wait during a defragmentation.", checks.Count(voters, "member")),
			Grant: func(o *Options) { o.AllowSmall = true },
		}
	case denied.Check == "cure-stall" && o.MaxStall == 0 && step.Stall > 0:
		// The estimate is made again before each member, from the time that the last one took.
		limit := Duration((2 * time.Duration(step.Stall)).Round(time.Second))
		return &NeedsConsent{
			Cost:  fmt.Sprintf("A member may pause for up to %s. After %s, the active scheduler and controller manager can restart.", limit, DefaultMaxStall),
			Grant: func(o *Options) { o.MaxStall = limit },
		}
	}
	return nil
}
