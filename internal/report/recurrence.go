package report

import (
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/activity"
	"github.com/ktriage/ktriage/internal/model/timeline"
)

// A Lead is an activity that coincides with a problem's episodes.
type Lead = activity.Lead

// LeadLabel stands before a lead's summary.
const LeadLabel = "lead, not proof: "

// WantsLeads reports whether the cause of a problem came and went at known times.
func WantsLeads(p diagnose.Problem) bool {
	x, n := p.Root.Observation.Course, len(p.Root.Episodes)
	dated := n > 0 && n >= min(x.Episodes, timeline.Recurrent) && !p.Root.Has(timeline.Floating)
	return dated && (n >= timeline.Recurrent || x.Phase == condition.PhaseEnded)
}

// setRecurrence puts the pattern of the cause's episodes into the headline, and finds what coincides with them.
func (p *Problem) setRecurrence(d diagnose.Problem, all []activity.Activity) {
	var episodes []timeline.Episode
	for _, e := range d.Root.Episodes {
		episodes = append(episodes, timeline.Episode{First: e.From, Last: e.To, Approximate: e.Approximate})
	}
	pattern := timeline.PatternOf(episodes, max(0, d.Root.Observation.Course.Episodes-len(episodes)))
	if len(episodes) >= timeline.Recurrent {
		p.Summary += "; " + pattern.String()
	}
	if WantsLeads(d) {
		p.Leads = activity.Leads(d.Root.Episodes, pattern.Period, d.Root.Target.Node, all)
	}
}

// reason is StateReason without the pattern, if the headline has that.
func (p Problem) reason() string {
	if pattern, rest, ok := strings.Cut(p.StateReason, "; "); ok && strings.Contains(p.Summary, pattern) {
		return rest
	}
	return p.StateReason
}
