package bottleneck

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/budget"
)

// stagesWithMostTime returns the findings about the stage that takes most of the API server's own time.
func (d delay) stagesWithMostTime(atBackend bool) []int {
	return d.matching(func(f checks.Finding) bool {
		isMost := func(stage string) bool { return f.Has(c.Inferred) || d.slow.IsMostOfServer(budget.Stage(stage)) }
		return f.Target.Is(d.slow.Target) && f.Has(budget.AtBackend) == atBackend && slices.ContainsFunc(f.Values(budget.InStage), isMost)
	})
}

func (d delay) slowBackends() []int { return d.stagesWithMostTime(true) }

// slowStages finds none beside a slow etcd, because some stages wait for it. For example, ResourceQuota updates the quota's status.
func (d delay) slowStages() []int {
	if inStorage(d.slow) >= slowMean/2 {
		return nil
	}
	return d.stagesWithMostTime(false)
}

// inBackends is the time for which requests wait for the backends of the API server's own stages.
func inBackends(b budget.Budget) (seconds float64) {
	for _, p := range b.Find(budget.Server).Parts {
		if p.Where != "" && p.Stage != budget.Plugins {
			seconds += p.Seconds
		}
	}
	return seconds
}

// notableRunQueue is the time in each second that an API server's threads must wait for a CPU if load is to explain its delay.
const notableRunQueue = 0.1

// loadOnAPIServer returns the warnings about host load, unless a measurement shows that the API server gets enough CPU.
func (d delay) loadOnAPIServer() []int {
	if wait, isMeasured := d.RunQueueWait[d.node]; isMeasured && wait < notableRunQueue {
		return nil
	}
	hasFastReads := func(b budget.Budget) bool {
		return b.Work == budget.Read && b.Target.Is(d.slow.Target) && budget.OnlyWritesWait(d.slow, b)
	}
	if slices.ContainsFunc(d.Budgets, hasFastReads) {
		return nil
	}
	return d.measured(c.CPUStarved, d.node)
}

func (d delay) isInOneStore() bool {
	part := d.slow.Largest()
	return part.Stage == budget.Storage && 2*d.slow.Find(budget.OneStore).Seconds > part.Seconds
}

// slowStores finds the separate etcds that the flags name, or else the resources that only seem to have one.
func slowStores(inferred bool) func(delay) []int {
	return func(d delay) []int {
		return d.matching(func(f checks.Finding) bool {
			return f.Observation.Kind == c.StoreSlow && f.Has(c.Inferred) == inferred && f.Target.Is(d.slow.Target)
		})
	}
}

// narrowToVerbs keeps a delay of writes alone from impairing reads, and the reverse. The findings about stalls and about
// requests to etcd name no verb, so they take those of the stage or the store that is the bottleneck.
func (w *weighing) narrowToVerbs() {
	var verbs []string
	for _, i := range w.causes {
		if f := w.findings[i]; f.Observation.Kind == c.StoreSlow || len(f.Values(budget.InStage)) > 0 {
			verbs = append(verbs, f.Values(c.Verb)...)
		}
	}
	if len(verbs) == 0 {
		return
	}
	for _, b := range w.Budgets {
		if isOfRequests(b) && b.Seconds >= slowMean {
			verbs = append(verbs, b.Work.Verb())
		}
	}
	namesNoVerb := func(f checks.Finding) bool {
		isGeneral := f.Observation.Kind == c.APIStalled || f.Observation.Kind == c.StorageSlow
		return isGeneral && len(f.Values(c.Verb))+len(f.Values(c.Operation)) == 0
	}
	for _, i := range w.matching(namesNoVerb) {
		w.edit(i).With(c.Verb, verbs...)
	}
}
