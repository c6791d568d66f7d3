package html

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/vitals"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// A table is the numbers of one component: a row a number, a column a target.
type table struct {
	Component string
	Targets   []string
	Rows      []row
	Overall   []row // of the component as a whole, with one cell each
}

type row struct {
	Name  string
	Cells []cell // one a target
}

type cell struct {
	Text    string
	Limit   string
	Bar     markup
	Buckets markup // how the observations are spread that a quantile is of
	Course  markup // what the number was in earlier runs
}

// tables lays out the numbers. One that has a threshold gets a bar.
func tables(r *report.Report, past []Past) []table {
	var out []table
	before := courses(past)
	for vs := r.Vitals; len(vs) > 0; {
		c := vs[0].Component
		n := slices.IndexFunc(vs, func(v vitals.Vital) bool { return v.Component != c })
		if n < 0 {
			n = len(vs)
		}
		out = append(out, tableOf(r, c, vs[:n], before))
		vs = vs[n:]
	}
	return out
}

func tableOf(r *report.Report, c collectors.Component, vs []vitals.Vital, before map[string][]point) table {
	t := table{Component: term.Clean(string(c))}
	if c == collectors.Leases {
		for _, v := range vs {
			t.Rows = append(t.Rows, row{term.Clean(v.Target.Name), []cell{{Text: term.Clean(v.Held())}}})
		}
		return t
	}
	for _, v := range vs {
		if v.Target.Name != "" && !slices.Contains(t.Targets, v.Target.Name) {
			t.Targets = append(t.Targets, v.Target.Name)
		}
	}
	type at struct{ name, target string }
	numbers := map[at][]vitals.Vital{}
	var names []string
	for _, v := range vs {
		name := strings.TrimSpace(v.Label() + " " + v.Of)
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
		numbers[at{name, v.Target.Name}] = append(numbers[at{name, v.Target.Name}], v)
	}
	for _, name := range names {
		targets := t.Targets
		if len(numbers[at{name, ""}]) > 0 {
			targets = []string{""} // it is of all together: who leads
		}
		x := row{Name: term.Clean(name)}
		for _, target := range targets {
			var words []string
			limit := ""
			var drawn, spread, over markup
			for _, v := range numbers[at{name, target}] {
				words = append(words, term.Clean(v.String()))
				if v.Threshold > 0 {
					limit = "recommended: under " + edge(v, v.Recommended())
				}
				spread += buckets(v)
				if len(numbers[at{name, target}]) == 1 {
					over = course(v, before[key(v)])
				}
				drawn = bar(v, r.StatusOf(v.Check(), v.Target))
			}
			x.Cells = append(x.Cells, cell{strings.Join(words, " · "), limit, drawn, spread, over})
		}
		if len(t.Targets) > 0 && targets[0] == "" { // in a column it would seem to be the first target's
			t.Overall = append(t.Overall, x)
			continue
		}
		t.Rows = append(t.Rows, x)
	}
	for i := range t.Targets {
		t.Targets[i] = term.Clean(t.Targets[i])
	}
	return t
}

// bar draws a number against its recommended limit, in the colour of its check's status.
func bar(v vitals.Vital, status checks.Status) markup {
	const width = 60
	if v.Threshold <= 0 || bad(v.Value/v.Recommended()) {
		return ""
	}
	size := func(w float64) []any { return []any{attr{"width", fmt.Sprintf("%.1f", w)}, attr{"height", "8"}} }
	return el("svg", append(size(width), class("bar"), attr{"role", "img"},
		el("title", fmt.Sprintf("%s; recommended: under %s", status, edge(v, v.Recommended()))),
		el("rect", append(size(width), class("track"))...),
		el("rect", append(size(width*min(1, max(0, v.Value/v.Recommended()))), class("dot", status.String()))...))...)
}
