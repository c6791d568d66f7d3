package situation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/advice"
)

// WithoutGuess replaces the repairs of a problem whose cause is one of several changes to a file, if nothing says which.
// The first repair stands if it takes them all back as one mistake.
func (x Situation) WithoutGuess(steps []advice.Step, p diagnose.Problem) []advice.Step {
	if len(p.EqualSuspects) == 0 || !advice.StartsWithCommand(steps) {
		return steps
	}
	isRepair := func(s advice.Step) bool { return s.Role == checks.Repair }
	first := steps[slices.IndexFunc(steps, isRepair)]
	revert := edit.RevertOf(first.Action)
	if revert == nil {
		return steps
	}
	names := []string{p.Root.Change.Setting}
	for _, f := range p.EqualSuspects {
		isTakenBack := slices.ContainsFunc(revert.Found, func(found string) bool { return strings.HasPrefix(found, f.Change.Setting+"=") })
		if !isTakenBack && !slices.Contains(names, f.Change.Setting) {
			names = append(names, f.Change.Setting)
		}
	}
	if len(names) == 1 {
		return steps
	}
	r := checks.Remedy{
		Title: fmt.Sprintf("choose the change to take back, because nothing shows which is the mistake: %s; this lists a command for each",
			checks.List(names, mostNamed)),
		Command: "ktriage fix revert", Risk: checks.ReadOnly,
	}
	if first.Place.SSHFlag != "" {
		r.Command += " " + first.Place.SSHFlag
	}
	rest := slices.DeleteFunc(slices.Clone(steps), isRepair)
	if choose, ok := x.Step(r); ok {
		return slices.Insert(rest, 0, choose)
	}
	return rest
}
