package ownrules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/vitals"
)

// KnownFacts returns the facts that a user's rule can read: those of the built-in
// checks and views, and their dependencies.
func KnownFacts() Known {
	usual := slices.DeleteFunc(slices.Clone(suite.All()), func(c *checks.Check) bool { return c.Deep })
	everyRun := slices.Concat(report.Facts, vitals.Facts(), checks.Facts(usual))
	everyRun = append(everyRun, apiserver.RequestTime) // no check reads it, but every run has its metrics
	shallow := collectors.WithNeeds(everyRun)
	out := Known{Deep: map[string]bool{}}
	for _, f := range collectors.WithNeeds(slices.Concat(everyRun, checks.Facts(suite.All()), pending.Facts())) {
		if !Open(f) {
			continue
		}
		out.Facts = append(out.Facts, f)
		out.Deep[f.Name()] = !slices.Contains(shallow, f)
	}
	slices.SortFunc(out.Facts, func(a, b collectors.Any) int { return strings.Compare(a.Name(), b.Name()) })
	return out
}

// A FactDoc describes a fact for ktriage facts.
type FactDoc struct {
	ID     string      `json:"id"`
	Doc    string      `json:"doc"`
	Deep   bool        `json:"deep,omitempty"` // asked on demand only
	Checks []checks.ID `json:"checks"`         // that read it
	Fields []Field     `json:"fields"`
}

// Describe documents the facts, with the checks that read each.
func Describe(k Known, rules []*checks.Check) []FactDoc {
	out := []FactDoc{}
	for _, f := range k.Facts {
		d := FactDoc{f.Name(), f.Describe(), k.Deep[f.Name()], []checks.ID{}, Fields(f)}
		for _, c := range rules {
			if slices.ContainsFunc(c.Needs, func(n collectors.Any) bool { return n.Name() == d.ID }) {
				d.Checks = append(d.Checks, c.ID)
			}
		}
		out = append(out, d)
	}
	return out
}

// FactList renders one line per fact.
func FactList(docs []FactDoc) string {
	width := 0
	for _, d := range docs {
		width = max(width, len(d.ID))
	}
	var b strings.Builder
	for _, d := range docs {
		fmt.Fprintf(&b, "%-*s  %s\n", width, d.ID, d.Doc)
	}
	return b.String()
}

// Text renders the fact with its fields.
func (d FactDoc) Text() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s\n", d.ID, d.Doc)
	if d.Deep {
		b.WriteString("collected on demand: rules that use it run with --deep, or by name with --only\n")
	}
	var ids []string
	for _, id := range d.Checks {
		ids = append(ids, string(id))
	}
	if len(ids) > 0 {
		fmt.Fprintf(&b, "read by: %s\n", strings.Join(ids, ", "))
	}
	b.WriteString("\nFIELDS\n")
	width := 0
	for _, f := range d.Fields {
		width = max(width, len(f.Path))
	}
	for _, f := range d.Fields {
		fmt.Fprintf(&b, "  %-*s  %s\n", width, f.Path, f.Type)
	}
	return b.String()
}
