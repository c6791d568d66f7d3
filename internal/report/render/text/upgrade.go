package text

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/view/part"
	"github.com/ktriage/ktriage/internal/report/view/vitalsview"
	"github.com/ktriage/ktriage/internal/ui/layout"
)

// showUpgrade adds the verdict on an upgrade. Every blocker must be fixed, so none is folded away.
func showUpgrade(s *layout.Screen, r *report.Report, verbose bool) {
	s.Headline(part.Tone(r.Status), strings.ToUpper(string(r.Upgrade.Result)), upgradeConclusion(r))
	if blockersShareEntry(r) {
		s.Text(layout.Faint, "Each setting listed under a BLOCKER counts as one problem.")
	}
	if nodesShareEntry(r) {
		s.Text(layout.Faint, "A problem on several nodes counts once for each. In paths, "+anyNode+" stands for the node.")
	}
	hops := r.Upgrade.Hops
	if len(hops) > 1 {
		s.Gap()
		s.Table(upgradePath(r))
	}
	for _, hop := range hops {
		problems := hopProblems(r, hop)
		if len(hops) > 1 && len(problems) > 0 {
			s.Gap()
			s.Text(layout.Strong, "Before the upgrade to "+hop.To)
		}
		for _, group := range groupObstacles(problems) {
			showObstacles(s, group, verbose)
		}
	}
	showUpgradeLimits(s, r)
	s.Gap()
	source := "read from " + r.Source
	if r.Source == "live" || r.Source == "node" {
		source = "checked live"
	}
	s.Text(layout.Faint, "Cluster "+vitalsview.ClusterName(r.Cluster)+", "+source)
}

// blockersShareEntry reports whether several blockers are printed as one entry with a list of settings.
func blockersShareEntry(r *report.Report) bool {
	seen := map[string]bool{}
	for _, p := range r.Problems {
		if sentences, settings := describeObstacle(p); p.Status == checks.Critical && len(settings) > 0 {
			if seen[sentences[0]] {
				return true
			}
			seen[sentences[0]] = true
		}
	}
	return false
}

// nodesShareEntry reports whether the problems of several nodes are printed as one entry.
func nodesShareEntry(r *report.Report) bool {
	for _, group := range groupObstacles(r.Problems) {
		if slices.ContainsFunc(listEntries(group), func(e entry) bool { return len(e.nodes) > 1 }) {
			return true
		}
	}
	return false
}

func upgradeConclusion(r *report.Report) string {
	upgrade := "the upgrade to " + r.Upgrade.To
	if r.Upgrade.From != "" {
		upgrade = "the upgrade from " + r.Upgrade.From + " to " + r.Upgrade.To
	}
	if r.Totals.Warning > 0 {
		upgrade += " (" + checks.Count(r.Totals.Warning, "warning") + ")"
	}
	switch r.Upgrade.Result {
	case report.Go:
		return "Nothing blocks " + upgrade
	case report.NoGo:
		return phrase.Counted(r.Totals.Critical, "problem blocks ", "problems block ") + upgrade
	}
	return "Data is missing to approve " + upgrade
}

func upgradePath(r *report.Report) layout.Table {
	t := layout.Table{Title: "Upgrade to", Headings: []string{"verdict", "blockers", "warnings"}, Right: []int{2, 3}}
	for _, hop := range r.Upgrade.Hops {
		counts := map[checks.Status]int{}
		for _, p := range hopProblems(r, hop) {
			counts[p.Status]++
		}
		t.Add(hop.To, string(hop.Result), fmt.Sprint(counts[checks.Critical]), fmt.Sprint(counts[checks.Warning]))
	}
	return t
}

func hopProblems(r *report.Report, hop report.UpgradeHop) (problems []report.Problem) {
	for _, i := range hop.Problems {
		if i >= 0 && i < len(r.Problems) { // a saved report may have been edited
			problems = append(problems, r.Problems[i])
		}
	}
	return problems
}

// unchecked words the summary of an unknown result, which has the form "what: why".
func unchecked(summary string) string {
	what, why, ok := strings.Cut(summary, ": ")
	if !ok {
		return layout.Sentence(summary)
	}
	if where, ok := strings.CutPrefix(why, "not seen"); ok && (where == "" || strings.HasPrefix(where, " on ")) {
		return "ktriage could not check " + what + where + "."
	}
	return "ktriage could not check " + what + ". " + strings.Join(clauseSentences(part.Reason(why)), " ")
}

// listUnchecked turns three or more sentences with the same start into a list.
func listUnchecked(sentences []string) []string {
	list := []string{"ktriage could not check:"}
	for _, s := range sentences {
		what, ok := strings.CutPrefix(s, "ktriage could not check ")
		if !ok || len(sentences) < 3 {
			return sentences
		}
		list = append(list, "- "+what)
	}
	return list
}

// showUpgradeLimits lists what the verdict does not cover.
func showUpgradeLimits(s *layout.Screen, r *report.Report) {
	for _, lack := range r.Lacks() {
		var unknown []string
		for _, f := range lack.Findings {
			unknown = append(unknown, unchecked(f.Summary))
		}
		s.Gap()
		s.Row("Unknown", listUnchecked(unknown)...)
		part.Hint(s, "Try", lack.Remedy)
	}
	var skipped []string
	for _, input := range r.SkippedInput() {
		skipped = append(skipped, input.String())
	}
	for _, f := range r.Findings {
		if f.Status == checks.OutOfScope && !slices.Contains(skipped, f.Summary) {
			skipped = append(skipped, f.Summary)
		}
	}
	s.Gap()
	for i, clause := range skipped {
		skipped[i] = strings.Join(clauseSentences(clause), " ")
	}
	s.Row("Skipped", skipped...)
}
