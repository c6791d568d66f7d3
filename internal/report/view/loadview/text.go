package loadview

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/model/load"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// Text says whether a client is a problem, and then lists the load.
func (d *Load) Text(s *layout.Screen) string {
	status, conclusion := d.conclusion()
	part.Headline(s, status, conclusion)
	for _, f := range d.Findings {
		s.Gap()
		s.Row("Problem", f.sentences()...)
		part.Steps(s, f.Remedies)
	}
	if d.Database != nil {
		s.Gap()
		s.Row("etcd", growth(*d.Database), layout.Sentence(d.Database.Outlook()))
	}
	for _, t := range d.tables() {
		s.Gap()
		s.Table(t)
	}
	s.Gap()
	if len(d.Writers)+len(d.Objects)+len(d.Readers) > 0 {
		s.Row("Note", "The rates of clients and objects are estimates.")
	}
	var missing []part.Missing
	for _, g := range d.Gaps {
		missing = append(missing, part.Missing{What: g.What, Why: g.Detail, Hint: g.Remedy})
	}
	part.Unknown(s, missing)
	return s.String()
}

func (d *Load) conclusion() (checks.Status, string) {
	isMeasured := len(d.Resources)+len(d.Writers)+len(d.Readers) > 0
	switch {
	case len(d.Findings) > 0:
		worst := slices.MaxFunc(d.Findings, func(a, b Finding) int { return a.Status.Severity() - b.Status.Severity() })
		return worst.Status, checks.Count(len(d.Findings), "problem") + " found in the requests of API clients"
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

func (f Finding) sentences() []string {
	headline := report.Finding{Target: f.Target, Summary: f.Summary, Description: f.Description}.Headline()
	all := []string{layout.Sentence(headline), layout.Sentence(f.Description.Effect)}
	for _, note := range f.Description.Notes {
		all = append(all, layout.Sentence(note.Text))
	}
	return all
}

func growth(db load.Database) string {
	volume := checks.Bytes(int64(db.WriteRate)) + "/s"
	if !db.Measured {
		volume = "about " + volume
	}
	interval := checks.Span(time.Duration(db.Compaction * float64(time.Second)))
	switch {
	case db.Compaction == 0:
		return "Clients write " + volume + ". The API server does not compact the history."
	case db.CompactionAssumed:
		return "Clients write " + volume + ". Compaction is assumed to run every " + interval + "."
	}
	return "Clients write " + volume + ". Compaction runs every " + interval + "."
}
