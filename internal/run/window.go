package run

import (
	"context"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// MaxWindow is how far the window grows while a finding has too few samples.
const MaxWindow = 30 * time.Second

// windowStep is how much it grows before the findings are judged again.
const windowStep = 5 * time.Second

// NeedsSamples reports whether extending a window to MaxWindow could change the first problem. Nothing
// critical is certain yet, and a finding would change its status if what it has seen continued at that
// rate. While a symptom lacks a cause, any thin finding counts: a delay below its threshold can be the cause.
func NeedsSamples(fs []checks.Finding, window time.Duration) bool {
	var thin, inReach, symptom, cause bool
	for _, f := range fs {
		switch o := f.Observation; {
		case f.Thin:
			thin, symptom = true, symptom || f.Status.Bad()
			inReach = inReach || f.Shortfall*window.Seconds() <= MaxWindow.Seconds()
		case f.Status == checks.Critical:
			return false
		case !f.Status.Bad(), o.Logged, trait.Has(o.Kind, trait.Instant), trait.Has(o.Kind, trait.Latent):
		case trait.HarmOf(o.Kind) == trait.Namespace, impact.Local(function.Subject{Finding: f}): // no delay of the control plane explains one namespace's trouble
		case trait.ClassOf(o.Kind) == trait.Specific:
			cause = true
		default:
			symptom = true
		}
	}
	return inReach || thin && symptom && !cause
}

// extend grows the window step by step until the findings are decided, and returns them.
func (s Spec) extend(ctx context.Context, c *collectors.Collection, cs []*checks.Check, fs []checks.Finding, began time.Time) []checks.Finding {
	// Rates are taken over the window without its last step. Otherwise a slow request
	// that recurs every 10 s would seem to have stopped at 15 s.
	window, rated := s.Window, s.Window
	if time.Since(began) >= window+windowStep && hasHeavyLists(c.Snapshot) {
		return fs // the API server is slow, and the rest of the timeout is better spent on finding that client
	}
	for window < MaxWindow && ctx.Err() == nil && NeedsSamples(s.undecided(c.Snapshot, fs), rated) {
		if s.Observer != nil {
			s.Observer.Extended()
		}
		window = nextWindow(window, time.Since(began))
		rated = max(s.Window, window-windowStep)
		fs = checks.RunWith(c.Extend(ctx, window), cs, s.Tuning)
	}
	return fs
}

// undecided returns the findings that a longer window may be for.
func (s Spec) undecided(snap *collectors.Snapshot, fs []checks.Finding) []checks.Finding {
	all := s.judge().Delays(Result{Snapshot: snap}).Undecided(fs)
	if s.WindowGrowsFor == nil {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(f checks.Finding) bool { return !s.WindowGrowsFor(f.Check) })
}

func hasHeavyLists(snap *collectors.Snapshot) bool {
	survey, gap := load.Attribution.One(snap)
	return gap == nil && slices.ContainsFunc(survey.Resources, func(r *load.Resource) bool { return r.Suspicion.Lists })
}

// nextWindow returns the window that follows one whose samples took until elapsed.
// Steps are skipped if slow scrapes would delay the last one.
func nextWindow(window, elapsed time.Duration) time.Duration {
	late := max(0, elapsed-window).Truncate(windowStep)
	if next := window + late + windowStep; next+late < MaxWindow {
		return next
	}
	return MaxWindow
}
