package owner

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/analysis/operator"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/revise"
	"github.com/ktriage/ktriage/internal/model/trait"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// Follow rewrites the findings whose controller was examined. If its workload has a fault, the workload becomes the subject.
// Otherwise the finding says what was seen of it. A finding keeps its check and its target.
// It attaches the [Controller] to each finding that it has rewritten.
func Follow(s *collectors.Snapshot, findings []checks.Finding, problems []diagnose.Problem, all operator.Examined) []checks.Finding {
	findings = slices.Clone(findings)
	for _, t := range trails(s, findings, problems) {
		seen, ok := all.ByLead[t.lead.ID()]
		if !ok {
			continue
		}
		f := &findings[t.finding]
		x := examined{Examination: seen, duty: t.duty, finding: *f, isSilent: isSilent(s, *f)}
		switch cause, found := x.fault(); {
		case t.isYoung && (!found || !x.stopsWork(cause) || cause.defect == CannotStart): // a new pod may still get its image
		case t.isYoung && x.isGuess() && t.duty == scheduling:
		case found && x.isRetired(cause, t.lead, s.At):
		case found && x.isOnlyDeadlocked(cause):
			f.Revise().Attach(x.as(FailingBackend, cause))
		case found && x.explains(cause):
			x.blame(f, cause)
			f.Revise().Attach(identity.Followed{From: x.finding})
			adoptWorkload(findings, f, x.Workload.Ref)
			x.deferToNodes(findings, f, cause)
			if x.isOnlyNotReady(cause) {
				deferToOutage(findings, problems, f, leasesOf(s, *x.Pod))
			}
			f.Revise().Attach(x.as(x.roleAsCause(), cause))
		case t.duty.isOfRole() && !x.isGuess():
			x.describe(f, cause)
			f.Revise().Attach(x.as(Unexplained, fault{}))
		case t.duty.isAwaited(): // the finding has its own reason
		case f.Status.Bad() && !x.Workload.Guessed && t.duty != finalizing:
			x.describe(f, cause)
			if x.duty == serving && !found {
				suspectRoute(s, f)
			}
			f.Revise().Attach(x.as(Unexplained, fault{}))
		case t.duty.holdsLease():
			if x.mentionError(f) {
				f.Revise().Attach(x.as(LogsErrors, fault{}))
			}
		}
	}
	return findings
}

// isRetired reports whether a workload that only the domain of a finalizer points to was stopped well before the deletion.
// The operators of one vendor share a domain, so the deletion may wait for another one.
func (x examined) isRetired(f fault, lead operator.Lead, now time.Time) bool {
	if f.defect != ScaledToZero || x.duty != finalizing {
		return false
	}
	seconds, _ := x.finding.Measured(c.Lasted)
	began := now.Add(-time.Duration(seconds) * time.Second)
	return began.Sub(lead.Since) > releasedWithin
}

// isOnlyDeadlocked reports whether the workload lacks its pods only because its own webhook rejects them.
func (x examined) isOnlyDeadlocked(f fault) bool {
	return x.finding.Observation.Kind == c.WebhookDeadlock && (f.defect == PodsRejected || f.passing)
}

// explains reports whether a fault accounts for the finding. Advice becomes a warning only for a fault that will not pass by itself.
func (x examined) explains(f fault) bool {
	isDown := x.isDown()
	switch {
	case x.duty.holdsLease():
		return f.kind != "" && x.Pod.IsHolder
	case x.duty == advertising && f.defect == SelectsNoNode:
		return false // the cluster may have no node with that device
	case x.duty == acquiring, x.duty == finalizing, x.duty.isAwaited():
		return x.stopsWork(f)
	case x.finding.Observation.Kind == c.WebhookBackendMissing && !isDown:
		return false // the Service is at fault
	}
	return isDown || f.kind != "" || !x.Workload.Guessed
}

// stopsWork reports whether a fault keeps the controller from working, and will not pass by itself.
func (x examined) stopsWork(f fault) bool {
	return !f.passing && (x.isDown() || f.kind != "" || f.recurs)
}

func (x examined) isDown() bool { return x.Ready == 0 || x.Pod.State == operator.Crashing }

// An UnschedulablePod is attached to a finding whose controller does not run, because the scheduler finds no node for that pod.
type UnschedulablePod struct{ Namespace, Name string }

// blame makes the workload the subject of a finding.
func (x examined) blame(f *checks.Finding, cause fault) {
	before, w := f.Described(), x.Workload
	isGuess := x.isGuess()
	says := c.Suggests
	if cause.certain && !isGuess {
		says = c.NamesCause
	}
	if !cause.passing || x.Ready == 0 {
		f.Revise().With(addon.Faulty, w.Ref.String())
	}
	if p := x.Pod; p != nil && p.State == operator.Unschedulable && !isGuess {
		f.Revise().Attach(UnschedulablePod{p.Namespace, p.Name})
	}
	if x.duty == finalizing { // the deletion remains the subject, as the controller may be another
		f.Revise().Note(checks.NoteReason, "the finalizer's name points to %s, which %s", w.Ref, cause.cause).Quote(x.attributed(cause.quote))
		return
	}
	revise.Promote(f, "the controller's workload has a fault")
	v := f.Revise().WithDescription(checks.Description{Subject: w.Ref, Predicate: true, Effect: before.Effect, Measurements: before.Measurements})
	if says == c.NamesCause {
		v.WithCause("%s, so %s", cause.cause, x.consequence())
	} else {
		v.WithCause("%s, and %s", cause.cause, x.consequence())
	}
	v.Quote(cause.quote)
	for _, q := range before.Quotes {
		q.Writer, q.Paraphrased = cmp.Or(q.Writer, string(c.APIServer)), true
		v.Quote(q)
	}
	if isGuess && x.duty.isOfRole() {
		v.Note(checks.NoteCaveat, "only its namespace or its image ties the workload to the pod")
	} else if isGuess {
		v.Note(checks.NoteCaveat, "only its name or its namespace ties the workload to the Lease")
	}
	v.Note(checks.NoteDetail, "%s: %s", before.Subject, before.Cause).Note(checks.NoteDetail, "the workload %s", x.state())
	x.noteUnread(v)
	for _, n := range before.Notes {
		if x.duty == serving { // those about a Lease only guess at its holder
			v.Note(n.Role, "%s", n.Text)
		}
	}
	if trait.ClassOf(f.Observation.Kind) != trait.Specific {
		f.Observation.Says = says
	}
	if x.duty == leading { // the finding was dated by the last renewal
		timeline.Since(v, time.Time{})
	}
	if x.duty.holdsLease() {
		v.Observes(cause.kind).WithEffect("the controller renews its Lease, but cannot reconcile what needs that API")
	}
	f.Observation.State = c.Present
}

// consequence restates the finding as a clause that can follow the fault.
func (x examined) consequence() string {
	of := x.finding.Subject
	switch kind := x.finding.Observation.Kind; {
	case x.duty.holdsLease():
		return "its requests keep failing"
	case x.duty == injecting:
		return fmt.Sprintf("nothing updates the stale caBundle of %s", of)
	case x.duty == provisioning:
		return fmt.Sprintf("provisioner %s creates no volumes", cmp.Or(x.finding.Values(addon.Provisioner)...))
	case x.duty == ungating:
		return "nothing removes the scheduling gate " + cmp.Or(x.finding.Values(addon.Gate)...)
	case x.duty == scheduling:
		return fmt.Sprintf("pod %s has had no scheduling attempt", cmp.Or(x.finding.Values(pending.ExamplePod)...))
	case x.duty == advertising:
		return fmt.Sprintf("no node has %s for pod %s", cmp.Or(x.finding.Values(addon.Device)...), cmp.Or(x.finding.Values(pending.ExamplePod)...))
	case x.duty != serving:
		return fmt.Sprintf("nothing renews %s", of)
	case kind == c.WebhookSlow:
		return fmt.Sprintf("calls to %s are slow", of)
	case kind == c.APIServiceDown:
		return fmt.Sprintf("%s is unavailable", of)
	case kind == c.ConversionFailing:
		return fmt.Sprintf("conversions for %s fail", of)
	}
	return fmt.Sprintf("calls to %s fail", of)
}

// describe adds what was seen of a workload that does not explain the finding. The fault may be zero.
func (x examined) describe(f *checks.Finding, cause fault) {
	actor, e := "the backend", x.Log.Repeated()
	switch x.duty {
	case scheduling:
		actor = "the scheduler"
	case advertising: // it logs only once why it has found no device
		actor, e = "the device plugin", x.Log.Last()
	}
	v := f.Revise().Note(checks.NoteReason, "%s is %s, which %s", actor, x.Workload.Ref, x.state())
	x.noteUnread(v)
	if e != nil && cause.quote.Text == "" {
		cause.quote = quoteOf(e)
	}
	v.Quote(x.attributed(cause.quote))
}

// mentionError turns the finding about a renewed Lease into advice if its holder keeps logging an error.
// Many working controllers do. It reports whether it has changed the finding.
func (x examined) mentionError(f *checks.Finding) bool {
	e := cmp.Or(
		x.Log.Find(func(e operator.Error) bool { return persists(e) && e.Diagnosis != "" }),
		x.Log.Find(persists),
	)
	if e == nil || !x.Pod.IsHolder {
		return false
	}
	revise.Grade(f, checks.Info, "the controller keeps logging an error")
	cause := "renews its Lease, but keeps logging an error"
	if e.Diagnosis != "" {
		cause = phrase.Explain(cause, e.Diagnosis)
	}
	f.Revise().WithDescription(checks.Description{Subject: x.Workload.Ref, Predicate: true, Cause: cause}).Quote(quoteOf(e)).Flag(c.Notable)
	return true
}

func (x examined) attributed(q checks.Quote) checks.Quote {
	q.Writer = x.Workload.String()
	return q
}

func (x examined) noteUnread(v *checks.Verdict) {
	if p := x.Pod; p != nil && x.Log == nil && (p.Container.Running || p.State == operator.Crashing) {
		v.Note(checks.NoteCaveat, "the log of pod %s could not be read", p.Name)
	}
}

// nearLimit is the share of its memory limit from which a container's working set is worth a mention.
const nearLimit = 0.9

// state says what the run has read of the workload. It continues the workload's name.
func (x examined) state() string {
	parts := []string{fmt.Sprintf("has %d of %d pods Ready", x.Ready, x.Workload.Want)}
	if x.Pod == nil || x.Pod.Container.Name == "" {
		return parts[0]
	}
	k := x.Pod.Container
	if u := x.Usage; u != nil && k.MemoryBytes > 0 && float64(u.MemoryBytes) >= nearLimit*float64(k.MemoryBytes) {
		parts = append(parts, fmt.Sprintf("uses %s of its %s memory limit", checks.Bytes(u.MemoryBytes), checks.Bytes(k.MemoryBytes)))
	}
	switch {
	case k.MilliCPU == 0 || !k.Running || x.duty.holdsLease():
	case x.Usage == nil:
		parts = append(parts, fmt.Sprintf("has a CPU limit of %dm whose throttling could not be read", k.MilliCPU))
	case x.Usage.ThrottledShare() < throttledSlow:
		parts = append(parts, fmt.Sprintf("has seldom reached its CPU limit of %dm since it started", k.MilliCPU))
	}
	if x.Log != nil && len(x.Log.Errors) == 0 {
		parts = append(parts, "has no recent error in the log of pod "+x.Pod.Name)
	}
	return phrase.And(parts)
}

// adoptWorkload puts the finding that only says that the same workload is unavailable below the one that now says why.
func adoptWorkload(findings []checks.Finding, cause *checks.Finding, w c.Ref) {
	for i := range findings {
		f := &findings[i]
		if f.Status.Bad() && f.Observation.Kind == c.WorkloadUnavailable && slices.Equal(f.Values(c.Owner), []string{w.String()}) {
			diagnose.Explain(cause, f, w.String())
		}
	}
}
