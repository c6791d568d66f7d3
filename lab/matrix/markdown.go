package matrix

import (
	"fmt"
	"runtime"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/build"
)

// Markdown is a section for results/fault-matrix.md, with the totals and the results that fall short. It names
// the versions and no date: the same outcome is the same text. run is the pattern that selected the faults, if any.
func Markdown(results []Result, v build.Versions, run string) string {
	onNode := len(results) > 0 && results[0].Fault.OnNode
	livedIn := slices.ContainsFunc(results, func(r Result) bool { return r.LivedIn })
	repairs := slices.ContainsFunc(results, func(r Result) bool { return r.Recovery != nil })

	title, command := "Lived-in cluster", "make matrix"
	if !livedIn {
		title, command = "Clean cluster", "make matrix PRISTINE=1"
	}
	if onNode {
		title += ", on a node without its API server"
		command += " NODE=1"
	}
	if v != build.Default {
		title += ", Kubernetes " + v.Line()
		command += " KUBERNETES=" + v.Line()
	}
	if run != "" {
		command += " RUN='" + run + "'"
	}
	source := "Measured by `" + command + "`"
	if len(results) > 0 && results[0].Report.Recorded {
		source = "Replayed from captures by `lab matrix -from`"
		v.Kubernetes = recordedVersion(results)
	}

	var b strings.Builder
	programs := "etcd " + v.Etcd
	if v.Kubernetes != "" {
		programs = "Kubernetes " + v.Kubernetes + " and " + programs
	}
	fmt.Fprintf(&b, introduction, title, source, programs, v.Kwok, Summary(results))
	writeLongestRun(&b, results)
	writeShortfalls(&b, results, repairs)
	if run != "" || livedIn {
		b.WriteString("\n")
	}
	if run != "" {
		b.WriteString(partialLimit)
	}
	if livedIn {
		writeLivedInLimits(&b, results)
	}
	return b.String()
}

// WithSection returns page with section in place of the one that has the same heading.
// If the page has no such section, the new one goes at its end.
func WithSection(page, section string) string {
	if page == "" {
		return section
	}
	heading, _, _ := strings.Cut(section, "\n")
	// The added newline lets the first line match too.
	before, rest, _ := strings.Cut("\n"+page, "\n"+heading+"\n")
	text := before + "\n" + section
	if _, later, found := strings.Cut(rest, "\n## "); found {
		text += "\n## " + later
	}
	return text[1:]
}

func writeLongestRun(b *strings.Builder, results []Result) {
	var longest float64
	for _, r := range results {
		if r.Err == nil && !r.Fault.Healthy() {
			longest = max(longest, r.Report.Seconds)
		}
	}
	if longest > 0 {
		fmt.Fprintf(b, "The longest run on a fault took %.0f s.\n", longest)
	}
}

// writeShortfalls has a row for each result that falls short.
func writeShortfalls(b *strings.Builder, results []Result, repairs bool) {
	if !slices.ContainsFunc(results, Result.fallsShort) {
		return
	}
	columns := []string{"case", "description", "grade", "first problem", "extra problems"}
	if repairs {
		columns = append(columns, "cleared after")
	}
	fmt.Fprintf(b, "\n%s\n\n| %s |\n|%s\n", shortfallsCaption, strings.Join(columns, " | "), strings.Repeat("---|", len(columns)))
	for _, r := range results {
		if r.fallsShort() {
			row := []string{r.Fault.Name, cell(r.Fault.Doc), r.grade(), cell(r.first()), list(r.Score().Extra), r.cleared()}
			fmt.Fprintf(b, "| %s |\n", strings.Join(row[:len(columns)], " | "))
		}
	}
}

// fallsShort reports whether r counts against a total of Summary. Unlike Right, it tolerates no known miss.
func (r Result) fallsShort() bool {
	switch {
	case r.Err != nil, r.Recovery != nil && !r.Recovery.Cleared():
		return true
	case r.Fault.Healthy():
		return len(r.Report.Problems) > 0
	}
	score := r.Score()
	return score.Grade != Exact || len(score.Extra) > 0
}

// writeLivedInLimits explains the known effects of event-flood only if the results show them.
func writeLivedInLimits(b *strings.Builder, results []Result) {
	fmt.Fprintf(b, livedInLimit, runtime.NumCPU())
	flood := slices.IndexFunc(results, func(r Result) bool { return r.Fault.Name == "event-flood" })
	if flood < 0 {
		return
	}
	if results[flood].Buried {
		b.WriteString(floodRankLimit)
	}
	if slices.ContainsFunc(results[flood:], func(r Result) bool { return r.stillReports("apiserver-expensive-lists") }) {
		b.WriteString(floodListsLimit)
	}
}

// stillReports says whether a finding of the check lingered after the repair.
func (r Result) stillReports(check string) bool {
	if r.Recovery == nil {
		return false
	}
	findings := slices.Concat(r.Recovery.Plain.Lingering, r.Recovery.Logs.Lingering)
	return slices.ContainsFunc(findings, func(f Finding) bool { return f.Check == check })
}

const introduction = `## %s

%s.
The cluster ran %s, with kubelets simulated by kwok %s.

%s
`

const (
	shortfallsCaption = "These cases fall short:"
	partialLimit      = "- The run covers only some of the faults.\n"
	livedInLimit      = "- Each fault is run once, on a shared machine with %d CPUs. Successive faults reuse the cluster, so their order matters.\n"
	floodRankLimit    = "- `event-flood` is found, but it ranks below the chronic problems as long as it affects nothing else.\n"
	floodListsLimit   = "- `event-flood` leaves many Events behind. `apiserver-expensive-lists` can report LISTs of them after later repairs, which delays\n" +
		"  the clearing of those faults. The check ignores the LISTs of its own run, but counts those of a concurrent ktriage run.\n"
)

// cleared says when doctor stopped reporting the fault, without and with --logs.
func (r Result) cleared() string {
	switch {
	case r.Recovery == nil:
		return "not repaired"
	case r.Recovery.Err != nil:
		return "the cluster did not recover"
	}
	return r.Recovery.Plain.String() + " / " + r.Recovery.Logs.String()
}

func (c Clearance) String() string {
	switch {
	case c.Err != nil:
		return "unknown"
	case len(c.Lingering) > 0:
		return "`" + c.Lingering[0].Check + "` lingers"
	}
	return fmt.Sprintf("%.0f s", c.After.Seconds())
}

func (r Result) grade() string {
	switch {
	case r.Err != nil:
		return "not run"
	case !r.Fault.Healthy():
		return string(r.Score().Grade)
	case len(r.Report.Problems) > 0:
		return "false alarm"
	}
	return "quiet"
}

func list(problems []Problem) string {
	var names []string
	for _, p := range problems {
		names = append(names, "`"+p.Check+"` of "+cell(p.Target))
	}
	return strings.Join(names, ", ")
}

// cell keeps a text from ending its cell.
func cell(s string) string {
	return strings.NewReplacer("|", `\|`, "\n", " ", "<", "&lt;").Replace(s)
}

// recordedVersion returns the Kubernetes of the captures, which may be older than the lab's. Without an API server, they do not show it.
func recordedVersion(results []Result) string {
	for _, r := range results {
		if version := r.Report.Cluster.Version; version != "" && r.Report.Cluster.Distribution == "kubeadm" {
			return version
		}
	}
	return ""
}
