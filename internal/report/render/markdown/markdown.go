// Package markdown writes a report as Markdown of GitHub's kind, for an issue, a
// chat or the summary of a pipeline's step.
package markdown

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/vitals"
)

// Write writes the report: the verdict, the problems with the most important
// first, what is not known, the numbers, and all verdicts folded away.
func Write(w io.Writer, r *report.Report) error {
	b := bufio.NewWriter(w)
	n := r.Totals
	title := "no trouble found"
	if len(r.Problems) > 0 {
		title = checks.Count(len(r.Problems), "problem")
	} else if n.Unknown > 0 || n.OK > 0 && r.Unproven() != "" {
		title = "no problems found in what was checked"
	} else if n.OK == 0 {
		title = "nothing was checked"
	}
	fmt.Fprintf(b, "# %s %s: %s\n\n", mark(r.Status), cmp.Or(escape(r.Cluster.Name), "cluster"), cmp.Or(escape(r.UpgradeLine()), title))
	fmt.Fprintf(b, "%s\n\n", strings.Join(about(r), " · "))
	fmt.Fprintf(b, "%d critical · %d warning · %d unknown · %d ok", n.Critical, n.Warning, n.Unknown, n.OK)
	if n.Suppressed > 0 {
		fmt.Fprintf(b, " · %d suppressed", n.Suppressed)
	}
	b.WriteString("\n")
	functions(b, r)
	components(b, r)
	major, minor := r.SplitMinor()
	for _, p := range major {
		problem(b, p)
	}
	if len(minor) > 0 {
		fmt.Fprintf(b, "\n## %s\n\n", checks.Count(len(minor), "smaller problem"))
		for _, p := range minor {
			fmt.Fprintf(b, "- %s %s\n", mark(p.Status), escape(p.Headline()))
		}
		b.WriteString("\n<details><summary>Details</summary>\n")
		for _, p := range minor {
			problem(b, p)
		}
		b.WriteString("\n</details>\n")
	}
	if r.Assumes() {
		fmt.Fprintf(b, "\nNote: %s.\n", escape(report.Assumption))
	}
	ended(b, r)
	timeline(b, r)
	skipped(b, r)
	lacks(b, r)
	suppressed(b, r)
	numbers(b, r.Vitals)
	all(b, r)
	return b.Flush()
}

func functions(b *bufio.Writer, r *report.Report) {
	all := r.KnownFunctions()
	if len(all) > 0 {
		b.WriteString("\n| Function | State | Nodes | Evidence |\n|---|---|---|---|\n")
	}
	for _, f := range all {
		fmt.Fprintf(b, "| %s | %s %s | %s | %s |\n", escape(f.Name.Label()), signs[report.StatusOfFunction(f.State)], escape(string(f.State)),
			escape(report.Where(f)), escape(f.Summary))
	}
}

func components(b *bufio.Writer, r *report.Report) {
	if len(r.Components) > 0 {
		b.WriteString("\n| Component | Status | Instances | Findings |\n|---|---|---|---|\n")
	}
	for _, s := range r.Components {
		fmt.Fprintf(b, "| %s | %s | %s | %s |\n", escape(string(s.Component)), mark(s.Status), escape(r.Responding(s)), s.Totals.Counts())
	}
}

var signs = map[checks.Status]string{checks.Critical: "🔴", checks.Warning: "🟡", checks.Unknown: "🟣", checks.OK: "🟢", checks.Info: "🔵", checks.OutOfScope: "⚪", checks.Suppressed: "🔇"}

func mark(s checks.Status) string { return signs[s] + " " + strings.ToUpper(s.String()) }

func about(r *report.Report) []string {
	var out []string
	if v := strings.TrimSpace(strings.TrimPrefix(r.Cluster.Distribution, "unknown") + " " + r.Cluster.Version); v != "" {
		out = append(out, paragraph(v)) // it begins the line
	}
	if r.FromFiles() {
		out = append(out, checks.Count(len(r.Input.Read), "file"))
		if caveat := r.Caveat(); caveat != "" {
			out = append(out, escape(caveat))
		}
	} else if r.Cluster.Mode == "node" {
		out = append(out, "this node only")
	} else if len(r.Cluster.Reached) == 0 && !r.Responded() {
		out = append(out, "nothing reached")
	}
	return append(out, fmt.Sprintf("%s from %s", escape(r.WindowSummary()), r.StartedAt.UTC().Format(time.RFC3339)), "from "+escape(r.Source), "ktriage "+escape(r.Tool.Version))
}

func problem(b *bufio.Writer, p report.Problem) {
	fmt.Fprintf(b, "\n## %s %s\n\n", mark(p.Status), escape(p.Headline()))
	rows(b, p, "")
	for _, e := range p.OtherEvidence() {
		line := paragraph(e.Field) + " " + strong(e.Value)
		if p.Crosses(e) {
			line += escape(report.Bound(e))
		}
		if e.Source != "" && p.Crosses(e) {
			line += " (" + escape(e.Source) + ")"
		}
		fmt.Fprintf(b, "- %s\n", line)
	}
	for _, a := range p.Also {
		fmt.Fprintf(b, "- %s %s\n", a.Label(), escape(a.Statement()))
	}
	if hops := p.Chain(); len(hops) > 0 {
		var ids []string
		for _, h := range hops {
			ids = append(ids, code(string(h.Check)))
		}
		fmt.Fprintf(b, "\nChain: %s\n", strings.Join(ids, " → "))
	}
	symptoms(b, p.Symptoms)
	if len(p.AlsoPossible) > 0 {
		var names []string
		for _, a := range p.AlsoPossible {
			names = append(names, code(string(a.Check))+" on "+escape(a.Target.String()))
		}
		fmt.Fprintf(b, "\nSome of this could also be caused by %s.\n", checks.List(names, 3))
	}
	for i, r := range p.Steps() {
		title := paragraph(r.Title)
		if caution := r.Caution(); caution != "" {
			title += " (" + escape(caution) + ")"
		}
		if i == 0 {
			title = "Next: " + title
		}
		fmt.Fprintf(b, "\n%s\n", title)
		if r.Parts != nil && r.Parts.SourceYAML != "" {
			fence(b, "yaml", r.Parts.SourceYAML)
		}
		if r.Command != "" {
			fence(b, "sh", r.Command)
		}
	}
	if p.NoRepair != "" {
		fmt.Fprintf(b, "\nNo repair: %s.\n", escape(p.NoRepair))
	}
	fmt.Fprintf(b, "\nRule: %s\n", code(p.Doc))
}

func symptoms(b *bufio.Writer, ss []report.Symptom) {
	bad := slices.DeleteFunc(slices.Clone(ss), func(s report.Symptom) bool { return !s.Status.Bad() })
	if len(bad) > 0 {
		fmt.Fprintf(b, "\n<details><summary>Explains %s</summary>\n\n", checks.Count(len(bad), "symptom"))
		for _, s := range bad {
			fmt.Fprintf(b, "- %s %s, because %s\n", s.Status, escape(s.Statement()), escape(s.Because))
		}
		b.WriteString("\n</details>\n")
	}
	if n := len(ss) - len(bad); n > 0 {
		fmt.Fprintf(b, "\nNot checked as a result: %s.\n", checks.Count(n, "finding"))
	}
}

func lacks(b *bufio.Writer, r *report.Report) {
	ls := r.Lacks()
	if len(ls) == 0 {
		return
	}
	fmt.Fprintf(b, "\n## %s Not known\n\n", mark(checks.Unknown))
	for _, l := range ls {
		var ids []string
		for _, f := range l.Findings {
			if id := code(string(f.Check)); !slices.Contains(ids, id) {
				ids = append(ids, id)
			}
		}
		fmt.Fprintf(b, "- %s: %s: %s\n", paragraph(string(l.Reason)), escape(l.Detail), checks.List(ids, 4))
		if l.Remedy != "" {
			fmt.Fprintf(b, "  To know: %s\n", code(l.Remedy))
		}
	}
}

func numbers(b *bufio.Writer, vs []vitals.Vital) {
	if len(vs) == 0 {
		return
	}
	b.WriteString("\n## Vitals\n\n| | of | number |\n|---|---|---|\n")
	for _, v := range vs {
		name, value := strings.TrimSpace(v.Label()+" "+v.Of), v.String()
		if v.Component == collectors.Leases {
			name, value = "lease", v.Held()
		}
		fmt.Fprintf(b, "| %s | %s | %s |\n", escape(name), escape(v.Target.String()), escape(value))
	}
}

func all(b *bufio.Writer, r *report.Report) {
	fmt.Fprintf(b, "\n<details><summary>All %s</summary>\n\n| status | rule | on | |\n|---|---|---|---|\n", checks.Count(len(r.Findings), "finding"))
	for _, f := range r.Findings {
		fmt.Fprintf(b, "| %s | %s | %s | %s |\n", f.Status, escape(string(f.Check)), escape(f.Target.String()), escape(f.Summary))
	}
	b.WriteString("\n</details>\n")
}
