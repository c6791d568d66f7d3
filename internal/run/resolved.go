package run

import (
	"context"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/diagnose"
	"github.com/ktriage/ktriage/internal/trait"
)

// resolved marks the log findings about a state that has since ended, and drops their remedies. They remain a problem
// only as the cause of something that is still wrong, such as a restarting component.
func (s Spec) resolved(_ context.Context, r Result) Result {
	if s.Replay != nil && s.Replay.Cost.Requests == 0 {
		return r // loose files do not say whether a status is newer than a log
	}
	over := func(f checks.Finding) bool {
		o := f.Observation
		return o.Logged && f.Status.Bad() && trait.Has(o.Kind, trait.Refutable) &&
			!o.During.To.IsZero() && o.During.To.Before(s.Started) && provenAbsent(r.Findings, o.Kind)
	}
	if !slices.ContainsFunc(r.Findings, over) {
		return r
	}
	status := checks.Info
	for _, p := range r.Diagnosis.Problems {
		if over(p.Root) && slices.ContainsFunc(p.Symptoms, func(s diagnose.Symptom) bool { return s.Status.Bad() && !over(s.Finding) }) {
			status = checks.Warning
		}
	}
	r.Findings = slices.Clone(r.Findings)
	for i := range r.Findings {
		f := &r.Findings[i]
		if !over(*f) {
			continue
		}
		f.Status, f.Summary, f.Remedies, f.OwnRemediesOnly = status, "since resolved: "+f.Summary, nil, true
		if !status.Bad() {
			f.Observation.State = condition.Unobserved
		}
	}
	return r
}

// provenAbsent reports whether the present state of every etcd cluster rules a condition out.
func provenAbsent(findings []checks.Finding, k condition.Kind) (absent bool) {
	for _, f := range findings {
		if o := f.Observation; o.Kind == k && !o.Logged && f.Status != checks.OutOfScope {
			if f.Status.Bad() || f.Status == checks.Unknown {
				return false
			}
			absent = absent || o.State == condition.Absent
		}
	}
	return absent
}
