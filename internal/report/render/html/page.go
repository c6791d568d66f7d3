package html

import (
	"fmt"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// document is a page around what is in its body, with the policy by which a
// browser shows it.
func document(title string, body ...markup) markup {
	meta := func(name, content string) markup { return el("meta", attr{"name", name}, attr{"content", content}) }
	head := el("head", lines("",
		el("meta", attr{"charset", "utf-8"}),
		el("meta", attr{"http-equiv", "Content-Security-Policy"}, attr{"content", Policy()}),
		meta("viewport", "width=device-width, initial-scale=1"),
		meta("color-scheme", "light dark"),
		meta("referrer", "no-referrer"),
		el("title", title+", ktriage"),
		el("style", markup(style))))
	return "<!DOCTYPE html>" + nl + el("html", attr{"lang", "en"}, nl, head, nl, el("body", nl, lines(body...))) + nl
}

// badge says a status in a word, and in its colour.
func badge(s checks.Status) markup { return el("b", class("badge", s.String()), word(s)) }

func span(inside ...any) markup { return el("span", inside...) }

func target(t fmt.Stringer) markup { return el("span", class("target"), t) }

func at(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05 UTC") }

// named is what a page calls the cluster.
func named(c report.Cluster) string {
	if name := term.Clean(c.Name); name != "" {
		return name
	}
	return "cluster"
}

// total is a number among others of a header.
func total(n int, of string) markup { return span(el("b", n), " "+of) }

func totals(problems int, t report.Totals) markup {
	noun := "problems"
	if problems == 1 {
		noun = "problem"
	}
	return el("p", class("totals"), total(problems, noun), " ", total(t.OK, "results ok"), " ", total(t.Unknown, "unknown"),
		when(t.Suppressed > 0, func() markup { return " " + total(t.Suppressed, "suppressed") }))
}

func header(r *report.Report, a answer.Answer, age string) markup {
	c := r.Cluster
	of := c.Version
	if c.Distribution != "" && c.Distribution != "unknown" {
		of = c.Distribution + " " + of
	}
	reached := each(c.Reached, func(x report.Reached) markup {
		return span(fmt.Sprintf("%s %d/%d", x.Component, x.Answered, x.Known)) + " "
	})
	if r.FromFiles() {
		reached = span(checks.Count(len(r.Input.Read), "file"))
	} else if c.Mode == "node" {
		reached = span("this node only")
	} else if reached == "" && !r.Responded() {
		reached = span("nothing reached")
	}
	if of = strings.TrimSpace(of); of != "" {
		reached = span(of) + " " + reached
	}
	return el("header", class(a.Status.String()), nl, lines(
		el("h1", badge(a.Status), " ", a.Headline),
		el("p", class("meta"), span(named(c)), " ", reached),
		el("p", class("meta"), span(at(r.StartedAt)), " ", span(fmt.Sprintf("%s, took %.1fs", r.WindowSummary(), r.DurationSeconds)), " ",
			span(r.Source), " ", span("ktriage "+r.Tool.Version)),
		when(r.Caveat() != "", func() markup { return el("p", r.Caveat()) }),
		when(age != "", func() markup { return el("p", class("meta"), age) }),
		totals(len(r.Problems), r.Totals)))
}

// gone is said before all else of a report that does not tell how the cluster is
// now, and why it does not.
func gone(r *report.Report, wrong string) markup {
	if wrong == "" {
		return ""
	}
	return el("section", class("unknown"), nl,
		el("h2", badge(checks.Unknown), " Current state: "+wrong), nl,
		el("p", "This report shows the state at "+at(r.StartedAt)+"."), nl)
}

// verdicts say what is now, or what was before.
func verdicts(c report.Change) string {
	switch {
	case c.After != nil:
		return word(c.After.Status) + ": " + c.After.Summary
	case c.Before != nil:
		return "was " + word(c.Before.Status) + ": " + c.Before.Summary
	}
	return ""
}

func changes(c *report.Changes) markup {
	if c == nil {
		return ""
	}
	items := each(c.Changes, func(x report.Change) markup {
		if x.Of != 0 {
			return ""
		}
		note := ""
		if x.Note != "" {
			note = " (" + x.Note + ")"
		}
		return el("li", el("b", x.Kind), " ", x.Target, ": ", verdicts(x), note)
	})
	if len(c.Changes)+len(c.Settings) == 0 {
		items = el("li", "nothing has changed")
	}
	return el("section", nl, lines(
		el("h2", "Since "+at(c.From.StartedAt)),
		when(c.Differs != "", func() markup { return el("p", c.Differs) }),
		el("ul", items), settings(c.Settings)))
}

// overview leads to each problem, where there are several: what is second or tenth
// is seen without scrolling.
func overview(ps []report.Problem) markup {
	if len(ps) < 2 {
		return ""
	}
	n := 0
	return el("nav", attr{"aria-label", "problems"}, nl, el("ol", class("overview"), nl, each(ps, func(p report.Problem) markup {
		n++
		return el("li", badge(p.Status), " ", el("a", href(fmt.Sprintf("#problem-%d", n)), p.Headline())) + nl
	})))
}

// problems has a section for each. hasOpening says that the page begins with the answer on the first one.
func problems(r *report.Report, hasOpening bool) markup {
	n := 0
	major, _ := r.SplitMinor()
	return each(r.Problems, func(p report.Problem) markup {
		n++
		whole := problem(n, r, p, n == 1 && hasOpening)
		if n > len(major) {
			whole = el("details", class("minor"), el("summary", badge(p.Status), " ", p.Headline()), nl, whole)
		}
		return whole + nl
	})
}

// problem states a problem as the text report does, unless the page has done that already. The details follow.
func problem(n int, r *report.Report, p report.Problem, isStated bool) markup {
	statement := el("h2", badge(p.Status), " Details of this problem")
	if !isStated {
		s := answer.OfProblem(r, p, answer.Brief)
		statement = el("h2", badge(p.Status), " ", s.Headline) + nl + answerRows(s.Rows)
	}
	evidence := each(p.Evidence, func(e checks.Evidence) markup {
		return el("tr", el("td", e.Field), el("td", el("b", e.Value)), el("td", e.Limit, when(e.Source != "", func() markup { return " " + el("small", e.Source) }))) + nl
	})
	symptoms := each(seen(p), func(s report.Symptom) markup {
		return el("li", badge(s.Status), " ", s.Statement(), el("br"), el("small", "because ", s.Because)) + nl
	})
	also := func(a report.Also) markup { return el("li", a.Statement()) + nl }
	drawn := causeTree(p)
	return el("section", class("problem", p.Status.String()), attr{"id", fmt.Sprintf("problem-%d", n)}, nl, lines(
		statement,
		when(drawn != "", func() markup {
			return el("h3", "Cause and effects") + nl + drawn
		}),
		when(len(p.Also) > 0, func() markup {
			return el("details", el("summary", "The same on "+checks.Count(len(p.Also), "other target")), el("ul", class("also"), nl, each(p.Also, also)))
		}),
		when(symptoms != "", func() markup {
			return el("details", el("summary", "Details of "+checks.Count(len(seen(p)), "symptom")), nl, el("ul", class("symptoms"), nl, symptoms))
		}),
		when(evidence != "", func() markup {
			return el("details", el("summary", "Evidence, with the sources of limits"), nl,
				el("table", class("evidence"), el("thead", el("tr", el("th", "seen"), el("th", "value"), el("th", "limit"))), el("tbody", nl, evidence)))
		}),
		when(gaps(p) > 0, func() markup {
			return el("p", "As a result, "+checks.Count(gaps(p), "check")+" could not run.")
		}),
		when(len(p.AlsoPossible) > 0, func() markup {
			return el("p", "Some of this could also be caused by ", listed(p.AlsoPossible, func(a report.Also) markup {
				return el("code", a.Check) + " on " + text(a.Target.String())
			}), ".")
		}),
		el("p", class("rule"), "Check: ", rule(p.Check))))
}

// fields lists the labelled rows below a problem's headline.
func fields(p report.Problem) markup {
	return el("dl", class("fields"), nl, each(p.Rows(), func(row report.Row) markup {
		value := text(row.Text)
		if row.Quoted {
			value = el("code", row.Text)
		}
		return el("dt", row.Title()) + el("dd", value) + nl
	}))
}

// waiting tells the pods that wait, by what for.
func waiting(ws []report.Waiting) markup {
	if len(ws) == 0 {
		return ""
	}
	return el("section", nl, el("h2", "Pending pods"), nl, el("div", class("wide"), el("table", class("pods"),
		el("thead", el("tr", el("th", "pods"), el("th", "for"), el("th", "of"), el("th", "longest"))), el("tbody", nl, each(ws, func(w report.Waiting) markup {
			of := w.Of
			if w.Others > 0 {
				of += fmt.Sprintf(" and %d more", w.Others)
			}
			return el("tr", el("td", w.Pods), el("td", w.Turn, ": ", w.Cause), el("td", of), el("td", checks.Span(time.Duration(w.OldestSeconds*float64(time.Second))))) + nl
		})))))
}

// rule leads to the page of a rule.
func rule(id checks.ID) markup { return el("a", href("#"+anchor(id)), id) }

func unseen(lacks []report.Lack) markup {
	if len(lacks) == 0 {
		return ""
	}
	return el("section", class("unknown"), nl,
		el("h2", badge(checks.Unknown), " What could not be seen"), nl,
		el("ul", nl, each(lacks, func(l report.Lack) markup {
			return el("li", el("b", l.Reason), ": ", l.Detail, el("br"),
				el("small", checks.Count(len(l.Findings), "finding")+" not checked: "+judged(l)),
				when(l.Remedy != "", func() markup { return el("br") + "To know: " + el("code", l.Remedy) })) + nl
		})))
}

func suppressed(r *report.Report) markup {
	known := r.SuppressionLines()
	if len(known) == 0 {
		return ""
	}
	return el("section", nl,
		el("h2", badge(checks.Suppressed), " Suppressed"), nl,
		el("ul", nl, each(known, func(l report.SuppressionLine) markup { return el("li", l.Text) + nl })))
}

func off(ids []checks.ID) markup {
	if len(ids) == 0 {
		return ""
	}
	return el("section", el("p", "Not run, turned off by the configuration: ", listed(ids, func(id checks.ID) markup { return el("code", id) }), "."))
}

func numbers(ts []table) markup {
	if len(ts) == 0 {
		return ""
	}
	return el("section", nl, el("h2", "Vitals"), nl, each(ts, func(t table) markup {
		targets := each(t.Targets, func(s string) markup { return el("th", s) })
		rows := each(t.Rows, func(r row) markup {
			return el("tr", el("th", r.Name), each(r.Cells, func(c cell) markup {
				return el("td", c.Bar, c.Text, when(c.Limit != "", func() markup { return " " + el("small", c.Limit) }),
					below(c.Buckets), below(c.Course))
			})) + nl
		})
		overall := each(t.Overall, func(r row) markup {
			return el("small", " · ", r.Name, " ", r.Cells[0].Text, " ", r.Cells[0].Course)
		})
		return el("div", class("wide"), el("table", class("vitals"), el("caption", t.Component, overall),
			when(targets != "", func() markup { return el("thead", el("tr", el("th"), targets)) }), el("tbody", nl, rows))) + nl
	}))
}

func below(m markup) markup { return when(m != "", func() markup { return el("br") + m }) }

func all(r *report.Report, gs []group) markup {
	return el("section", nl, el("h2", "All findings"), nl, each(gs, func(g group) markup {
		counts := each(g.Counts, func(t tally) markup {
			return span(class("tally", t.Status.String()), fmt.Sprintf("%d %s", t.N, word(t.Status))) + " "
		})
		rows := each(g.Findings, func(f report.Finding) markup {
			check := text(string(f.Check))
			switch {
			case f.Status == checks.OK, f.Status == checks.OutOfScope:
				return ""
			case hasPage(f):
				check = rule(f.Check)
			}
			return el("tr", el("td", findingBadge(r, f)), el("td", check, el("br"), target(f.Target)), el("td", f.Summary)) + nl
		})
		if rows == "" {
			return el("p", el("b", g.Component), " ", counts) + nl
		}
		return el("details", el("summary", el("b", g.Component), " ", counts), nl, el("div", class("wide"), el("table", class("all"), el("tbody", nl, rows)))) + nl
	}), el("p", el("small", "Results that are ok are only counted. The JSON report and ", el("code", "ktriage doctor -v"), " list them.")))
}

func rules(heading string, docs []doc) markup {
	if len(docs) == 0 {
		return ""
	}
	return el("section", class("pages"), nl, el("h2", heading), nl, each(docs, page))
}

func page(d doc) markup {
	return el("details", el("summary", d.ID, " ", el("small", d.Title)), el("div", attr{"id", anchor(d.ID)}, d.Body)) + nl
}
