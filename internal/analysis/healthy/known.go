package healthy

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
)

// Affected is the attribute of a finding that names each workload with its reason, where one finding covers several reasons.
const Affected c.Key = "affected"

// identifying are the attributes that tell two problems of one check and target apart.
var identifying = []c.Key{Affected, c.Owner, c.Namespace, c.Node, c.Taint, c.Webhook, c.Policy, c.HealthCheck}

// A Known is a finding that was a problem, or part of one.
type Known struct {
	Check  checks.ID     `json:"check"`
	Target string        `json:"target"`
	Status checks.Status `json:"status"`
	// Since is the first of the consecutive runs that had it.
	Since time.Time `json:"since"`
	// Details are its causes and what it affects. Older records have none.
	Details []string `json:"details,omitempty"`
	// Began is absent unless the finding shows when it began.
	Began time.Time `json:"began,omitzero"`
	// OnNode is set if it was seen on a node. A run that only asks the API does not show that it has ended.
	OnNode bool `json:"onNode,omitempty"`
}

// IsOnNode reports whether a finding comes from within a node.
func IsOnNode(f checks.Finding) bool {
	return f.Viewpoint != "" || f.Target.Component == collectors.Host
}

// KnownOf describes a finding of the run at a time.
func KnownOf(f checks.Finding, now time.Time) Known {
	k := Known{Check: f.Check, Target: f.Target.String(), Status: f.Status, Since: now, Began: began(f, now), OnNode: IsOnNode(f)}
	k.Details = []string{string(f.Observation.Kind)}
	if cause := f.Observation.Blames; cause != "" {
		k.Details = append(k.Details, string(cause))
	}
	for _, key := range identifying {
		for _, v := range f.Values(key) {
			k.Details = append(k.Details, key.Mark(Value(string(key), v)))
		}
	}
	slices.Sort(k.Details)
	k.Details = slices.Compact(k.Details)
	return k
}

// began returns when a finding began, or zero. Its first message dates it only if the log goes back further.
func began(f checks.Finding, now time.Time) time.Time {
	if age := max(f.Number(string(c.Age)), f.Number("oldest")); age > 0 {
		return now.Add(-time.Duration(age * float64(time.Second)))
	}
	if f.Has(c.Onset) {
		return f.Observation.Course.First
	}
	return time.Time{}
}

// covers reports whether a later finding is the same problem as k, which a run saw at a time: no worse, with no other
// cause or workload, and not begun since.
func (k Known) covers(later Known, seen time.Time) bool {
	if k.Check != later.Check || k.Target != later.Target || later.Status.Severity() > k.Status.Severity() || later.Began.After(seen) {
		return false
	}
	return k.Details == nil || !slices.ContainsFunc(later.Details, func(d string) bool { return !slices.Contains(k.Details, d) })
}

// Knows returns a later run's finding as the record has it. The record may be nil.
func (r *Record) Knows(later Known) (Known, bool) {
	if r != nil {
		for _, k := range r.Problems {
			if k.covers(later, r.At) {
				return k, true
			}
		}
	}
	return Known{}, false
}

// KnownSince returns since when healthy runs have had all the warning and critical findings of a problem, or zero.
func (r *Record) KnownSince(problem []checks.Finding, now time.Time) (since time.Time) {
	for _, f := range problem {
		if !f.Status.Bad() {
			continue
		}
		was, ok := r.Knows(KnownOf(f, now))
		if !ok {
			return time.Time{}
		}
		if was.Since.After(since) {
			since = was.Since
		}
	}
	return since
}
