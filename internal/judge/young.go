package judge

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/order"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// YoungWork is work that waits, but has not waited long enough to be called stuck.
type YoungWork struct {
	checks.Finding
	// After is a recent change of a setting on the work's path, or nil.
	After *checks.Finding
}

// Young returns the young work that belongs to no problem. Work that follows a change comes first, and then the oldest.
func Young(d diagnose.Diagnosis, now time.Time) (out []YoungWork) {
	for i := range d.Rest {
		if work := &d.Rest[i]; work.Has(c.TooYoung) {
			out = append(out, YoungWork{*work, changeBefore(*work, d.Rest, now)})
		}
	}
	slices.SortStableFunc(out, func(a, b YoungWork) int {
		return cmp.Or(order.TrueFirst(a.After != nil, b.After != nil), cmp.Compare(b.Number(string(c.Age)), a.Number(string(c.Age))))
	})
	return out
}

func changeBefore(work checks.Finding, all []checks.Finding, now time.Time) *checks.Finding {
	for i := range all {
		s, ok := setup.SuspectOf(all[i])
		isRecent := ok && !s.Original && s.Edit != setup.Custom && drift.JustBefore.Includes(s.At, now)
		if isRecent && slices.ContainsFunc(s.Serves, func(failure c.Kind) bool { return dependsOn(work, failure) }) && !isOfOtherActor(all[i], work) {
			return &all[i]
		}
	}
	return nil
}

// isOfOtherActor reports whether a change is one of kube-scheduler, while the work waits for another scheduler.
func isOfOtherActor(change, work checks.Finding) bool {
	programs, _ := diagnose.Locate(change)
	return len(work.Values(addon.Scheduler)) > 0 && slices.Contains(programs, c.Scheduler)
}

// dependsOn reports whether work belongs to the function with a failure, or to one that needs it.
func dependsOn(work checks.Finding, failure c.Kind) bool {
	return slices.ContainsFunc(function.All, func(f function.Function) bool {
		return function.Subject{Finding: work}.OnPath(f) && (f.Failure() == failure || trait.Needs(f.Failure(), failure))
	})
}
