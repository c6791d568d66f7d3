// Package revise is the one place that changes the status of a finding after its check has run.
//
// Each function appends a [checks.Revision] with its reason, which doctor -v and the JSON report show. A test in
// internal/dev/arch fails if other code assigns a finding's status.
package revise

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

// End makes a finding advice, because its trouble is over.
func End(f *checks.Finding, reason string) {
	before, course := f.Status, f.Observation.Course
	course.Phase, course.Reason = c.PhaseEnded, reason
	timeline.SetCourse(f, course)
	record(f, checks.RevisionEnded, before, reason)
}

// Pause marks recurring trouble as being between two episodes. It is then a warning.
func Pause(f *checks.Finding, reason string) {
	before, course := f.Status, f.Observation.Course
	course.Dormant = true
	timeline.SetCourse(f, course)
	record(f, checks.RevisionPaused, before, reason)
}

// Resume makes ended trouble a warning again, because the silence that ended it has another explanation.
func Resume(f *checks.Finding, reason string) {
	f.Observation.Course.Phase = c.PhaseOngoing
	f.Observation.Course.Reason = reason
	f.Observation.State = c.Present
	d := f.Described()
	d.Notes = slices.DeleteFunc(slices.Clone(d.Notes), func(n checks.Note) bool { return n.Role == checks.NoteEnding })
	f.Revise().WithDescription(d)
	set(f, checks.RevisionPromoted, checks.Warning, reason)
}

// Demote makes a warning or critical finding advice.
func Demote(f *checks.Finding, reason string) {
	if f.Status.Bad() {
		set(f, checks.RevisionDemoted, checks.Info, reason)
	}
}

// Outweigh is Demote for a delay that is small beside the bottleneck. The diagnosis lists it as a rival of that cause.
func Outweigh(f *checks.Finding, reason string) {
	if f.Status.Bad() {
		set(f, checks.RevisionOutweighed, checks.Info, reason)
	}
}

// Promote makes a passing finding, or advice, a warning.
func Promote(f *checks.Finding, reason string) {
	if !f.Status.Bad() {
		set(f, checks.RevisionPromoted, checks.Warning, reason)
	}
}

// Grade gives a finding the severity that follows from its impact.
func Grade(f *checks.Finding, status checks.Status, reason string) {
	if f.Status != status {
		set(f, checks.RevisionGraded, status, reason)
	}
}

// Excuse puts a finding out of scope, so that it neither passes nor counts as unknown.
func Excuse(f *checks.Finding, gap *collectors.Gap, reason string) {
	f.Gap = gap
	set(f, checks.RevisionExcused, checks.OutOfScope, reason)
}

// Suppress marks a finding as accepted by the configuration.
func Suppress(f *checks.Finding, reason string) {
	f.Gap = nil
	set(f, checks.RevisionSuppressed, checks.Suppressed, reason)
}

// Follow gives a finding the status of another copy of it, with that copy's last revision.
func Follow(f *checks.Finding, revised checks.Finding) {
	if n := len(revised.Revisions); n > 0 && f.Status != revised.Status {
		set(f, revised.Revisions[n-1].Action, revised.Status, revised.Revisions[n-1].Reason)
	} else {
		Grade(f, revised.Status, "it has the severity of another finding of the same check and target")
	}
}

// Drop divides findings into those that stay and those that match. It returns a dropped one only if it showed trouble,
// present or past. It does not modify its argument.
func Drop(findings []checks.Finding, reason string, match func(checks.Finding) bool) (kept, dropped []checks.Finding) {
	kept = make([]checks.Finding, 0, len(findings))
	for _, f := range findings {
		switch {
		case !match(f):
			kept = append(kept, f)
		case f.Status.Bad(), f.Observation.Ended():
			record(&f, checks.RevisionDropped, f.Status, reason)
			dropped = append(dropped, f)
		}
	}
	return kept, dropped
}

// Was reports whether a finding has been revised in a certain way.
func Was(f checks.Finding, action checks.RevisionAction) bool {
	return slices.ContainsFunc(f.Revisions, func(r checks.Revision) bool { return r.Action == action })
}

func set(f *checks.Finding, action checks.RevisionAction, status checks.Status, reason string) {
	before := f.Status
	f.Status = status
	record(f, action, before, reason)
}

// record copies the list, which other copies of the finding share.
func record(f *checks.Finding, action checks.RevisionAction, before checks.Status, reason string) {
	f.Revisions = append(slices.Clip(f.Revisions), checks.Revision{Action: action, From: before, To: f.Status, Reason: reason})
}
