package remediate

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/safety"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// uncheckedMark is on the finding of a guard that lets a step go on without an answer.
const uncheckedMark = "unchecked"

// cannotTell reports that a guard has no answer. It is the only way for a guard to let a step go on without one.
func cannotTell(p *checks.Pass, t collectors.Target, u safety.Unknown) {
	if u.Stops() {
		p.Unknown(t, collectors.Gapf(collectors.Absent, "%v", &u).With(u.Access))
		return
	}
	p.Info(t, "%s", u.Note()).Mark(uncheckedMark)
}

// noteUnchecked adds one note for each thing that the guards could not check, with the members that it applies to.
func (p *planner) noteUnchecked() {
	var summaries []string
	names := map[string][]string{}
	for _, f := range p.unchecked {
		if !slices.Contains(summaries, f.Summary) {
			summaries = append(summaries, f.Summary)
		}
		if f.Target.Name != "" {
			names[f.Summary] = append(names[f.Summary], f.Target.Name)
		}
	}
	for _, summary := range summaries {
		if on := slices.Compact(slices.Sorted(slices.Values(names[summary]))); len(on) > 0 {
			summary = "on " + phrase.And(on) + ", " + summary
		}
		p.note("%s", summary)
	}
}
