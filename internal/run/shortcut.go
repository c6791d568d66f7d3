package run

import (
	"context"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/certificates"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/setup"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	problemid "github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/trait"
	"github.com/ktriage/ktriage/internal/report"
)

// A shortcut ends the window of a run's views once the first sample has the answer. A nil one never does.
type shortcut struct {
	cut  chan struct{}
	logs prefetch
}

func newShortcut() *shortcut { return &shortcut{cut: make(chan struct{})} }

// stateFacts returns those of the facts that are asked for first: what the checks of a state need, what every report
// does, and what shows a changed setting.
func stateFacts(cs []*checks.Check, facts []collectors.Any) []collectors.Any {
	ofState := slices.DeleteFunc(slices.Clone(cs), func(c *checks.Check) bool { return !observesState(c) })
	wanted := slices.Concat(checks.Facts(ofState), report.Facts, []collectors.Any{healthy.Given, kubeadm.Stored, kubeadm.StoredKubelet})
	return slices.DeleteFunc(wanted, func(f collectors.Any) bool { return !slices.Contains(facts, f) })
}

// judgeFirstSample returns a [collectors.Options.Sampled]. It cuts the window if the first problem is certain, and no
// check that still lacks a fact could find its cause. Otherwise it awaits those checks or, without such a problem, all.
func (s Spec) judgeFirstSample(ctx context.Context, cs []*checks.Check) func(*collectors.Snapshot) []collectors.Any {
	found := map[*checks.Check][]checks.Finding{}
	return func(snap *collectors.Snapshot) []collectors.Any {
		r := Result{Snapshot: snap, Checks: cs}
		var waiting []*checks.Check
		for _, c := range cs {
			if !canRun(c, snap) {
				waiting = append(waiting, c)
			} else if found[c] == nil {
				found[c] = s.check(snap, []*checks.Check{c}).Findings
			}
			r.Findings = append(r.Findings, found[c]...)
		}
		if !slices.ContainsFunc(r.Findings, func(f checks.Finding) bool { return f.Status.Bad() }) {
			return checks.Facts(waiting)
		}
		r = s.judge().Preview(r)
		problems := r.Diagnosis.Problems
		hasAnswer := len(problems) > 0 && isCertain(problems[0])
		if hasAnswer {
			waiting = slices.DeleteFunc(waiting, func(c *checks.Check) bool { return !mayExplain(c, problems[0]) })
		}
		if len(waiting) > 0 {
			return checks.Facts(waiting)
		}
		s.prefetchLogs(ctx, r)
		if hasAnswer {
			close(s.shortcut.cut)
		}
		return nil
	}
}

func canRun(c *checks.Check, snap *collectors.Snapshot) bool {
	return !slices.ContainsFunc(c.Needs, func(f collectors.Any) bool { return !snap.Has(f) })
}

// otherStateChecks find a state although they declare another condition, such as a hazard until a certificate has expired.
var otherStateChecks = []*checks.Check{
	certificates.ServingExpiring, certificates.FilesExpiring, certificates.KubeconfigSelf, setup.RBACDefaults,
}

// observesState includes why a process exits.
func observesState(c *checks.Check) bool {
	return trait.Has(c.Observes, trait.Instant) || c.Observes == condition.FatalError || slices.Contains(otherStateChecks, c)
}

func isBadState(f checks.Finding) bool {
	isState := trait.Has(f.Observation.Kind, trait.Instant) || f.Has(problemid.OfDefaultRBAC)
	return f.Status.Bad() && !f.Thin && isState
}

// isCertain requires a critical problem with a state that was measured, as the window may end what was only logged. The
// root is a state too, a confirmed setting, or says why a process exits. A mere symptom is no answer: its cause may show
// only over the window.
func isCertain(p diagnose.Problem) bool {
	isMeasured := func(f checks.Finding) bool {
		// A missing default role is only advice by itself, and its effects make the problem critical.
		return (isBadState(f) || f.Has(problemid.OfDefaultRBAC)) && !f.Observation.Logged
	}
	isProvenSetting := p.Root.Observation.Kind == condition.ConfigChanged && p.Confidence == diagnose.Confirmed
	hasFinalRoot := isBadState(p.Root) || p.Root.Observation.Kind == condition.FatalError || isProvenSetting
	isCriticalCause := p.Status() == checks.Critical && p.Confidence != diagnose.SymptomOnly
	return isCriticalCause && hasFinalRoot && slices.ContainsFunc(p.Findings(), isMeasured)
}

// mayExplain reports whether a check observes a cause of the problem that the diagnosis has not ruled out.
func mayExplain(c *checks.Check, p diagnose.Problem) bool {
	return slices.ContainsFunc(p.Candidates, func(x diagnose.Candidate) bool { return x.Kind == c.Observes })
}

// checkKnown is [Spec.check] for a snapshot that was cut. A check that lacks a fact does not run, as it may take the gap for good news.
func (s Spec) checkKnown(snap *collectors.Snapshot, cs []*checks.Check) Result {
	toRun := slices.Clone(cs)
	for i, c := range cs {
		if !canRun(c, snap) {
			skipped := *c
			skipped.Run = func(p *checks.Pass) { p.Unknown(collectors.Target{Component: c.Component}, judge.NotRun()) }
			toRun[i] = &skipped
		}
	}
	r := s.check(snap, toRun)
	r.Checks = cs
	return r
}
