package advise

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/placement"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/link"
)

// mostNamed is how many differences a step names.
const mostNamed = 6

// rejectUnprovenReverts rejects the reverts of an API object that no evidence ties to a failure.
// They may take back a deliberate change.
// If that leaves no revert, a remedy that names the differences takes their place.
func (ps *proposals) rejectUnprovenReverts(x situation.Situation) {
	if !slices.ContainsFunc(ps.remedies(), revertsObject) {
		return
	}
	differences := append(drift.OfObjects(x.Finding), drift.OfObjects(x.Findings...)...)
	isUnproven := func(r checks.Remedy) bool {
		d, found := differences.RevertedBy(r)
		return revertsObject(r) && (!found || !isProven(d, x.Findings))
	}
	first := slices.IndexFunc(ps.remedies(), isUnproven)
	if first < 0 {
		return
	}
	rejected := ps.kept[first]
	ps.reject("nothing ties the failure to that change, which may be deliberate", isUnproven)
	if slices.ContainsFunc(ps.remedies(), revertsObject) {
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

// rejectGuess rejects the repairs if the cause is one of several changes to a file, and nothing says which.
// It proposes to list those changes instead. The best repair stands if it takes them all back as one mistake.
func (p planner) rejectGuess(r *ranking) {
	best, _ := r.bestRepair()
	revert := edit.RevertOf(best.Action)
	if len(p.problem.EqualSuspects) == 0 || !r.hasCommand() || revert == nil {
		return
	}
	settings := []string{p.problem.Root.Change.Setting}
	for _, f := range p.problem.EqualSuspects {
		setting := f.Change.Setting
		isTakenBack := func(found string) bool { return strings.HasPrefix(found, setting+"=") }
		if !slices.ContainsFunc(revert.Found, isTakenBack) && !slices.Contains(settings, setting) {
			settings = append(settings, setting)
		}
	}
	if len(settings) == 1 {
		return
	}
	names := checks.List(settings, mostNamed)
	r.reject("there is as much evidence against each of "+names, isRepair)
	listReverts := &command.Template{Action: new(edit.TakeBack)}
	for _, fix := range best.Line.Fixes {
		listReverts.Route = fix.Route
	}
	list := checks.Remedy{
		Title: "choose the change to take back, because nothing shows which is the mistake: " + names +
			"; this lists a command for each",
		Action: listReverts,
		Risk:   checks.ReadOnly,
	}
	if step, applies := p.subject.Step(list); applies {
		r.propose(advice.Grounds{Basis: advice.SeveralChanges}, step)
	}
}

// rejectReopening rejects the revert of a cordon or a taint while the program that has cordoned or tainted the node is at work.
func (p planner) rejectReopening(r *ranking) {
	held := sync.OnceValue(func() map[string]placement.Hold {
		world, _ := placement.Seen.One(p.run.Snapshot)
		return world.HeldNodes()
	})
	reopens := func(c edit.Change) bool {
		return c.Op == edit.Remove && (c.Name == "spec.unschedulable" || strings.HasPrefix(c.Name, "spec.taints"))
	}
	r.reject("the program that has closed the node is still at work", func(s advice.Step) bool {
		o, isObject := s.Action.(*edit.Object)
		return isObject && o.Resource == "node" && slices.ContainsFunc(o.Changes, reopens) && p.run.Snapshot != nil && held()[o.Name].Name != ""
	})
}

// rejectDangerous rejects the dangerous steps with their further parts, unless the cause is confirmed and present.
// If it rejects any, it returns the clause with which the report says so.
func (p planner) rejectDangerous(r *ranking) (withheld string) {
	if p.subject.IsConfirmed {
		return ""
	}
	isConfirmed := p.problem.Confidence == diagnose.Confirmed
	reason := "it is dangerous, and the cause is not confirmed"
	until := "until the cause is confirmed"
	if isConfirmed {
		reason = "it is dangerous, and the cause may not be present now"
		until = "because the cause may not be present now"
	}
	isPartOfDangerous := false
	hasRejected := r.reject(reason, func(s advice.Step) bool {
		deletesFoundObjects := !isConfirmed && s.Line.Effect == effect.DeleteObjects // the run itself found them
		isDangerous := s.Risk == checks.Dangerous && !deletesFoundObjects
		isPartOfDangerous = isDangerous || (isPartOfDangerous && s.Then)
		return isPartOfDangerous
	})
	if !hasRejected {
		return ""
	}
	return fmt.Sprintf("dangerous steps are withheld %s (ktriage explain %s has them)", until, p.subject.Finding.Check)
}
