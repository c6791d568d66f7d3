package pods

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/pods"
)

// mostCauses keeps a report short. Further groups join a cause of their kind.
const mostCauses = 10

// A commonCause is the groups whose deciding reasons are of one kind, and that ask for the same if the fault is their own.
type commonCause struct {
	kind   pods.Kind
	cohort string
	// name tells its target from those of the other causes.
	name   string
	groups []pods.Group
}

// byCause divides sorted groups by their cause. If the first is still in its grace period, they all are, and stay together.
func byCause(p *checks.Pass, groups []pods.Group) (causes []commonCause) {
	explained := slices.Clone(groups)
	explain(p, explained)
	for i, g := range groups {
		own := commonCause{kind: explained[i].Reasons[0].Kind}
		if own.kind == pods.Placement || own.kind == pods.Resources {
			own.cohort = g.Cohort
		}
		if own.kind == pods.Volume {
			own.cohort = blockerOf(p, explained[i]).class
		}
		hasKind := func(cause commonCause) bool { return cause.kind == own.kind }
		n := slices.IndexFunc(causes, func(cause commonCause) bool { return hasKind(cause) && cause.cohort == own.cohort })
		isLikeFirst := g.Key == groups[0].Key && g.Cohort == groups[0].Cohort
		switch {
		case i > 0 && (isLikeFirst || placementGrace(p, groups[0]).Waiting()):
			n = 0
		case n < 0 && len(causes) >= mostCauses:
			n = slices.IndexFunc(causes, hasKind)
		}
		if n < 0 {
			own.name = string(own.kind)
			if slices.ContainsFunc(causes, hasKind) {
				own.name += "-" + digest(own.cohort)
			}
			n = len(causes)
			causes = append(causes, own)
		}
		causes[n].groups = append(causes[n].groups, g)
	}
	return causes
}

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%x", sum[:3])
}
