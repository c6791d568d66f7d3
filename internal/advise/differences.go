package advise

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/link"
)

// mostNamed is how many differences a step names.
const mostNamed = 6

// rejectUnprovenReverts rejects the reverts of an API object that no evidence ties to a failure.
// They may take back a deliberate change.
// If that leaves no revert, a remedy that names the differences takes their place.
func (ps *proposals) rejectUnprovenReverts(x situation.Situation) {
	if !slices.ContainsFunc(remediesOf(ps.kept), revertsObject) {
		return
	}
	differences := append(drift.OfObjects(x.Finding), drift.OfObjects(x.Findings...)...)
	isUnproven := func(r checks.Remedy) bool {
		d, found := differences.RevertedBy(r)
		return revertsObject(r) && (!found || !isProven(d, x.Findings))
	}
	first := slices.IndexFunc(remediesOf(ps.kept), isUnproven)
	if first < 0 {
		return
	}
	rejected := ps.kept[first]
	ps.kept = slices.DeleteFunc(ps.kept, func(p advice.Proposal) bool {
		isRejected := isUnproven(p.Remedy)
		if isRejected {
			ps.reject(p, "nothing ties the failure to that change, which may be deliberate")
		}
		return isRejected
	})
	if slices.ContainsFunc(remediesOf(ps.kept), revertsObject) {
		return
	}
	grounds := rejected.Grounds
	grounds.Evidence = "the object has changed, and no evidence says which change is the mistake"
	examine := examineDifferences(rejected.Remedy.Action.(*edit.Object), differences, x.Finding.Check)
	ps.kept = slices.Insert(ps.kept, first, advice.Proposal{Remedy: examine, Grounds: grounds})
}

func revertsObject(r checks.Remedy) bool {
	o, isObject := r.Action.(*edit.Object)
	return isObject && o.Revert != nil
}

// isProven reports whether the findings of a run tie the difference of an object to a failure.
func isProven(d drift.Drift, findings []checks.Finding) bool {
	return link.Of(link.RevertDifference, d, &link.Failure{Findings: findings}, time.Time{}).Exists()
}

// examineDifferences returns the remedy for an object in which nothing says which difference is the mistake.
// It names the differences that one check has found.
func examineDifferences(o *edit.Object, differences drift.List, check checks.ID) checks.Remedy {
	var names []string
	for _, d := range differences.In(o) {
		if d.Finding.Check == check && d.Difference != nil && !slices.Contains(names, d.Difference.Summary) {
			names = append(names, d.Difference.Summary)
		}
	}
	r := checks.Remedy{
		Title: "examine the changes to " + checks.List(names, mostNamed) + ", and take back only what is a mistake; " +
			"nothing ties the failure to one of them, and ktriage fix revert lists each",
		Command: "kubectl edit " + o.Resource + " " + command.Quote(o.Name),
		Risk:    checks.Disruptive,
	}
	if o.Namespace != "" {
		r.Command += " -n " + command.Quote(o.Namespace)
	}
	return r
}
