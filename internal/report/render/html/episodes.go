package html

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/chrono"
	"github.com/ktriage/ktriage/internal/report"
)

// A Mark is one episode of one finding, as it is drawn.
type Mark struct {
	report.Period
	where   collectors.Target
	lane    collectors.Target // the instance that it is about, or else where
	check   checks.ID
	status  checks.Status
	summary string
	cause   bool // of a problem; the others are symptoms, or only in the logs
	ongoing bool
}

// Marks lists the episodes of a report.
func Marks(r *report.Report) (out []Mark) {
	instances := map[string]collectors.Target{}
	own := map[string][]report.Period{} // a problem's periods are those of all its targets
	for _, f := range r.Findings {
		id := string(f.Check) + " " + f.Target.String()
		own[id] = append(own[id], f.Periods...)
		if f.Instance.Component != "" {
			instances[f.Target.String()] = f.Instance
		}
	}
	for n, p := range slices.Concat(r.Problems, r.Ended) {
		active := n < len(r.Problems) && !p.Dormant
		add := func(m Mark, periods []report.Period) {
			m.lane = cmp.Or(instances[m.where.String()], m.where)
			for i, q := range periods {
				// The cause of an active problem may be over, and so may some of its symptoms.
				m.Period, m.ongoing = q, active && i == len(periods)-1 && !q.To.Before(chrono.Earlier(cmp.Or(p.LastSeen, q.To), r.StartedAt.Truncate(time.Second)))
				out = append(out, m)
			}
		}
		for i, a := range append([]report.Also{p.Root()}, p.Also...) {
			periods := own[string(a.Check)+" "+a.Target.String()]
			if i == 0 && (len(periods) == 0 || len(p.Also) == 0) || len(p.Times()) == 1 && len(p.Periods) == 0 {
				periods = p.Times()
			}
			add(Mark{where: a.Target, check: a.Check, status: a.Status, summary: clause(a.Description, a.Summary), cause: true}, periods)
		}
		for _, s := range p.Symptoms {
			add(Mark{where: s.Target, check: s.Check, status: s.Status, summary: clause(s.Description, s.Summary)}, s.Periods)
		}
	}
	diagnosed := len(out)
	for _, e := range r.Timeline {
		m := Mark{Period: report.Period{From: e.First, To: e.Last}, where: collectors.Target{Component: e.Component},
			check: e.Check, status: checks.Info, summary: e.Summary, ongoing: !e.Ended}
		if slices.ContainsFunc(out[:diagnosed], func(o Mark) bool { return o.check == m.check && !o.Approximate && o.overlaps(m) }) {
			continue
		}
		for _, log := range e.Logs {
			name, _ := strings.CutPrefix(log, string(e.Component)+"/")
			if m.where.Name = ""; name != log {
				m.where.Name = name
			}
			m.lane = m.where
			out = append(out, m)
		}
	}
	return slices.DeleteFunc(out, func(m Mark) bool { return m.From.IsZero() || m.To.Before(m.From) })
}

// overlaps allows for times that were cut to seconds.
func (m Mark) overlaps(o Mark) bool {
	return !m.From.After(o.To.Add(time.Second)) && !o.From.After(m.To.Add(time.Second))
}

// history draws the episodes, and lists the problems that have ended. A problem
// that is known only from the run's own window has no history.
func history(r *report.Report) markup {
	marks := Marks(r)
	if r.LookBack != nil && len(marks) > 0 {
		marks = append(marks, changeMarks(r, r.LookBack.Since)...)
	}
	past := slices.ContainsFunc(marks, func(m Mark) bool { return !m.ongoing || m.From.Before(r.StartedAt.Truncate(time.Second)) })
	if !past && len(r.Ended) == 0 {
		return ""
	}
	var from, to time.Time
	if r.LookBack != nil && !r.FromFiles() {
		from, to = r.LookBack.Since, r.FinishedAt()
		// Zoom in on episodes that are all recent, or their order could not be seen.
		if busy := to.Sub(newAxis(marks, time.Time{}, to).from); busy < to.Sub(from)/4 {
			from = to.Add(-busy * 5 / 4)
		}
	}
	return el("section", nl, lines(
		el("h2", "Episodes"),
		when(past, func() markup { return chart(marks, from, to) }),
		when(len(r.Ended) > 0, func() markup {
			return el("h3", "Ended") + nl + el("ul", each(r.Ended, func(p report.Problem) markup {
				return el("li", p.Headline(), " ", el("small", rule(p.Check)), fields(p)) + nl
			}))
		}),
		when(r.PastFlags() != "", func() markup {
			return el("p", "To diagnose a period, run again with, for example: ", el("code", r.PastFlags()))
		})))
}

// clause returns a cause for a lane of the chart, which names the target.
func clause(d checks.Description, summary string) string {
	return checks.Description{Subject: d.Subject, Predicate: d.Predicate, Cause: cmp.Or(d.Cause, summary)}.Sentence()
}
