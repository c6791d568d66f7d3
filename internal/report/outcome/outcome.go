// Package outcome says whether a repair has ended a problem, by comparing the report before it with a later one.
//
// The absence of the problem is not enough. It is fixed only if nothing has taken its place, and its check or the functions
// that it impaired were seen to be healthy.
//
// An outage counts as fixed if only a warning of other checks remains, even if that warning has the same ID. Restarts and
// errors from before the end of the plan do not count.
package outcome

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/report"
)

// A Verdict is how a repair has ended.
type Verdict string

// The verdicts.
const (
	Fixed      Verdict = "fixed"
	NotFixed   Verdict = "not fixed"
	CannotTell Verdict = "cannot tell"
)

// An Outcome is a verdict with its evidence.
type Outcome struct {
	Verdict Verdict
	// Evidence has clauses, the deciding one first.
	Evidence []string
	// Remaining is the problem that shows that the repair has not worked. It can be another than the repaired one.
	Remaining *report.Problem
}

// A Baseline is what must be remembered of a problem in order to judge its repair. The journal of a plan stores it.
type Baseline struct {
	ID       string        `json:"id"`
	Headline string        `json:"headline"`
	Status   checks.Status `json:"status"`
	// Causes are the problem's root finding, and then those of the same fault on other targets.
	Causes   []Finding `json:"causes"`
	Symptoms []Finding `json:"symptoms,omitempty"`
	// Witnesses are the symptoms that were measured, if the cause was only logged.
	Witnesses []Finding `json:"witnesses,omitempty"`
	// Basis has the sources that showed it. The journals of older releases have none.
	Basis report.Basis `json:"basis,omitzero"`
	// Summary is that of the root finding.
	Summary string `json:"summary,omitempty"`
	// Repaired is when the repair ended.
	Repaired time.Time `json:"-"`
	// Viewpoints are the nodes from within which its causes were seen.
	Viewpoints []string `json:"viewpoints,omitempty"`
	// Functions are those that it impairs.
	Functions []function.Function `json:"functions,omitempty"`
	// Namespace is set if the problem affects only one.
	Namespace string `json:"namespace,omitempty"`
	// Others are the IDs of the report's other problems, and OtherCauses their root findings.
	Others      []string  `json:"others,omitempty"`
	OtherCauses []Finding `json:"otherCauses,omitempty"`
}

// A Finding names one check's result for one target.
type Finding struct {
	Check  checks.ID         `json:"check"`
	Target collectors.Target `json:"target"`
}

// BaselineOf returns the baseline of one of a report's problems.
func BaselineOf(rep *report.Report, p report.Problem) Baseline {
	b := Baseline{
		ID:        p.ID,
		Headline:  p.Root().Headline(),
		Status:    p.Status,
		Causes:    causesOf(p),
		Symptoms:  symptomsOf(p),
		Basis:     rep.BasisOf(p),
		Witnesses: witnessesOf(rep, p),
		Namespace: p.Affected.Namespace,
	}
	for _, f := range rep.Findings {
		if b.root().is(Finding{f.Check, f.Target}) {
			b.Summary = f.Summary
		}
	}
	b.Viewpoints = b.Basis.Viewpoints()
	for _, f := range rep.Functions {
		if p.Impairs(f) {
			b.Functions = append(b.Functions, f.Name)
		}
	}
	for _, other := range rep.Problems {
		if other.ID != p.ID {
			b.Others = append(b.Others, other.ID)
			b.OtherCauses = append(b.OtherCauses, Finding{other.Check, other.Target})
		}
	}
	return b
}

func causesOf(p report.Problem) []Finding {
	all := []Finding{{p.Check, p.Target}}
	for _, sibling := range p.Also {
		all = append(all, Finding{sibling.Check, sibling.Target})
	}
	return all
}

func symptomsOf(p report.Problem) (all []Finding) {
	for _, symptom := range p.Symptoms {
		if symptom.Status.Bad() {
			all = append(all, Finding{symptom.Check, symptom.Target})
		}
	}
	return all
}

func witnessesOf(rep *report.Report, p report.Problem) []Finding {
	isLogged := func(x Finding) bool {
		return slices.ContainsFunc(rep.Findings, func(f report.Finding) bool { return f.Logged && x.is(Finding{f.Check, f.Target}) })
	}
	if !isLogged(Finding{p.Check, p.Target}) {
		return nil
	}
	return slices.DeleteFunc(symptomsOf(p), isLogged)
}

func (b Baseline) root() Finding {
	if len(b.Causes) == 0 {
		return Finding{}
	}
	return b.Causes[0]
}

// Judge returns the outcome that a later report shows.
func (b Baseline) Judge(after *report.Report) Outcome {
	if p := b.remaining(after); p != nil {
		return stillReported(p)
	}
	for _, node := range b.Viewpoints {
		if !slices.Contains(after.Viewpoints, node) {
			return Outcome{Verdict: CannotTell, Evidence: []string{"the problem was seen on " + node + ", which this run has not reached"}}
		}
	}
	recheck := after.Recheck(b.Basis)
	if recheck.Fate == report.FateUnread {
		return Outcome{Verdict: CannotTell, Evidence: []string{"the problem is no longer reported, but " + recheck.Why}}
	}
	if work := b.waitingWork(after); work != nil {
		waiting := report.Finding{Check: work.Check, Target: work.Target, Description: work.Description}
		return Outcome{Verdict: CannotTell, Evidence: []string{waiting.Headline(), "it is too early to tell whether that is stuck"}}
	}
	working, unproven := b.functionEvidence(after)
	passed, unknown := b.checkEvidence(after)
	if recheck.IsUnseen() { // only its functions or its symptoms can still show the repair
		passed = ""
	}
	passed = cmp.Or(passed, b.pauseEvidence(after))
	switch {
	case unknown != "" && (len(working) == 0 || len(unproven) > 0):
		return Outcome{Verdict: CannotTell, Evidence: append([]string{unknown}, unproven...)}
	case passed != "":
		return Outcome{Verdict: Fixed, Evidence: append(working, passed)}
	case len(working) > 0 && len(unproven) == 0:
		return Outcome{Verdict: Fixed, Evidence: working}
	case len(unproven) == 0 && b.symptomEvidence(after) != "":
		return Outcome{Verdict: Fixed, Evidence: []string{b.symptomEvidence(after)}}
	}
	absence := fmt.Sprintf("the problem is no longer reported, but nothing shows that it is over (%s has no result)", b.root().Check)
	return Outcome{Verdict: CannotTell, Evidence: append([]string{absence}, unproven...)}
}

// remaining returns the problem itself, or else one that has taken its place.
func (b Baseline) remaining(after *report.Report) *report.Problem {
	isOver := func(p report.Problem) bool { return IsAftermath(p) || b.precedesRepair(p, after) }
	present := slices.DeleteFunc(slices.Clone(after.Problems), isOver)
	i := slices.IndexFunc(present, b.isSame)
	if i < 0 {
		i = slices.IndexFunc(present, func(p report.Problem) bool { return b.isContinuedBy(p, after.Functions) })
	}
	if i < 0 {
		return nil
	}
	return &present[i]
}

// isSame reports whether a problem has the old one's ID, unless that was critical and this is a warning of other checks.
// For example, an API server starts once its manifest is valid, and then cannot reach the OIDC issuer that the manifest names.
func (b Baseline) isSame(p report.Problem) bool {
	isLesser := p.Status.Severity() < b.Status.Severity()
	return p.ID == b.ID && (!isLesser || overlap(causesOf(p), b.Causes))
}

// IsAftermath reports whether a problem is only what an outage has left behind, such as a count of restarts.
func IsAftermath(p report.Problem) bool {
	return p.Status == checks.Warning && p.Dormant && p.CauseEnded
}

// precedesRepair reports whether a warning rests only on episodes and messages from before the end of the repair.
// For example, the restarts of a crash loop stay in a report for a while, and so do the errors of the clients.
func (b Baseline) precedesRepair(p report.Problem, after *report.Report) bool {
	isEarlier := func(t time.Time) bool { return !t.IsZero() && t.Before(b.Repaired) }
	last := p.LastSeen
	isClient := p.ID != b.ID && !overlap(causesOf(p), b.Causes) && !p.Target.Is(b.root().Target)
	if n := len(p.Periods); n > 0 && p.Condition == condition.ProcessRestarting && isClient {
		last = p.Periods[n-1].From // the exit; a client of what was repaired starts only afterwards
	}
	if p.Status != checks.Warning || p.State != condition.PhaseRecurring || !isEarlier(last) {
		return false
	}
	if interval := intervalOf(p); interval > 0 && after.StartedAt.Sub(p.LastSeen) < missedEpisodes*interval {
		return false
	}
	for _, f := range after.Findings {
		isEffect := f.Status.Bad() && slices.ContainsFunc(symptomsOf(p), Finding{f.Check, f.Target}.is)
		hasStopped := len(f.Periods) > 0 && isEarlier(f.Periods[len(f.Periods)-1].To)
		if isEffect && !hasStopped {
			return false
		}
	}
	return true
}

// missedEpisodes is how many episodes must have failed to come before trouble that recurs counts as repaired.
const missedEpisodes = 2

// intervalOf returns the mean time from one episode of a problem to the next, or 0 if fewer than two are dated.
func intervalOf(p report.Problem) time.Duration {
	n := len(p.Periods)
	if n < 2 {
		return 0
	}
	return p.Periods[n-1].From.Sub(p.Periods[0].From) / time.Duration(n-1)
}

// pauseEvidence describes a problem that a report still lists for its earlier episodes, and that has not come back when it was due.
func (b Baseline) pauseEvidence(after *report.Report) string {
	for _, p := range after.Problems {
		if interval := intervalOf(p); interval > 0 && b.isSame(p) && b.precedesRepair(p, after) {
			return fmt.Sprintf("it came about every %s, and has not come back for %s; ktriage doctor lists it for a while longer",
				checks.Span(interval), checks.Span(after.StartedAt.Sub(p.LastSeen)))
		}
	}
	return ""
}

// isContinuedBy reports whether another problem has taken the place of the old one. For example, a webhook has the right CA now,
// and its pod does not answer. A lesser problem with a cause of its own does not count, because an outage can have hidden it.
func (b Baseline) isContinuedBy(p report.Problem, functions []function.Status) bool {
	findings := append(causesOf(p), symptomsOf(p)...)
	if b.hasTakenTarget(p) {
		return false
	}
	if overlap(findings, b.Causes) {
		return true
	}
	wasSeparate := slices.Contains(b.Others, p.ID) || overlap(causesOf(p), b.OtherCauses)
	if wasSeparate || !p.KnownSince.IsZero() {
		return false
	}
	sharesSymptom := overlap(findings, b.Symptoms)
	if p.Status.Severity() < b.Status.Severity() {
		// While nothing is scheduled, a pod that fits no node looks like a symptom.
		isSchedulersVerdict := p.Condition == condition.PodsUnschedulable && slices.Contains(b.Functions, function.Schedule)
		return sharesSymptom && p.Confidence != diagnose.Confirmed && !isSchedulersVerdict
	}
	sharesTarget := p.Target.Name != "" && p.Target.Is(b.root().Target)
	sharesNamespace := b.Namespace != "" && p.Affected.Namespace == b.Namespace
	sharesFunction := slices.ContainsFunc(functions, func(f function.Status) bool {
		return slices.Contains(b.Functions, f.Name) && p.Impairs(f)
	})
	return sharesSymptom || sharesTarget || sharesNamespace || (sharesFunction && p.Status == checks.Critical)
}

// hasTakenTarget reports whether a problem that was separate now has the old one's check and target. For example, the
// first cause of unschedulable pods always has the target "pods".
func (b Baseline) hasTakenTarget(p report.Problem) bool {
	return slices.Contains(b.Others, p.ID) && b.root().is(Finding{p.Check, p.Target})
}

func overlap(some, others []Finding) bool {
	return slices.ContainsFunc(some, func(f Finding) bool { return slices.ContainsFunc(others, f.is) })
}

func (f Finding) is(other Finding) bool { return f.Check == other.Check && f.Target.Is(other.Target) }

func stillReported(p *report.Problem) Outcome {
	o := Outcome{Verdict: NotFixed, Remaining: p, Evidence: []string{p.Root().Headline()}}
	if p.Dormant {
		o.Verdict = CannotTell
		o.Evidence = append(o.Evidence, "it is not happening now, but it has paused before")
	}
	return o
}

// waitingWork returns work that may show the problem again once it has waited long enough. For example, a wrong change to a
// Deployment replaces its Pending pod with one that is only seconds old.
func (b Baseline) waitingWork(after *report.Report) *report.Young {
	for i, work := range after.Young {
		isRelated := work.Check == b.root().Check
		// An outage is not about the namespace that happened to need a pod, unless its cause is there.
		if b.Namespace != "" && (b.Status != checks.Critical || entity.Of(b.root().Target).Scope == b.Namespace) {
			isRelated = entity.Of(work.Target).Scope == b.Namespace
		}
		awaitsScheduler := work.Target.Component == collectors.Scheduler && slices.Contains(b.Functions, function.Schedule)
		if isRelated || awaitsScheduler {
			return &after.Young[i]
		}
	}
	return nil
}

// functionEvidence describes the functions that the problem impaired: those that work now, and those that were not seen to.
func (b Baseline) functionEvidence(after *report.Report) (working, unproven []string) {
	var labels []string
	for _, name := range b.Functions {
		i := slices.IndexFunc(after.Functions, func(f function.Status) bool { return f.Name == name })
		if i >= 0 && after.Functions[i].State == function.Works {
			labels = append(labels, name.Noun())
		} else {
			unproven = append(unproven, "not seen to work: "+name.Noun())
		}
	}
	if len(labels) > 0 {
		working = []string{"seen to work again: " + strings.Join(labels, ", ")}
	}
	return working, unproven
}

// checkEvidence says what the check that found the cause has seen now, or why it could not look.
// Another target counts only if the problem's own is gone, as a deleted webhook is.
func (b Baseline) checkEvidence(after *report.Report) (passed, unknown string) {
	root := b.root()
	results := slices.DeleteFunc(slices.Clone(after.Findings), func(f report.Finding) bool { return f.Check != root.Check })
	own := slices.DeleteFunc(slices.Clone(results), func(f report.Finding) bool {
		return !slices.ContainsFunc(b.Causes, Finding{f.Check, f.Target}.is)
	})
	isGone := len(own) == 0 || slices.ContainsFunc(after.Problems, b.hasTakenTarget)
	if !isGone {
		results = own
	}
	for _, f := range results {
		switch {
		case f.Status == checks.Unknown, f.Status == checks.Suppressed && !isGone:
			return "", fmt.Sprintf("the check %s has no result for %s: %s", f.Check, f.Target, f.Summary)
		case f.Status == checks.Info && b.isRepeatedBy(f): // a changed setting is a problem only once it has symptoms
			return "", "the cause is still there, and has no symptom at present: " + f.Summary
		case f.Status == checks.OutOfScope:
		case isGone:
			passed = fmt.Sprintf("the check %s no longer reports %s", root.Check, root.Target)
		case !f.Status.Bad():
			passed = cmp.Or(passed, fmt.Sprintf("the check %s passes for %s: %s", f.Check, f.Target, f.Summary))
		}
	}
	return passed, ""
}

// symptomEvidence names a witness whose check passes now, if all do. It stands in for a cause that only a log has shown.
func (b Baseline) symptomEvidence(after *report.Report) (passed string) {
	for _, witness := range b.Witnesses {
		i := slices.IndexFunc(after.Findings, func(f report.Finding) bool { return witness.is(Finding{f.Check, f.Target}) })
		if i < 0 || after.Findings[i].Status != checks.OK {
			return ""
		}
		f := after.Findings[i]
		passed = cmp.Or(passed, fmt.Sprintf("the check %s passes for %s: %s", f.Check, f.Target, f.Summary))
	}
	return passed
}

var numbers = lazyregexp.New(`( ?[0-9][0-9.]*[a-z]*)+`)

// isRepeatedBy reports whether a finding says what the root said, apart from times and counts.
func (b Baseline) isRepeatedBy(f report.Finding) bool {
	isRoot := b.root().is(Finding{f.Check, f.Target})
	return isRoot && numbers().ReplaceAllString(f.Summary, "") == numbers().ReplaceAllString(b.Summary, "")
}
