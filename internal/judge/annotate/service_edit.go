package annotate

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/analysis/sibling"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/link"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// nameEditedFiles gives the error of a service the file and the unit that were edited just before it began.
// The message itself names neither. The planner then proposes to take that edit back.
func nameEditedFiles(r result) result {
	edits := r.recentEdits()
	if len(edits) == 0 {
		return r
	}
	fleet := sibling.Read(r.Entities())
	r.Findings = slices.Clone(r.Findings)
	for _, p := range r.Diagnosis.Problems {
		root := r.IndexOf(p.Root)
		failure := p.Failure()
		i := slices.IndexFunc(edits, func(d drift.Drift) bool {
			return link.Of(link.RevertServiceEdit, d, failure, r.Snapshot.At).Exists() && wasLoaded(fleet, d, p.Root)
		})
		if root < 0 || i < 0 {
			continue
		}
		edited := edits[i].Finding
		v := r.Findings[root].Revise()
		v.Marks = slices.Clone(v.Marks)
		v.Attach(setup.EditedFile{Path: edits[i].File})
		v.With(c.File, edited.Values(c.File)...)
		v.With(impact.Unit, edited.Values(impact.Unit)...)
	}
	return r
}

// wasLoaded reports whether the service has started since the edit.
// If not, the restart after the revert would be the first to load the file.
func wasLoaded(fleet sibling.Fleet, edit drift.Drift, failure checks.Finding) bool {
	if !failure.Observation.Logged || failure.Has(c.Fatal) { // it exits at every start
		return true
	}
	_, node := diagnose.Locate(failure)
	return slices.ContainsFunc(edit.Programs, func(p c.Program) bool {
		i := fleet.Find(p, node)
		return i != nil && i.StartedSince(edit.At)
	})
}
