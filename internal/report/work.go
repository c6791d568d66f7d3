package report

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// Work says whether a problem makes requests or pods fail. The impact does not show that: a slow webhook
// degrades the cluster, while one that rejects the pods of a namespace has a limited impact.
type Work string

// The values of Work. Older reports and acceptances have none.
const (
	WorkContinues Work = "continues" // it may be slow
	WorkFails     Work = "fails"
)

// failedWork are the conditions that show failed requests, besides the causes with the trait Rejects.
var failedWork = []condition.Kind{condition.APIErrors, condition.APFRejecting, condition.APIThrottling, condition.PodsRejected, condition.WritesRejected}

func workOf(p diagnose.Problem) Work {
	showsFailure := func(f checks.Finding) bool {
		kind := f.Observation.Kind
		isRejection := trait.Has(kind, trait.Rejects) && !f.Has(impact.Slight)
		return f.Status.Bad() && !f.Observation.Over() && (isRejection || slices.Contains(failedWork, kind))
	}
	if p.Impact.Affected.Pods > 0 || (p.Confidence != diagnose.Risk && slices.ContainsFunc(p.Findings(), showsFailure)) {
		return WorkFails
	}
	return WorkContinues
}

// NewlyFails reports whether work fails now that did not when the problem had an earlier Work and impact.
// Without that Work, only the change from a delay or a risk to rejections shows it.
func (p Problem) NewlyFails(was Work, level impact.Level) bool {
	if was == "" {
		return p.Work == WorkFails && p.Impact == impact.Limited && slices.Contains([]impact.Level{impact.Risk, impact.Imminent, impact.Degraded}, level)
	}
	return p.Work == WorkFails && was == WorkContinues
}
