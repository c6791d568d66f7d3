package html

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/diff"
	"github.com/ktriage/ktriage/internal/report/vitals"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// A Run is one of several runs, as the page over time tells it.
type Run struct {
	Page     string // where its own page is, relative to the page over time
	At       time.Time
	Lost     string // why it cannot be told; nothing below is set then
	Cluster  report.Cluster
	Status   checks.Status
	Totals   report.Totals
	Problems []Trouble
	Vitals   []vitals.Vital
	// Changes are since the run before it; nil of the first.
	Changes *report.Changes
	// Episodes are those that no earlier run reported; Marks are all that it lists.
	Episodes []diff.Episode
	Marks    []Mark
}

// A Trouble is a problem of a run.
type Trouble struct {
	report.Also
	Since time.Time // of the first of the runs without a break that tell it
	Runs  int       // how many those are
}

// Index writes the page over runs, of which the earliest is first. Older is how
// many there are that it does not tell.
func Index(w io.Writer, runs []Run, older int) error {
	told := slices.DeleteFunc(slices.Clone(runs), func(r Run) bool { return r.Lost != "" })
	title, head := "no runs", el("header", class("unknown"), el("h1", "No run can be read"))
	var now markup
	if len(told) > 0 {
		last := told[len(told)-1]
		title = last.Status.String() + ": " + named(last.Cluster)
		head = latest(last, len(runs))
		now = troubles(last.Problems)
	}
	_, err := io.WriteString(w, string(document(title, head, el("main", nl, lines(
		el("section", nl, lines(
			el("h2", "Status, run by run"),
			el("div", class("wide"), strip(runs)),
			el("p", class("meta"), "Latest on the right; taller bars are worse.",
				when(older > 0, func() markup {
					return text(" " + checks.Count(older, "older run") + " kept in runs/, not shown here.")
				})))),
		now,
		betweenRuns(told),
		el("section", nl, el("h2", "New and resolved"), nl, el("ol", class("news"), nl, each(newest(runs), item))),
		overRuns(components(told)))))))
	return err
}

// betweenRuns draws the episodes of all runs, from the first run to the last.
func betweenRuns(runs []Run) markup {
	var marks []Mark
	for i, r := range runs {
		for _, m := range r.Marks {
			m.ongoing = m.ongoing && i == len(runs)-1
			marks = append(marks, m)
		}
	}
	if len(marks) == 0 {
		return ""
	}
	return el("section", nl, lines(el("h2", "Episodes"), chart(marks, runs[0].At, runs[len(runs)-1].At)))
}

func latest(r Run, runs int) markup {
	return el("header", class(r.Status.String()), nl, lines(
		el("h1", badge(r.Status), " ", named(r.Cluster)+" over "+checks.Count(runs, "run")),
		el("p", class("meta"), span(el("a", href("latest.html"), "the latest report"), ", "+at(r.At)), " ", span(el("a", href("latest.json"), "JSON")), " ", span(el("a", href("latest.prom"), "metrics"))),
		totals(len(r.Problems), r.Totals)))
}

func troubles(ts []Trouble) markup {
	if len(ts) == 0 {
		return ""
	}
	return el("section", nl, el("h2", "Problems now"), nl, el("ul", nl, each(ts, func(t Trouble) markup {
		told := "first reported by this run"
		if t.Runs != 1 {
			told = "in " + checks.Count(t.Runs, "run") + " since " + at(t.Since)
		}
		return el("li", badge(t.Status), " ", t.Headline(), el("br"), el("small", t.Check, ", ", told)) + nl
	})))
}

// item is a run, or several that say the same, among the news.
func item(n news) markup {
	run := el("a", href(n.Page), at(n.At))
	if n.Lost != "" {
		return el("li", run, " cannot be read: ", n.Lost) + nl
	}
	said := ""
	switch {
	case n.Quiet > 1:
		said = " and the " + checks.Count(n.Quiet, "run") + " from " + at(n.From) + " to it report no changes"
	case n.Changes == nil:
		said = " the first shown"
	case n.Quiet > 0:
		said = " nothing new"
	}
	return el("li", badge(n.Status), " ", run, said,
		when(len(n.Items) > 0, func() markup {
			return nl + el("ul", each(n.Items, func(c report.Change) markup {
				more := string(c.Check)
				if c.Note != "" {
					more += "; " + c.Note
				}
				return el("li", el("b", class("kind", string(c.Kind)), c.Kind), " ", target(c.Target), " ", verdicts(c), " ", el("small", more))
			}))
		}),
		when(len(n.Episodes) > 0, func() markup {
			return nl + el("ul", each(n.Episodes, func(e diff.Episode) markup {
				times := each(e.New[max(0, len(e.New)-3):], func(p report.Period) markup { return text("; " + p.When()) })
				return el("li", el("b", class("kind", "episode"), "episode"), " ", e.Headline(), " ", el("small", e.Check, times))
			}))
		}),
		when(n.Unseen > 0, func() markup { return text(" " + checks.Count(n.Unseen, "check") + " could no longer run") })) + nl
}

func overRuns(cs []component) markup {
	if len(cs) == 0 {
		return ""
	}
	heads := each([]string{"", "now", "course", "least", "most"}, func(s string) markup { return el("th", s) })
	return el("section", nl, el("h2", "Vitals over runs"), nl, each(cs, func(c component) markup {
		return el("div", class("wide"), el("table", class("vitals", "runs"), el("caption", c.Name), el("thead", el("tr", heads)), el("tbody", nl, each(c.Rows, func(o over) markup {
			return el("tr", el("th", o.Name), el("td", o.Now), el("td", o.Course), el("td", o.Least), el("td", o.Most)) + nl
		})))) + nl
	}))
}

const (
	stripHeight = 36
	stripWidth  = 840 // of many runs; few are not drawn that wide
	leastSlot   = 7
	mostSlot    = 28
)

// strip draws the status of each run, the latest at the right. Height tells it
// too, for who sees no colours.
func strip(runs []Run) markup {
	if len(runs) == 0 {
		return ""
	}
	slotWidth := max(leastSlot, min(mostSlot, stripWidth/len(runs)))
	width := slotWidth * len(runs)
	svg := fmt.Sprintf(`<svg class="strip" role="img" aria-label="the status of %s" width="%d" height="%d" viewBox="0 0 %d %d">`, checks.Count(len(runs), "run"), width, stripHeight, width, stripHeight)
	for i, r := range runs {
		status, word := r.Status.String(), r.Status.String()
		height := map[checks.Status]int{checks.Critical: stripHeight, checks.Unknown: 28, checks.Warning: 20, checks.Info: 8, checks.Suppressed: 8, checks.OK: 8}[r.Status]
		if r.Lost != "" {
			status, word, height = "lost", "cannot be read", 4
		}
		svg += fmt.Sprintf(`<a href="%s"><rect class="slot" x="%d" y="0" width="%d" height="%d"/><rect class="dot %s" x="%d" y="%d" width="%d" height="%d"/><title>%s: %s</title></a>`,
			text(r.Page), i*slotWidth, slotWidth-1, stripHeight, status, i*slotWidth, stripHeight-height, slotWidth-1, height, r.At.UTC().Format("2006-01-02 15:04:05 UTC"), text(word))
	}
	return markup(svg + "</svg>")
}

// A component has the courses of its vitals.
type component struct {
	Name string
	Rows []over
}

// over is a number over runs.
type over struct {
	Name, Now   string
	Least, Most string
	Course      markup
	kind        int // which number it is, whoever has it
}

// components are the numbers of the last run that earlier runs have too.
func components(runs []Run) []component {
	if len(runs) < 2 {
		return nil
	}
	var past []Past
	for _, r := range runs[:len(runs)-1] {
		past = append(past, Past{r.At, r.Vitals})
	}
	before := courses(past)
	var out []component
	kinds := map[string]int{}
	for _, v := range runs[len(runs)-1].Vitals {
		ps := before[key(v)]
		drawn := course(v, ps)
		if drawn == "" {
			continue
		}
		least, most := v.Value, v.Value
		for _, p := range ps {
			least, most = min(least, p.value), max(most, p.value)
		}
		at := func(x float64) string {
			return term.Clean(vitals.Vital{Value: x, Unit: v.Unit}.String())
		}
		name := term.Clean(string(v.Component))
		if len(out) == 0 || out[len(out)-1].Name != name {
			out = append(out, component{Name: name})
		}
		c := &out[len(out)-1]
		if _, ok := kinds[v.Name+" "+v.Of]; !ok {
			kinds[v.Name+" "+v.Of] = len(kinds)
		}
		c.Rows = append(c.Rows, over{
			Name: strings.TrimSpace(term.Clean(v.Name+" "+v.Of) + " " + term.Clean(v.Target.Name)),
			Now:  term.Clean(v.String()), Least: at(least), Most: at(most), Course: drawn,
			kind: kinds[v.Name+" "+v.Of],
		})
	}
	for _, c := range out { // the same of all members one below the other
		slices.SortStableFunc(c.Rows, func(a, b over) int { return a.kind - b.kind })
	}
	return out
}

// news is what a run says otherwise than the one before it; of runs in a row that
// say nothing new there is one.
type news struct {
	Run
	Items  []report.Change
	Unseen int // verdicts that are now unknown
	Quiet  int // runs in a row, this one included, that say nothing new
	From   time.Time
}

// newest lists the news, the latest first.
func newest(runs []Run) []news {
	var out []news
	for i := len(runs) - 1; i >= 0; i-- {
		n := news{Run: runs[i], From: runs[i].At}
		if n.Changes != nil {
			for _, c := range n.Changes.Changes {
				switch {
				case c.Of != 0 || c.Kind == report.Seen:
				case c.Kind == report.Unseen && (c.Before == nil || !c.Before.Status.Bad()):
					n.Unseen++
				default:
					n.Items = append(n.Items, c)
				}
			}
			if len(n.Items)+len(n.Episodes)+n.Unseen == 0 {
				n.Quiet = 1
				if last := len(out) - 1; last >= 0 && out[last].Quiet > 0 && out[last].Status == n.Status {
					out[last].Quiet++
					out[last].From = n.At
					continue
				}
			}
		}
		out = append(out, n)
	}
	return out
}
