package run

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/impact"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// offerUndo makes the undo of an edit the first repair for a service that has exited with an error ever since.
// The advice for the message itself knows neither the unit nor its files.
func (Spec) offerUndo(r Result) Result {
	edits := recentEdits(r.Diagnosis.Rest, r.Snapshot.At)
	r.Findings = slices.Clone(r.Findings)
	for _, p := range r.Diagnosis.Problems {
		isRoot := func(f checks.Finding) bool { return f.Check == p.Root.Check && f.Target.Is(p.Root.Target) }
		root := slices.IndexFunc(r.Findings, isRoot)
		edit := slices.IndexFunc(edits, func(edit checks.Finding) bool { return stoppedService(edit, p.Root) })
		if root < 0 || edit < 0 {
			continue
		}
		v := r.Findings[root].Revise()
		v.Marks = slices.Clone(v.Marks)
		v.With("file", edits[edit].Values("file")...).With(impact.Unit, edits[edit].Values(impact.Unit)...)
		repairs := slices.DeleteFunc(slices.Clone(v.Remedies), func(x checks.Remedy) bool {
			return x.Role.Or(x.Risk) != checks.Repair || !v.Observation.Logged // a check of the node would offer the same edit
		})
		v.Remedies, v.OwnRemediesOnly = slices.Concat(edits[edit].Remedies, repairs), true
	}
	return r
}

// stoppedService reports whether a file of a service was edited just before that began to exit with a message, or to refuse its flags.
func stoppedService(edit, exit checks.Finding) bool {
	x, _ := setup.SuspectOf(edit)
	edited, at := diagnose.Locate(edit)
	exits, node := diagnose.Locate(exit)
	lead := exit.Observation.During.From.Sub(x.At)
	isExit := exit.Observation.Logged && exit.Has(c.Fatal) && !exit.Observation.Over() && lead > -time.Second && lead < editedWithin
	refusesFlags := !exit.Observation.Logged && exit.Observation.Kind == c.ConfigInvalid && exit.Status == checks.Critical // which has no start time
	units := edit.Values(impact.Unit)
	// Its own steps may refer to a file or a unit.
	hasOwn := len(exit.Values("file")) > 0 || slices.ContainsFunc(exit.Values(impact.Unit), func(u string) bool { return !slices.Contains(units, u) })
	return (isExit || refusesFlags) && !hasOwn && x.Edit == setup.Touched && len(units) > 0 && slices.Equal(edited, exits) && at == node
}
