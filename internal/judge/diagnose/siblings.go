package diagnose

import (
	"slices"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// siblings reports whether two roots are one fault on several targets.
func siblings(a, b *observation) bool {
	if a.Ended() != b.Ended() {
		return false
	}
	return haveOneCause(a, b) || (areAlike(a, b) && !haveTwoCauses(a, b))
}

// areAlike reports whether one check, or two measurements of a delay, found the same condition. Different programs
// that fail to run are different faults, and so are the workloads of different namespaces.
func areAlike(a, b *observation) bool {
	isSameObservation := (a.Check == b.Check || a.concurs(b)) && a.cause() == b.cause() && sameSetting(a, b)
	isSameProgram := !trait.Has(a.Kind, trait.PerProgram) || a.includes(b.programs...)
	return isSameObservation && isSameProgram && !impact.Apart(*a.Finding, *b.Finding)
}

// oncePerOwner are the causes that an owner can have only once, so that two findings of one are the same fault.
var oncePerOwner = kinds{c.WebhookFailing, c.WebhookCertInvalid, c.DiskSlow, c.ProcessDown}

// haveOneCause reports whether two roots have the same cause and owner, whichever checks found them.
// Two messages can give different reasons for one condition, so only measurements count.
func haveOneCause(a, b *observation) bool {
	if a.Logged || b.Logged {
		return false
	}
	x, y := identity.Of(*a.Finding), identity.Of(*b.Finding)
	switch {
	case x.Owner == identity.DefaultRBAC:
		return x == y
	case !slices.Contains(oncePerOwner, x.Cause.Condition()):
		return false
	case slices.Contains(elected, x.Owner.Program): // a program without a leader includes its failing instances
		return x.Overlaps(y)
	}
	return x == y
}

// distinguishing are the attributes that name a cause. Two findings without a common value of one have two causes.
var distinguishing = []c.Key{identity.Reason, identity.Constraint, c.Policy}

// haveTwoCauses reports whether two roots of one condition name different reasons or different backends.
func haveTwoCauses(a, b *observation) bool {
	differs := func(key c.Key) bool { return areDisjoint(a.Values(key), b.Values(key)) }
	return slices.ContainsFunc(distinguishing, differs) || areDisjoint(a.backends(), b.backends())
}

// backends lists the servers behind the webhooks or APIServices of an observation.
func (o *observation) backends() []string {
	return slices.Concat(o.Values(c.Service), o.Values(identity.BackendHost))
}

// areDisjoint reports whether both lists have values, and none in common.
func areDisjoint(a, b []string) bool {
	isInBoth := func(value string) bool { return slices.Contains(b, value) }
	return len(a) > 0 && len(b) > 0 && !slices.ContainsFunc(a, isInBoth)
}
