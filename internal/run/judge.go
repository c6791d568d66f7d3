package run

import (
	"reflect"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/judge/assess"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/timeline"
	"github.com/ktriage/ktriage/internal/report"
)

// Judge diagnoses the findings of a single collection, and collects nothing more.
func Judge(r Result, ss []report.Suppression) Result {
	return Spec{Suppressions: ss}.judge(r, []step{{revise: Spec.isolate}})
}

// refute ends the messages that the run's measurements rule out.
func (s Spec) refute(r Result) Result {
	at := s.Started
	if s.Loose {
		at = time.Time{}
	}
	r.Findings = diagnose.EndWorking(assess.Refute(r.Findings, at, diagnose.SameEntity))
	if short, gap := controllers.Lacking.One(r.Snapshot); gap == nil && !s.Loose { // files settle their own Events
		r.Findings = assess.EndCreations(r.Findings, short.Complete)
	}
	return r
}

// endEffects ends the messages that stopped with their cause.
func (Spec) endEffects(r Result) Result {
	r.Findings = slices.Clone(r.Findings)
	for _, p := range r.Diagnosis.Problems {
		for i, f := range r.Findings {
			is := func(s diagnose.Symptom) bool { return s.Check == f.Check && s.Target.Is(f.Target) }
			if p.Root.Observation.Over() && !p.Root.Has(timeline.Weak) && slices.ContainsFunc(p.Symptoms, is) {
				assess.EndWith(&r.Findings[i], p.Root.Observation.Course)
			}
		}
	}
	return r
}

// diagnosed applies the suppressions and diagnoses the other findings, unless they
// are unchanged since the last call. Passes and the report thus see the same problems.
func (s Spec) diagnosed(r Result) Result {
	if r.diagnosedFrom != nil && reflect.DeepEqual(r.diagnosedFrom, r.Findings) {
		return r
	}
	diagnosis := diagnose.Run{Nodes: r.entities().Nodes, Healthy: r.lastHealthy(), At: r.Snapshot.At}.Diagnose
	r.diagnosedFrom, r.Diagnosis = slices.Clone(r.Findings), diagnosis(r.Findings)
	r.Suppressed, r.Suppressions = suppress(r.Diagnosis.Grade(r.Findings), s.Suppressions, r.Snapshot.At)
	if !slices.ContainsFunc(r.Suppressed, func(by *report.SuppressedBy) bool { return by != nil }) {
		return r
	}
	suppressGaps(r.Diagnosis, r.Findings, r.Suppressed)
	var counted []checks.Finding
	for i, f := range r.Findings {
		if r.Suppressed[i] == nil {
			counted = append(counted, f)
		}
	}
	r.Diagnosis = diagnosis(counted)
	return r
}
