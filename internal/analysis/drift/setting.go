package drift

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/model/baseline"
	"github.com/ktriage/ktriage/internal/model/setup"
)

// OfFinding returns the drift that a finding reports, if any. programs and node are those that the finding is about.
func OfFinding(f checks.Finding, programs []condition.Program, node string) (Drift, bool) {
	s, isLoaded := setup.SuspectOf(f)
	isPending := f.Change != nil && f.Has(setup.Unloaded) && !isLoaded
	if isPending {
		s = setup.Suspect(*f.Change)
	} else if !isLoaded {
		return Drift{}, false
	}
	if d, isCompared := checks.Attachment[Drift](f); isCompared {
		d.At = s.At
		d.Finding = &f
		d.suspect = s
		return d, true
	}
	nodes := f.Values(condition.Node)
	if node != "" && !slices.Contains(nodes, node) {
		nodes = append([]string{node}, nodes...)
	}
	return Drift{
		Kind:      Setting,
		Address:   Address{Programs: programs, Nodes: nodes, Object: s.Object, File: s.File, Setting: s.Setting},
		Good:      valueOf(s.Old, s.Edit == setup.Added),
		Present:   valueOf(s.New, s.Edit == setup.Removed),
		Source:    sourceOf(s),
		Edit:      s.Edit,
		Changed:   !s.Original,
		At:        s.At,
		IsPending: isPending,
		Finding:   &f,
		suspect:   s,
	}, true
}

// sourceOf returns the source of a good value that a check has found. A check compares with the record or the defaults.
func sourceOf(s setup.Suspect) baseline.Source {
	switch {
	case s.Recalled || !s.Healthy.IsZero():
		return baseline.Record
	case s.Edit == setup.Touched || s.Source == "":
		return baseline.None
	}
	return baseline.UpstreamDefault
}

// AsOrigin returns a Setting as the origin that a report names.
func (d Drift) AsOrigin() origin.Origin {
	sentence := d.Finding.Sentence()
	return origin.Origin{Instance: d.Finding.Subject.String(), Field: d.Setting, Effect: sentence, Summary: sentence}
}
