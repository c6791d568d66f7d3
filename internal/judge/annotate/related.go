package annotate

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/link"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// mostRelated is how many changes are added to the origins of one problem.
const mostRelated = 2

// nameRelatedChanges adds to the origins of each problem the changes that concern it and are not known to be its cause.
// A specific error stays the cause, as a restart also exposes older faults, but the operator has to know what was changed.
func nameRelatedChanges(r result) result {
	since, _ := healthy.Since.One(r.Snapshot)
	recent := r.recentEdits()
	for _, p := range r.Diagnosis.Problems {
		if p.Condition == c.ConfigChanged {
			continue
		}
		var related []origin.Origin
		for _, change := range since.Changes {
			if o := origin.OfChange(change); names(p, o) {
				related = append(related, o)
			}
		}
		for _, d := range editsOf(p, recent, r.Snapshot.At) {
			related = append(related, d.AsOrigin())
		}
		r.addOrigins(p, related)
	}
	return r
}

// recentEdits returns the settings that were just changed and that no problem includes, the latest first.
func (r result) recentEdits() drift.List {
	var recent drift.List
	for _, f := range r.Diagnosis.Rest {
		d, found := r.Drifts.ReportedBy(f)
		isLoadedChange := found && d.Changed && !d.IsPending
		if isLoadedChange && drift.JustBefore.Includes(d.At, r.Snapshot.At) {
			recent = append(recent, d)
		}
	}
	slices.SortStableFunc(recent, func(a, b drift.Drift) int { return b.At.Compare(a.At) })
	return recent
}

// editsOf picks the recent edits that a problem names, or else the latest edit of its instance or add-on.
// It picks none of a file that differs from the defaults in many settings, because nothing says which of them is new.
func editsOf(p diagnose.Problem, recent drift.List, now time.Time) drift.List {
	var named, latest drift.List
	failure := p.Failure()
	for _, d := range recent {
		switch {
		case !link.Of(link.Mention, d, failure, now).Exists():
		case setup.MentionsOf(p.Root).Has(d.Setting):
			named = append(named, d)
		case d.Edit == setup.Custom, d.Finding.Has(c.Inferred):
		case len(latest) == 0 || d.At.Equal(latest[0].At):
			latest = append(latest, d)
		}
	}
	if len(named) > 0 || len(latest) > mostRelated {
		return named
	}
	return latest
}

// names reports whether a problem's findings name an object, or the ServiceAccount of the same name.
func names(p diagnose.Problem, o origin.Origin) bool {
	words := []string{o.Kind + " " + o.Name, `"` + o.Name + `"`}
	if o.Namespace != "" {
		words = []string{o.Namespace + "/" + o.Name, o.Namespace + ":" + o.Name}
	}
	return o.Kind != "Node" && slices.ContainsFunc(p.Findings(), func(f checks.Finding) bool {
		return f.Status.Bad() && slices.ContainsFunc(words, setup.MentionsOf(f).Has)
	})
}

// addOrigins adds the first few that a problem does not have yet.
func (r *result) addOrigins(p diagnose.Problem, origins []origin.Origin) {
	hop := diagnose.Hop{Check: p.Root.Check, Target: p.Root.Target}
	all := slices.Clone(r.Origins[hop])
	for _, o := range origins {
		listed := slices.ContainsFunc(all, func(x origin.Origin) bool {
			if o.Kind == "" {
				return x.Kind == "" && x.Instance == o.Instance && x.Field == o.Field
			}
			return x.Kind == o.Kind && x.Namespace == o.Namespace && x.Name == o.Name
		})
		if !listed && len(all) < len(r.Origins[hop])+mostRelated {
			all = append(all, o)
		}
	}
	r.setOrigins(hop, all)
}

func (r *result) setOrigins(hop diagnose.Hop, origins []origin.Origin) {
	if len(origins) == 0 {
		return
	}
	if r.Origins == nil {
		r.Origins = map[diagnose.Hop][]origin.Origin{}
	}
	r.Origins[hop] = origins
}
