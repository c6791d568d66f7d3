// Package judge turns the findings of a run into a diagnosis. It decides how bad each problem is, whose fault it is, and
// whether it is over. It collects nothing: package run does that, and calls [Judge.Decide] once for each viewpoint, and
// [Judge.Combine] if there are several.
//
// The steps have a fixed order (steps.go):
//
//  1. Reconcile: name each entity in one way, and admit what later passes found (this package).
//  2. End: decide which trouble is over (package ending).
//  3. Weigh: find the stage in which slow requests wait (package bottleneck), and have the solver choose among its suspects.
//  4. Explain: add the causes that no single check can see, and link causes to symptoms (package diagnose).
//  5. Grade and rank: set severity by how far each cause reaches (reach.go and package impact), and order the problems.
//
// The judge then lists what differs from a good state (drifts.go), for packages link and advise.
//
// Every change of a finding's status goes through package revise, which records the reason.
package judge

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// A Judge holds what is the same for all findings of a run. The zero value judges findings alone.
type Judge struct {
	Started time.Time     // when the measurements began
	Timeout time.Duration // of the run
	Loose   bool          // the input is files with no capture among them
	OnNode  bool          // the input is a node, not the API
	// OneOfSeveral is set for a viewpoint that will be combined with others.
	OneOfSeveral bool

	Checks       []*checks.Check // all that are enabled
	Tuning       checks.Tuning
	Suppressions []Suppression

	// AllChanges lists every changed setting, even if nothing points at it.
	AllChanges bool
	// UnprovenChanges also lists the settings that only differ from their defaults. An earlier run may have seen an error about one.
	UnprovenChanges bool

	// Reword applies the configuration to a new finding. It may be nil.
	Reword func(*checks.Finding)
	// RecordedText returns the content of a file that the last healthy run saw, by its digest. It may be nil.
	RecordedText func(digest string) (string, bool)
}

// Decide takes the result of one viewpoint through all steps, and diagnoses it.
func (j Judge) Decide(r Result) Result { return j.apply(steps, r) }

// Conclude finishes what [Judge.Decide] left open for OneOfSeveral, once no further viewpoint will be added.
func (j Judge) Conclude(r Result) Result {
	j.OneOfSeveral, r.provisional, r.diagnosedFrom = false, nil, nil
	return j.apply(slices.DeleteFunc(slices.Clone(steps), func(x step) bool { return x.oneView }), r)
}

func (j Judge) apply(steps []step, r Result) Result {
	for _, x := range steps {
		if x.needsDiagnosis {
			r = j.Diagnose(r)
		}
		r = x.apply(j, r)
	}
	return j.listDrifts(j.Diagnose(r))
}

// Sample diagnoses the findings of a single collection, such as one refresh of ktriage top.
func (j Judge) Sample(r Result) Result { return j.Diagnose(j.isolate(r)) }

// Preview diagnoses the findings of a run's first sample.
func (j Judge) Preview(r Result) Result { return j.Diagnose(j.endByState(r)) }

// Check runs checks on facts.
func (j Judge) Check(snap *collectors.Snapshot, cs []*checks.Check) Result {
	return Result{Snapshot: snap, Checks: cs, Findings: j.reworded(checks.RunWith(snap, cs, j.Tuning))}
}

func (j Judge) reworded(findings []checks.Finding) []checks.Finding {
	if j.Reword != nil {
		for i := range findings {
			j.Reword(&findings[i])
		}
	}
	return findings
}

// start is when the measurements began, or zero if the input does not say.
func (j Judge) start() time.Time {
	if j.Loose {
		return time.Time{}
	}
	return j.Started
}

// Diagnose applies the suppressions and diagnoses the other findings, unless they
// are unchanged since the last call. Passes and the report thus see the same problems.
func (j Judge) Diagnose(r Result) Result {
	if r.diagnosedFrom != nil && areSame(r.diagnosedFrom, r.Findings) {
		return r
	}
	diagnosis := diagnose.Run{Nodes: r.Entities().Nodes, Healthy: r.LastHealthy(), At: r.Snapshot.At}.Diagnose
	findings := r.Findings
	if r.provisional != nil {
		findings = r.provisional.Weigh(findings)
	}
	r.diagnosedFrom, r.Diagnosis = slices.Clone(r.Findings), diagnosis(findings)
	r.Suppressed, r.Suppressions = Suppress(r.Diagnosis.Grade(findings), j.Suppressions, r.Snapshot.At)
	if !slices.ContainsFunc(r.Suppressed, func(by *SuppressedBy) bool { return by != nil }) {
		return r
	}
	suppressGaps(r.Diagnosis, findings, r.Suppressed)
	var counted []checks.Finding
	for i, f := range findings {
		if r.Suppressed[i] == nil {
			counted = append(counted, f)
		}
	}
	r.Diagnosis = diagnosis(counted)
	return r
}
