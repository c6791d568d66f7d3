package checks

import (
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/redact"
)

// Run judges the snapshot by each check, in the order given. Every check
// answers, for every target it was given: where it does not, or panics, or has
// nothing to examine, the verdict is Unknown.
func Run(s *collectors.Snapshot, checks []*Check) []Finding { return RunWith(s, checks, nil) }

// RunWith is Run with some thresholds moved.
func RunWith(s *collectors.Snapshot, checks []*Check, t Tuning) []Finding {
	passes, total := make([]*Pass, 0, len(checks)), 0
	for _, c := range checks {
		p := &Pass{check: c, snap: s, tuning: t}
		why, panicked := p.run()
		for _, t := range slices.Clone(p.owed) {
			p.Unknown(t, why)
		}
		if len(p.findings) == 0 || panicked {
			p.Unknown(collectors.Target{Component: c.Component}, why)
		}
		p.attribute()
		p.attachFailedSamples()
		slices.SortStableFunc(p.findings, func(a, b *Finding) int { return collectors.CompareTargets(a.Target, b.Target) })
		passes, total = append(passes, p), total+len(p.findings)
	}
	out := slices.Grow([]Finding(nil), total) // findings are large, and growing would copy them often
	for _, p := range passes {
		for _, f := range p.findings {
			out = append(out, redacted(p.check.Complete(*f)))
		}
	}
	return out
}

// redacted removes the credentials from a finding, and with them the remedies whose
// commands would need one: pasted, a stand-in would replace the real value.
func redacted(f Finding) Finding {
	f.Summary = ""                   // derived from the redacted fields
	change := redact.Value(f.Change) // its values are settings
	f = redact.Fields(f)
	f.Change, f.Summary = change, f.Sentence()
	broken := func(r Remedy) bool { return redact.HasStandIn(r.Command) }
	if slices.ContainsFunc(f.Remedies, broken) {
		f.Remedies = slices.DeleteFunc(slices.Clone(f.Remedies), broken)
	}
	return f
}

const forgot = "the check returned no result"

// run runs the check and returns the gap to report where it left no verdict.
func (p *Pass) run() (why *collectors.Gap, panicked bool) {
	defer func() {
		if r := recover(); r != nil {
			panicked = true
			why = &collectors.Gap{Reason: collectors.Bug, Detail: fmt.Sprintf("check %s: %v", p.check.ID, r)}
		}
	}()
	p.check.Run(p)
	if len(p.owed) > 0 {
		return &collectors.Gap{Reason: collectors.Bug, Detail: forgot}, false
	}
	return &collectors.Gap{Reason: collectors.NotAsked, Detail: "the run collected no data for this check"}, false
}

// Facts returns the facts that the checks need, each once.
func Facts(checks []*Check) []collectors.Any {
	var out []collectors.Any
	seen := map[string]bool{}
	for _, c := range checks {
		for _, f := range c.Needs {
			if !seen[f.Name()] {
				seen[f.Name()] = true
				out = append(out, f)
			}
		}
	}
	return out
}

// Values tells of each fact how many of the checks cannot judge without it,
// be it that they need a fact which is made from it.
func Values(checks []*Check) map[string]int {
	out := map[string]int{}
	for _, c := range checks {
		for _, f := range collectors.WithNeeds(c.Needs) {
			out[f.Name()]++
		}
	}
	return out
}

// Worst returns the status that a report as a whole has: critical, unknown,
// warning or ok, whichever is worst in that order. Where nothing was judged it
// is unknown: no bad news from nobody is not good news. Where all that was judged
// is suppressed, it is that, and not ok.
func Worst(fs []Finding) Status {
	worst, judged, suppressed := OK, false, false
	for _, f := range fs {
		if f.Status == Suppressed {
			suppressed = true
			continue
		}
		judged = judged || f.Status != OutOfScope && f.Status != Unknown
		if f.Status.Severity() > worst.Severity() && f.Status != Info {
			worst = f.Status
		}
	}
	switch {
	case judged || worst != OK:
		return worst
	case suppressed:
		return Suppressed
	}
	return Unknown
}

// attachFailedSamples records on each finding that lacks a rate which request
// failed, so that it can be attributed to the same cause as that request.
func (p *Pass) attachFailedSamples() {
	for _, f := range p.findings {
		g := f.Gap
		if g == nil || g.URL != "" || g.Reason != collectors.Absent && g.Reason != collectors.NotAsked {
			continue
		}
		if cause := p.snap.FailedSample(f.Target, p.check.Needs...); cause != nil {
			withCause := *g
			withCause.Cause = cause
			f.Gap = &withCause
		}
	}
}
