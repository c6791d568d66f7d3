package fleet

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report/render"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/term"
)

// Text renders the table and, unless summary is set, the report of each unhealthy cluster.
func (d *Fleet) Text(opts render.Options, summary bool) (string, error) {
	var b strings.Builder
	b.WriteString(d.table(&layout.Screen{Width: opts.Width, Color: opts.Color}))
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

// table has the conclusion, and a row for each cluster with its first problem.
func (d *Fleet) table(s *layout.Screen) string {
	t := layout.Table{Title: "Cluster", Headings: []string{"status", "first problem"}, Prose: true}
	bad, unknown := 0, 0
	for i := range d.Clusters {
		m := &d.Clusters[i]
		t.Rows = append(t.Rows, []layout.Cell{
			{Text: m.Context}, {Text: part.State(m.Status), Tone: part.Tone(m.Status)}, {Text: strings.Join(strings.Fields(m.firstProblem()), " ")},
		})
		switch {
		case m.count(checks.Critical)+m.count(checks.Warning) > 0:
			bad++
		case m.Status == checks.Unknown:
			unknown++
		}
	}
	part.Headline(s, d.Status, conclusion(len(d.Clusters), bad, unknown))
	s.Gap()
	s.Table(t)
	return s.String()
}

func conclusion(total, bad, unknown int) string {
	all := checks.Count(total, "cluster")
	switch {
	case bad > 0 && unknown > 0:
		return fmt.Sprintf("Problems found in %d of %s, and %d more lacked data", bad, all, unknown)
	case bad > 0:
		return fmt.Sprintf("Problems found in %d of %s", bad, all)
	case unknown > 0:
		return fmt.Sprintf("%d of %s could not be checked in full", unknown, all)
	}
	return "No problems found in " + all
}

// firstProblem names the cluster's first problem, or says why it could not be checked.
func (m *Member) firstProblem() string {
	switch r := m.Report; {
	case r == nil:
		return m.Error
	case len(r.Problems) > 1:
		return fmt.Sprintf("%s (and %s)", r.Problems[0].Headline(), checks.Count(len(r.Problems)-1, "more problem"))
	case len(r.Problems) == 1:
		return r.Problems[0].Headline()
	case r.ReachedNothing() && r.Sources.NoAccess != nil && r.Sources.NoAccess.Kind == collectors.ForeignResponse:
		return r.Sources.NoAccess.Detail
	case r.Cluster.Mode == "nothing":
		return "nothing answers" + m.why()
	case r.Status == checks.Unknown:
		return "none found, but some checks lack data"
	}
	return "none"
}

// why gives the reason for the first unknown finding.
func (m *Member) why() string {
	ls := m.Report.Lacks()
	if len(ls) == 0 {
		return ""
	}
	if g, server := ls[0].Findings[0].Gap, m.Report.Cluster.Server; g.TargetFailed() && server != "" {
		return fmt.Sprintf(" (%s: %s)", server, cmp.Or(string(g.Kind), string(g.Reason))) // the report has the request
	}
	return " (" + ls[0].Detail + ")"
}
