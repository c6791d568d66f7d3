package fleet

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// Text renders the table and, unless summary is set, the report of each unhealthy cluster.
func (d *Fleet) Text(opts render.Options, summary bool) (string, error) {
	var b strings.Builder
	b.WriteString(d.table())
	for _, m := range d.Clusters {
		if summary || m.Report == nil || m.Report.Status == checks.OK && !opts.Verbose {
			continue
		}
		fmt.Fprintf(&b, "\n== %s\n", term.Clean(m.Context))
		if err := render.Render(&b, "text", m.Report, opts); err != nil {
			return "", err
		}
	}
	return b.String(), nil
}

// table has a line for each cluster: how it is, and what is first.
func (d *Fleet) table() string {
	rows := term.Table{{"CLUSTER", "STATUS", "PROBLEMS", "FIRST"}}
	bad, unknown := 0, 0
	for i := range d.Clusters {
		m := &d.Clusters[i]
		row := []string{term.Clean(m.Context), strings.ToUpper(m.Status.String()), "-", ""}
		switch {
		case m.Report == nil:
			row[3] = m.Error
		case len(m.Report.Problems) > 0:
			p := m.Report.Problems[0]
			row[2] = m.problems()
			row[3] = p.Headline()
		case m.Report.Cluster.Mode == "nothing":
			row[3] = "nothing answers" + m.why()
		case m.Report.Status == checks.Unknown:
			row[3] = fmt.Sprintf("no problems found; %s not checked", checks.Count(m.Report.Totals.Unknown, "finding"))
		}
		row[3] = term.Clean(strings.Join(strings.Fields(row[3]), " "))
		rows = append(rows, row)
		switch {
		case m.count(checks.Critical)+m.count(checks.Warning) > 0:
			bad++
		case m.Status == checks.Unknown:
			unknown++
		}
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %d with problems, %d not known, %d ok\n\n", checks.Count(len(d.Clusters), "cluster"), bad, unknown, len(d.Clusters)-bad-unknown)
	fmt.Fprintln(&b, strings.Join(rows.Lines(), "\n"))
	return b.String()
}

// problems counts those of a cluster.
func (m *Member) problems() string {
	var parts []string
	for _, s := range []checks.Status{checks.Critical, checks.Warning} {
		if n := m.count(s); n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, s))
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "-")
}

// why gives the reason for the first unknown finding.
func (m *Member) why() string {
	ls := m.Report.Lacks()
	if len(ls) == 0 {
		return ""
	}
	if g, server := ls[0].Findings[0].Gap, m.Report.Cluster.Server; g.TargetFailed() && server != "" {
		return fmt.Sprintf(": %s: %s", server, cmp.Or(string(g.Kind), string(g.Reason))) // the report has the request
	}
	return ": " + ls[0].Detail
}
