package proof

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/model/trait"
	"github.com/ktriage/ktriage/internal/report"
)

// A Finding is one that must end.
type Finding struct {
	report.Reading
	Condition condition.Kind `json:"condition,omitempty"`
	// Subject is what it is about, such as "Namespace shop".
	Subject string `json:"subject,omitempty"`
	// Parts tell it from other trouble that its check may report later.
	Parts []report.Identity `json:"parts,omitempty"`
	// Summary is set for a cause on a node that is only information by itself.
	Summary string `json:"summary,omitempty"`
}

func (x Proof) findings() []Finding { return slices.Concat(x.Causes, x.States) }

// addFindings comes last, because a log is read only if the problem has no other test. A log keeps its errors after a repair.
func (x *Proof) addFindings(rep *report.Report, p report.Problem) {
	find := func(check checks.ID, target collectors.Target, kind condition.Kind) Finding {
		f := rep.Find(check, target)
		return Finding{Reading: f.Reading(), Condition: kind, Subject: f.Subject.String(), Parts: f.Parts}
	}
	x.Causes = []Finding{find(p.Check, p.Target, p.Condition)}
	for _, also := range p.Also {
		x.Causes = append(x.Causes, find(also.Check, also.Target, p.Condition))
	}
	var others []Finding
	for _, s := range p.Symptoms {
		f := find(s.Check, s.Target, s.Condition)
		_, isWorkload := identity.WorkloadOf(s.Subject)
		switch {
		case !s.Status.Bad(), isWorkload && x.hasVictimIn(s.Subject.Namespace):
		case !f.Logged && x.needsState(s):
			x.States = append(x.States, f)
		default:
			others = append(others, f)
		}
	}
	// A cause that is only information, such as a disk just below its threshold, is a problem only beside its symptoms.
	isMeasured := func(f Finding) bool {
		return !f.Logged && !f.IsChange && rep.StatusOf(f.Check, f.Target) != checks.Info
	}
	// A function that is only impaired may pass its test even now. For example, one controller of many lacks a permission.
	hasTestOfWork := x.IsOutage || len(x.Victims) > 0 || x.Latency != nil || len(x.Nodes) > 0
	if !hasTestOfWork && !slices.ContainsFunc(x.findings(), isMeasured) {
		x.addLastResort(others)
	}
	for _, f := range x.findings() {
		if !x.isTested(f) {
			continue
		}
		x.NeedsWindow = x.NeedsWindow || f.isRate()
		if f.Viewpoint != "" && !slices.Contains(x.Viewpoints, f.Viewpoint) {
			x.Viewpoints = append(x.Viewpoints, f.Viewpoint)
		}
	}
}

// needsState reports whether a measured symptom must end. In an outage, a workload may also fail for reasons of its own.
func (x Proof) needsState(s report.Symptom) bool {
	switch s.Condition {
	case condition.WorkloadUnavailable:
		return !x.IsOutage
	case condition.PodsUnschedulable: // the victims show that
		return false
	}
	return isOfDeletion(s.Condition) || trait.Has(s.Condition, trait.Instant)
}

// addLastResort tests the remaining symptoms: those that were measured, or else the logs.
func (x *Proof) addLastResort(symptoms []Finding) {
	measured := slices.DeleteFunc(slices.Clone(symptoms), func(f Finding) bool { return f.Logged })
	if len(measured) > 0 {
		x.States = append(x.States, measured...)
		return
	}
	x.States = append(x.States, symptoms...)
	x.ReadsLogs = true
}

func isOfDeletion(kind condition.Kind) bool {
	return kind == condition.DeletionStuck || kind == condition.FinalizerStuck
}

func (x Proof) isTested(f Finding) bool { return !f.Logged || x.ReadsLogs }

// isRate reports whether the finding may rest on two samples of metrics. One about pods rests on their state,
// even if its check also reads the scheduler's metrics.
func (f Finding) isRate() bool {
	isSampled := func(name collectors.SourceName) bool {
		return strings.HasPrefix(string(name), string(collectors.Scrape))
	}
	isState := trait.Has(f.Condition, trait.Instant) || f.Target.Component == collectors.Pods
	return !isState && slices.ContainsFunc(f.ReadFrom.Data, isSampled)
}

// isShownBy reports whether a later finding is the same trouble. One check can give another cause the same target. For
// example, the first reason for which pods are unschedulable always has the target "pods".
func (f Finding) isShownBy(later report.Finding, rep *report.Report) bool {
	if later.Check != f.Check || !isTrouble(later, rep) {
		return false
	}
	if len(f.Parts) == 0 || len(later.Parts) == 0 {
		return later.Target.Is(f.Target)
	}
	return slices.ContainsFunc(f.Parts, func(part report.Identity) bool { return slices.ContainsFunc(later.Parts, part.Overlaps) })
}

// isTrouble reports whether a finding is bad, or is a measurement that its report takes for the cause of a problem.
func isTrouble(f report.Finding, rep *report.Report) bool {
	isMeasurement := f.Status == checks.Info && !f.Logged && f.Change == nil
	return f.Status.Bad() || (isMeasurement && slices.ContainsFunc(rep.Problems, func(p report.Problem) bool { return hasCause(p, f) }))
}

const (
	// missedEpisodes is how many episodes must have failed to come before trouble that recurs counts as repaired.
	missedEpisodes = 2
	// quietLog is how long a log must be without its error. That of a new container is empty at first, and clients back off.
	quietLog = 30 * time.Second
)

func (x Proof) testFindings(seen Observation) (all []Test) {
	for i, f := range x.findings() {
		if !x.isTested(f) {
			continue
		}
		t := f.test(seen)
		if t.State == Fails && x.IsOutage && t.finding.Target.Component == collectors.Webhooks && t.finding.Status == checks.Warning {
			t.State = Better // the webhook is bypassed, and an undo would bring the outage back
		}
		t.Kind = OfState
		if i < len(x.Causes) {
			t.Kind = OfCause
		}
		if t.State == Passes && isOfDeletion(f.Condition) && !x.IsOutage { // that is what the operator has waited for
			t.Kind = OfVictims
		}
		all = append(all, t)
	}
	return all
}

func (f Finding) test(seen Observation) Test {
	rep := seen.Report
	if i := slices.IndexFunc(rep.Findings, func(later report.Finding) bool { return f.isShownBy(later, rep) }); i >= 0 {
		return testReported(rep.Findings[i], seen)
	}
	if work := rep.WaitsAgain(f.Reading); work != nil {
		return Test{State: Pending, Text: report.Finding{Description: work.Description}.Headline()}
	}
	switch recheck := rep.RecheckFinding(f.Reading); {
	case f.Viewpoint != "" && !slices.Contains(rep.Viewpoints, f.Viewpoint):
		return Test{State: Unseen, Text: "the problem was seen on " + f.Viewpoint + ", which this run has not reached"}
	case recheck.Fate == report.FateUnread:
		return Test{State: Unseen, Text: recheck.Why}
	case recheck.Fate == report.FateSuppressed:
		return Test{State: Unknown, Text: fmt.Sprintf("the configuration suppresses the check %s", f.Check)}
	case recheck.IsUnseen():
		return Test{State: Unknown, Text: recheck.Why}
	case f.IsChange: // a changed setting is reported only beside a symptom
		return Test{State: Idle}
	case f.Logged && seen.sinceRepair() < quietLog:
		return Test{State: Pending, Text: "the error has not been logged again so far"}
	case f.Logged:
		return Test{State: Passes, Text: "the error has not been logged again for " + checks.Span(seen.sinceRepair().Round(time.Second))}
	case recheck.Fate == report.FatePassed:
		return Test{State: Passes, Text: f.Subject + ": " + rep.Find(f.Check, f.Target).Summary}
	case isOfDeletion(f.Condition):
		return Test{State: Passes, Text: f.Subject + " is deleted", isWork: true}
	}
	return Test{State: Passes}
}

// testReported judges a finding that a report still lists. It may do so only for episodes from before the repair.
func testReported(f report.Finding, seen Observation) Test {
	failure := Test{State: Fails, Text: f.Headline(), finding: &f}
	hasPaused := f.HasEnded() || slices.ContainsFunc(seen.Report.Problems, func(p report.Problem) bool { return p.Dormant && lists(p, f) })
	n := len(f.Periods)
	precedesRepair := n > 0 && f.Periods[n-1].To.Before(seen.Repaired)
	isLogQuiet := f.Logged && precedesRepair
	switch {
	case !hasPaused && !isLogQuiet:
		return failure
	case !precedesRepair, isLogQuiet && seen.sinceRepair() < quietLog:
		return Test{State: Pending, Text: "it is not happening now, but may come back: " + f.Headline()}
	case n == 1:
		return Test{State: Passes, Text: "it has not come back since the repair"}
	}
	interval := f.Periods[n-1].From.Sub(f.Periods[0].From) / time.Duration(n-1)
	silence := seen.Report.StartedAt.Sub(f.Periods[n-1].To)
	text := fmt.Sprintf("it came about every %s, and has not come back for %s", checks.Span(interval), checks.Span(silence))
	if silence < missedEpisodes*interval {
		return Test{State: Pending, Text: text}
	}
	return Test{State: Passes, Text: text, isWork: true}
}

// hasCause reports whether a finding is the cause of a problem, on its first target or on another.
func hasCause(p report.Problem, f report.Finding) bool {
	isAlso := func(a report.Also) bool { return a.Check == f.Check && a.Target.Is(f.Target) }
	return (p.Check == f.Check && p.Target.Is(f.Target)) || slices.ContainsFunc(p.Also, isAlso)
}

// lists reports whether a finding is a cause or a symptom of a problem.
func lists(p report.Problem, f report.Finding) bool {
	return hasCause(p, f) || slices.ContainsFunc(p.Symptoms, func(s report.Symptom) bool { return s.Check == f.Check && s.Target.Is(f.Target) })
}
