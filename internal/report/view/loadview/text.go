package loadview

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// Text says whether a client is a problem, and then lists the load.
func (d *Load) Text(s *layout.Screen) string {
	if len(d.Findings) == 0 {
		status, conclusion := d.conclusion()
		part.Headline(s, status, conclusion)
	}
	var outlook string
	if d.Database != nil {
		outlook = layout.Sentence(d.Database.Outlook())
	}
	for _, f := range slices.SortedStableFunc(slices.Values(d.Findings), func(a, b Finding) int { return b.Status.Severity() - a.Status.Severity() }) {
		headline := report.Finding{Target: f.Target, Summary: f.Summary, Description: f.Description}.Headline()
		s.Gap()
		part.Headline(s, f.Status, layout.Capitalize(headline))
		s.Gap()
		s.Row("Evidence", slices.DeleteFunc(f.evidence(), func(sentence string) bool { return sentence == outlook })...)
		part.Repair(s, report.Problem{Chosen: f.Remedies})
	}
	if d.Database != nil {
		s.Gap()
		s.Row("etcd", outlook, compaction(*d.Database))
	}
	for _, t := range d.tables() {
		s.Gap()
		s.Table(t)
	}
	s.Gap()
	if len(d.Writers)+len(d.Objects)+len(d.Readers) > 0 {
		s.Row("Note", "The figures for clients and objects are estimates from a sample, so they can differ from the totals by resource.")
	}
	if slices.ContainsFunc(d.Writers, func(r Row) bool { return r.Bytes >= 1 }) {
		s.Row("", "Clients are ranked by requests and bytes together. A writer's bytes count the whole object, even for a small patch.")
	}
	var missing []part.Missing
	for _, g := range d.Gaps {
		missing = append(missing, part.Missing{What: g.What, Why: g.Detail, Hint: g.Remedy})
	}
	part.Unknown(s, missing)
	return s.String()
}

// conclusion is the headline if no client is a problem.
func (d *Load) conclusion() (checks.Status, string) {
	isMeasured := len(d.Resources)+len(d.Writers)+len(d.Readers) > 0
	switch {
	case !isMeasured && len(d.Logged) > 0:
		return checks.Unknown, "The logs show slow, large lists, but not the total load"
	case !isMeasured && len(d.Gaps) > 0:
		return checks.Unknown, "The load on the API server could not be measured"
	case !d.Complete():
		return checks.Unknown, "No client was found to be a problem, but some data is missing"
	case len(d.Gaps) > 0:
		return checks.OK, "No client is a problem in the requests that could be seen"
	}
	return checks.OK, "No client is a problem"
}

func (f Finding) evidence() []string {
	all := []string{layout.Sentence(f.Description.Effect)}
	for _, note := range f.Description.Notes {
		all = append(all, layout.Sentence(note.Text))
	}
	return all
}

func compaction(db load.Database) string {
	interval := checks.Span(time.Duration(db.Compaction * float64(time.Second)))
	switch {
	case db.Compaction == 0:
		return "The API server does not compact the history."
	case db.CompactionAssumed:
		return "Compaction is assumed to run every " + interval + "."
	}
	return "Compaction runs every " + interval + "."
}
