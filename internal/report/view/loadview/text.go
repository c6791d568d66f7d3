package loadview

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// Text renders the document for a terminal.
func (d *Load) Text() string {
	var out strings.Builder
	line := func(format string, a ...any) { out.WriteString(term.Clean(fmt.Sprintf(format, a...)) + "\n") }
	for _, f := range d.Findings {
		line("%s %s: %s", strings.ToUpper(f.Status.String()), f.Target, f.Summary)
		for _, r := range f.Remedies {
			line("  %s (%s)", r.Title, r.Risk)
			if r.Command != "" {
				line("    $ %s", r.Command)
			}
		}
		line("")
	}
	table(&out, d.Resources, 1, "RESOURCE,WRITES/S,SENT/S,GETS/S,LISTS/S,READ/S,CACHED,WATCHES,WATCHED/S", func(r Resource) []string {
		cached := "-"
		if r.Listed > 0 {
			cached = checks.Percent(r.FromCache / r.Listed)
		}
		return []string{
			r.Resource, rate(r.Writes() + r.Conflicts), bytes("", r.RequestBytes), rate(r.Gets), rate(r.Lists + r.RejectedLists),
			bytes("", r.GetBytes+r.ListBytes), cached, fmt.Sprintf("%.0f", r.Watches), bytes("", r.WatchBytes),
		}
	})
	table(&out, d.Writers, 3, "WRITER,VERB,RESOURCE,REQUESTS/S,BYTES/S", func(r Row) []string {
		return []string{r.client(), r.Verb, r.subject(), rate(r.Requests), bytes("~", r.Bytes)}
	})
	table(&out, d.Objects, 2, "OBJECT,WRITER,WRITES/S,SIZE,BYTES/S", func(r Row) []string {
		return []string{r.subject(), r.client(), rate(r.Requests), bytes("", r.Size), bytes("~", r.Bytes)}
	})
	table(&out, d.Readers, 3, "READER,VERB,RESOURCE,REQUESTS/S,BYTES/S,SAMPLES", func(r Row) []string {
		return []string{r.client(), r.Verb, r.subject(), "~" + rate(r.Requests), bytes("~", r.Bytes), fmt.Sprint(r.Samples)}
	})
	table(&out, d.Owners, 2, "STORED,CREATOR,OBJECTS", func(o Owner) []string {
		count := fmt.Sprint(o.Count)
		if o.AtLeast {
			count += "+"
		}
		return []string{o.Resource + " " + o.Origin.String(), cmp.Or(o.Manager, unattributed), count}
	})
	table(&out, d.Logged, 3, "LARGE LISTS,LOG,SLOWEST CLIENT,REQUESTS,BYTES,MAX OBJECTS,MAX TIME", func(l Logged) []string {
		objects := "-"
		if l.MostObjects > 0 {
			objects = fmt.Sprint(l.MostObjects)
		}
		return []string{
			l.Resource, string(l.By), cmp.Or(l.Client, unattributed), fmt.Sprint(l.Requests), bytes("", float64(l.Bytes)), objects, checks.Seconds(l.MostSeconds),
		}
	})
	if d.Database != nil {
		line("Database: %s", d.Database)
	}
	whatLacks := map[string][]string{}
	for _, g := range d.Gaps {
		whatLacks[g.Detail] = append(whatLacks[g.Detail], g.What)
	}
	for _, g := range d.Gaps {
		if what := whatLacks[g.Detail]; what[0] == g.What { // the first of those with one reason stands for all
			line("Not attributed: %s: %s", checks.List(what, 3), g.Detail)
			if g.Remedy != "" {
				line("  %s", g.Remedy)
			}
		}
	}
	return out.String()
}

const unattributed = "(unattributed)"

func (r Row) client() string {
	who := r.User
	if len(r.Workloads) == 1 {
		who = r.Workloads[0].String()
	}
	if who != "" && r.Manager != "" {
		return r.Manager + " (" + who + ")"
	}
	return cmp.Or(r.Manager, who, unattributed)
}

func (r Row) subject() string { return strings.TrimSpace(r.Resource + " " + r.Object) }

func rate(x float64) string { return fmt.Sprintf("%.1f", x) }

func bytes(prefix string, n float64) string {
	if n < 1 {
		return "-"
	}
	return prefix + checks.Bytes(int64(n))
}

// table writes rows whose columns are numeric from firstNumber on.
func table[T any](out *strings.Builder, rows []T, firstNumber int, header string, cells func(T) []string) {
	if len(rows) == 0 {
		return
	}
	t := term.Table{strings.Split(header, ",")}
	for _, r := range rows {
		row := cells(r)
		for i := range row {
			row[i] = term.Clean(row[i])
		}
		t = append(t, row)
	}
	var right []int
	for i := firstNumber; i < len(t[0]); i++ {
		right = append(right, i)
	}
	out.WriteString(strings.Join(t.Lines(right...), "\n") + "\n\n")
}
