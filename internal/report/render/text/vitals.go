package text

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fatih/color"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/vitals"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// vitals writes what each component is doing: what there is one of in a few
// lines, what there are several of in a table with a column each.
func (t *text) vitals(vs []vitals.Vital) {
	for len(vs) > 0 {
		c := vs[0].Component
		n := slices.IndexFunc(vs, func(v vitals.Vital) bool { return v.Component != c })
		if n < 0 {
			n = len(vs)
		}
		t.component(c, vs[:n])
		vs = vs[n:]
	}
}

// brief names the numbers that a report tells of a component unless it is to tell
// all: what an operator asks for first.
var brief = map[collectors.Component][]string{
	collectors.Etcd:        {"leader", "leader changes", "fsync p99", "commit p99", "db size"},
	collectors.APIServer:   {"qps", "error ratio", "throttled 429", "write p99", "read p99", "etcd p99", "datastore p99"},
	collectors.Scheduler:   {"pending pods", "scheduled", "attempt p99"},
	collectors.Controllers: {"queued"},
}

// worst writes the named numbers of a component, each of the target that is worst
// off. A line of nothing but gauges at zero is dropped.
func (t *text) worst(label string, names []string, vs []vitals.Vital) {
	var whole, each []string // of the component, and of its targets
	most := 0                // targets that have the same number
	idle := true
	for _, name := range names {
		of := named(vs, name)
		if len(of) == 0 {
			continue
		}
		v := slices.MaxFunc(of, func(a, b vitals.Vital) int { return cmp.Compare(a.Value, b.Value) })
		idle = idle && v.Basis == checks.AtInstant && v.Value == 0 && name != "leader" // 0 is no leader
		word := v.Name + " " + v.String()
		for _, q := range named(vs, "db quota") {
			if name == "db size" && q.Target == v.Target {
				word += " of " + q.String()
			}
		}
		if v.Target.Name == "" {
			whole = append(whole, term.Clean(word))
			continue
		}
		each, most = append(each, term.Clean(word)), max(most, len(of))
	}
	if idle {
		return
	}
	first, rest := t.paint(color.Bold, label)+strings.Repeat(" ", max(1, labelWidth-term.Columns(label))), strings.Repeat(" ", labelWidth)
	if most > 1 {
		each[0] = fmt.Sprintf("worst of %d: %s", most, each[0])
		if len(whole) > 0 {
			t.joined(first, rest, whole)
			first, whole = rest, nil
		}
	}
	t.joined(first, rest, append(whole, each...))
}

// named returns a number of all targets. What is known of the window is not
// compared with what is known since the start only.
func named(vs []vitals.Vital, name string) (out []vitals.Vital) {
	for _, v := range vs {
		if v.Name == name && v.Of == "" {
			out = append(out, v)
		}
	}
	window := func(v vitals.Vital) bool { return v.Basis == checks.OverWindow }
	if slices.ContainsFunc(out, window) {
		out = slices.DeleteFunc(out, func(v vitals.Vital) bool { return !window(v) })
	}
	return out
}

// labelWidth is the column in which a component's numbers begin.
const labelWidth = 12

func (t *text) component(c collectors.Component, vs []vitals.Vital) {
	if c == collectors.Leases {
		t.leases(vs)
		return
	}
	if names := brief[c]; len(names) > 0 && t.brief {
		t.worst(term.Clean(string(c)), names, vs)
		return
	}
	var whole []vitals.Vital
	var names []string // of targets
	for _, v := range vs {
		switch {
		case v.Target.Name == "":
			whole = append(whole, v)
		case !slices.Contains(names, v.Target.Name):
			names = append(names, v.Target.Name)
		}
	}
	label := term.Clean(string(c))
	if len(whole) > 0 {
		t.numbers(label, whole)
		label = ""
	}
	switch len(names) {
	case 0:
	case 1:
		if label == "" {
			label = " " + term.Clean(names[0])
		} else if len(names[0])+len(label)+1 < labelWidth {
			label += " " + term.Clean(names[0])
		}
		t.numbers(label, slices.DeleteFunc(slices.Clone(vs), func(v vitals.Vital) bool { return v.Target.Name == "" }))
	default:
		t.table(label, names, vs)
	}
}

// numbers writes vitals one behind the other. Those of one name and several
// parts stand together, as do those of one part and several names.
func (t *text) numbers(label string, vs []vitals.Vital) {
	var words, parts []string
	byPart := map[string][]string{}
	partNames := map[string]bool{}
	for _, v := range vs {
		if v.Of != "" {
			partNames[v.Name] = true
		}
	}
	for _, v := range vs {
		switch {
		case v.Of == "":
			words = append(words, term.Clean(v.Label()+" "+v.String()))
		case len(partNames) == 1: // one number by many parts: "qps GET 2/s, LIST 1/s"
			word := term.Clean(v.Of + " " + v.String())
			if len(parts) == 0 {
				parts = []string{term.Clean(v.Label())}
				word = term.Clean(v.Label()) + " by part: " + word
			}
			byPart[parts[0]] = append(byPart[parts[0]], word)
		default:
			if !slices.Contains(parts, v.Of) {
				parts = append(parts, v.Of)
			}
			byPart[v.Of] = append(byPart[v.Of], term.Clean(v.Label()+" "+v.String()))
		}
	}
	first := t.paint(color.Bold, label) + strings.Repeat(" ", max(1, labelWidth-term.Columns(label)))
	rest := strings.Repeat(" ", labelWidth)
	if len(words) > 0 {
		t.joined(first, rest, words)
		first = rest
	}
	for _, p := range parts {
		ws := byPart[p]
		if len(partNames) > 1 {
			ws[0] = term.Clean(p) + ": " + ws[0]
		} else {
			ws[0] = strings.Replace(ws[0], " by part:", "", 1)
		}
		t.joined(first, rest+"  ", ws)
		first = rest
	}
}

// joined writes words on lines, with a dot between them, and breaks only there.
func (t *text) joined(first, rest string, words []string) {
	line, empty := first, true
	for _, w := range words {
		if !empty && term.Columns(line)+3+term.Columns(w) > t.width {
			t.line(line)
			line, empty = rest, true
		}
		if !empty {
			line += " · "
		}
		line += w
		empty = false
	}
	t.line(line)
}

// leases writes a line a lease: who holds it.
func (t *text) leases(vs []vitals.Vital) {
	const most = 6
	first := t.paint(color.Bold, "leases") + strings.Repeat(" ", labelWidth-len("leases"))
	for i, v := range vs {
		if i == most && len(vs) > most+1 && !t.o.Verbose {
			t.line(first + fmt.Sprintf("and %d more", len(vs)-most))
			return
		}
		t.wrapped(first, strings.Repeat(" ", labelWidth+2), term.Clean(v.Target.Name+" "+v.Held()))
		first = strings.Repeat(" ", labelWidth)
	}
}

// table writes a line a number and a column a target.
func (t *text) table(label string, targets []string, vs []vitals.Vital) {
	var names []string
	cells := map[[2]string]string{}
	for _, v := range vs {
		if v.Target.Name == "" {
			continue
		}
		name := strings.TrimSpace(v.Label() + " " + v.Of)
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
		cells[[2]string{name, v.Target.Name}] = v.String()
	}
	table := term.Table{{term.Pad(t.paint(color.Bold, label), labelWidth-2)}}
	for _, target := range targets {
		table[0] = append(table[0], t.paint(color.Bold, term.Clean(target)))
	}
	for _, n := range names {
		row := []string{term.Clean(n)}
		for _, target := range targets {
			row = append(row, term.Clean(cmp.Or(cells[[2]string{n, target}], "-")))
		}
		table = append(table, row)
	}
	for i, part := range table.Split(t.width, "-") {
		if i > 0 {
			part[0][0] = ""
		}
		for _, line := range part.Lines() {
			t.line(line)
		}
	}
}

// Vitals writes only the vitals of a report.
func Vitals(r *report.Report, o Options) string {
	var b strings.Builder
	t := newText(&b, o)
	t.header(r)
	t.kind(r.Cluster)
	if len(r.Vitals) > 0 {
		t.line("")
		t.vitals(r.Vitals)
	}
	t.w.Flush()
	return b.String()
}
