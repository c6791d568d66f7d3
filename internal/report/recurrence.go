package report

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/activity"
)

// A Lead is an activity that coincides with a problem's episodes.
type Lead = activity.Lead

// WantsLeads reports whether the cause of a problem came and went at known times.
func WantsLeads(p diagnose.Problem) bool {
	x, n := p.Root.Observation.Course, len(p.Root.Episodes)
	dated := n > 0 && n >= min(x.Episodes, timeline.Recurrent) && !p.Root.Has(timeline.Floating)
	return dated && (n >= timeline.Recurrent || x.Phase == condition.PhaseEnded)
}

// setRecurrence notes the pattern of the cause's episodes, and finds what coincides with them.
func (p *Problem) setRecurrence(d diagnose.Problem, all []activity.Activity) {
	var episodes []timeline.Episode
	for _, e := range d.Root.Episodes {
		episodes = append(episodes, timeline.Episode{First: e.From, Last: e.To, Approximate: e.Approximate})
	}
	pattern := timeline.PatternOf(episodes, max(0, d.Root.Observation.Course.Episodes-len(episodes)))
	if len(episodes) >= timeline.Recurrent {
		p.note(checks.NoteTime, pattern.String())
	}
	if WantsLeads(d) {
		ownUnit := string(p.Subject.Program) + ".service" // it runs whenever its program fails
		all = slices.DeleteFunc(slices.Clone(all), func(a activity.Activity) bool { return a.Name == ownUnit })
		p.Leads = activity.Leads(d.Root.Episodes, pattern.Period, d.Root.Target.Node, all)
	}
}
