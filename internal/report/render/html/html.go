// Package html writes a report as one page that needs nothing else: no script, no
// request, and a policy that lets a browser do neither.
//
// Episodes are drawn on one time axis, in a lane per instance; a component with more than seven shares one lane. A tall
// mark is a cause, a flat one a symptom or message, a dashed one approximate, and one with an arrow ongoing. A bar is full
// at the warning threshold.
package html

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/yuin/goldmark/v2/parser"
	goldhtml "github.com/yuin/goldmark/v2/renderer/html"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
	"github.com/ktriage/ktriage/internal/ui/term"
)

//go:embed page.css
var style string

// Policy is what a browser may do with a page: show it in its own style.
func Policy() string {
	sum := sha256.Sum256([]byte(style))
	return "default-src 'none'; style-src 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'; base-uri 'none'; form-action 'none'"
}

// Write writes the page of a report alone.
func Write(w io.Writer, r *report.Report) error { return WriteAfter(w, r, nil) }

// WriteAfter writes the page of a report, with the course of its vitals over
// earlier runs, of which the earliest is first.
func WriteAfter(w io.Writer, r *report.Report, past []Past) error {
	return WriteServed(w, r, past, "", "")
}

// WriteServed is WriteAfter for a page that is looked at later than it was made:
// it says how old it is and, if there is something wrong with that, so before all
// else, and is no verdict then.
func WriteServed(w io.Writer, r *report.Report, past []Past, age, wrong string) error {
	if wrong != "" {
		old := *r
		old.Status = checks.Unknown
		r = &old
	}
	docs, err := pages(r)
	if err != nil {
		return err
	}
	a := answer.Of(r, answer.Brief)
	if wrong != "" || r.Upgrade != nil { // the report is out of date, or not about the present
		a = answer.Answer{Statement: answer.Statement{Status: r.Status, Headline: cmp.Or(r.UpgradeLine(), named(r.Cluster))}}
	}
	// The page is made whole before any of it is written: one that ends in the
	// middle looks as if there were no more trouble.
	_, err = io.WriteString(w, string(document(r.Status.String()+": "+named(r.Cluster), header(r, a, age), el("main", nl, lines(
		gone(r, wrong),
		opening(a),
		overview(r.Problems),
		problems(r, a.Rows != nil),
		when(wrong == "", func() markup { return functionTable(r) }),
		history(r),
		lastHealthy(r),
		changes(r.Changes),
		input(r),
		unseen(r.Lacks()),
		waiting(r.Waiting),
		suppressed(r),
		off(r.Off),
		numbers(tables(r, past)),
		all(r, groups(r)),
		rules("Checks with findings", docs))))))
	return err
}

func word(s checks.Status) string {
	if s == checks.OutOfScope {
		return "n/a"
	}
	return s.String()
}

// A group is the verdicts of one component.
type group struct {
	Component string
	Counts    []tally
	Findings  []report.Finding
}

type tally struct {
	Status checks.Status
	N      int
}

func groups(r *report.Report) []group {
	var out []group
	for _, g := range r.ByComponent() {
		out = append(out, group{Component: string(g.Component), Findings: g.Findings})
	}
	worst := func(g group) int {
		return slices.MaxFunc(g.Findings, func(a, b report.Finding) int { return a.Status.Severity() - b.Status.Severity() }).Status.Severity()
	}
	slices.SortStableFunc(out, func(a, b group) int { return worst(b) - worst(a) })
	for i := range out {
		slices.SortStableFunc(out[i].Findings, func(a, b report.Finding) int { return b.Status.Severity() - a.Status.Severity() })
		for _, s := range []checks.Status{checks.Critical, checks.Warning, checks.Unknown, checks.Info, checks.Suppressed, checks.OK, checks.OutOfScope} {
			n := 0
			for _, f := range out[i].Findings {
				if f.Status == s {
					n++
				}
			}
			if n > 0 {
				out[i].Counts = append(out[i].Counts, tally{s, n})
			}
		}
	}
	return out
}

// gaps counts the verdicts that a problem keeps from being had.
func gaps(p report.Problem) int {
	n := 0
	for _, s := range p.Symptoms {
		if s.Status == checks.Unknown {
			n++
		}
	}
	return n
}

// seen are the symptoms that are trouble.
func seen(p report.Problem) []report.Symptom {
	return slices.DeleteFunc(slices.Clone(p.Symptoms), func(s report.Symptom) bool { return !s.Status.Bad() })
}

// judged lists the rules that could not judge, each once.
func judged(l report.Lack) string {
	var ids []string
	for _, f := range l.Findings {
		if !slices.Contains(ids, string(f.Check)) {
			ids = append(ids, string(f.Check))
		}
	}
	return term.Clean(checks.List(ids, 12))
}

// A doc is the page of a rule.
type doc struct {
	ID    checks.ID
	Title string
	Body  markup
}

// hasPage reports whether the page explains a finding's check. ktriage explain has the others, which are hundreds.
func hasPage(f report.Finding) bool { return f.Status.Bad() || f.Status == checks.Info }

// pages are those of the checks that found something to act upon.
func pages(r *report.Report) (found []doc, err error) {
	linked := map[checks.ID]bool{}
	for _, f := range r.Findings {
		linked[f.Check] = linked[f.Check] || hasPage(f)
	}
	for _, p := range slices.Concat(r.Problems, r.Ended) {
		linked[p.Check] = true
	}
	rules := suite.All()
	for _, o := range r.OwnRules {
		rules = append(rules, &checks.Check{ID: o.ID, Title: o.Title, Doc: o.Page})
	}
	for _, c := range rules {
		if !linked[c.ID] {
			continue
		}
		_, body, _ := strings.Cut(strings.TrimSpace(c.Doc), "\n") // the heading is the page's own
		var b bytes.Buffer
		source := []byte(body)
		if err := goldhtml.New().Render(&b, source, parser.New().Parse(source)); err != nil {
			return nil, fmt.Errorf("page of %s: %w", c.ID, err)
		}
		// What a rule's page says is in the program, or in the configuration; nothing
		// of it comes of a cluster, and goldmark leaves HTML and scripts out.
		found = append(found, doc{c.ID, c.Title, markup(b.String())})
	}
	return found, nil
}

// anchor is where a rule's page is.
func anchor(id checks.ID) string { return "rule-" + string(id) }
