package cli

import (
	"fmt"
	"slices"
	"strings"

	logchecks "github.com/ktriage/ktriage/checks/logs"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/advise/upgrade"
	"github.com/ktriage/ktriage/internal/config/lookup"
	"github.com/ktriage/ktriage/internal/ui/term"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
)

// maxMatches is how many search results explain lists.
const maxMatches = 10

func (a *app) explain() *cobra.Command {
	return &cobra.Command{
		Use:         "explain CHECK|RECIPE|ALERT|TEXT",
		Annotations: map[string]string{configured: "yes"},
		Short:       "Explain a check, recipe, alert, metric or error message",
		Long: `Show a check's page: what to do, what it measures and why that matters.

The argument can also be a recipe, an alert of kubernetes-mixin or etcd's mixin,
a metric, an error message or any words. If several checks match, the best ones
are listed.

Exit codes: 0 found, 64 no match.`,
		Example: `  ktriage explain etcd-wal-fsync-slow
  ktriage explain etcd-defrag
  ktriage explain KubeAPIErrorBudgetBurn
  ktriage explain etcd_server_has_leader
  ktriage explain 'etcdserver: mvcc: database space exceeded'`,
		RunE: func(_ *cobra.Command, args []string) error {
			query := strings.TrimSpace(strings.Join(args, " "))
			if query == "" {
				return usererr.Hint(usererr.Usagef("explain needs a check ID or a search term"),
					"ktriage checks lists all checks")
			}
			return a.explainQuery(query)
		},
	}
}

func (a *app) explainQuery(query string) error {
	all := slices.Concat(a.Config.Checks(), upgrade.Checks())
	if i := slices.IndexFunc(all, func(c *checks.Check) bool { return string(c.ID) == query }); i >= 0 {
		a.writePage(all[i], nil)
		return nil
	}
	if r, ok := remediate.Find(query); ok {
		fix, _, err := a.root("fix").Find([]string{"fix"})
		if err == nil {
			fmt.Fprint(a.Stdout, a.recipeHelp(fix, r))
		}
		return err
	}
	alert, isAlert := lookup.FindAlert(query)
	answer, isMessage := logchecks.Explain(query)
	switch found := lookup.Search(a.Config.Checks(), query); {
	case isMessage && !isAlert && !lookup.IsSchedulingFailure(query) && len(strings.Fields(query)) > 2: // fewer are more likely search terms
		a.write(answer)
	case len(found) == 0 && isAlert:
		return usererr.Usagef("no check covers the alert %s: it is not about the control plane", alert.Name)
	case len(found) == 0:
		return usererr.Hint(usererr.Usagef("there is no check %q, and no page mentions it", query), a.Config.SuggestCheck(query))
	case len(found) == 1 || isAlert:
		a.writePage(found[0], found[1:])
	default:
		fmt.Fprintf(a.Stdout, "%d checks match. Read one with: %s explain CHECK\n\n", len(found), a.Name)
		for _, c := range found[:min(len(found), maxMatches)] {
			fmt.Fprintln(a.Stdout, term.Hang(fmt.Sprintf("%-30s  ", c.ID), c.Title, helpWidth))
		}
		if len(found) > maxMatches {
			fmt.Fprintf(a.Stdout, "\nFor all matches, pass the same words to: %s checks\n", a.Name)
		}
	}
	return nil
}

func (a *app) writePage(c *checks.Check, related []*checks.Check) {
	page := actionFirst(c.Page(a.Config.Tuning))
	if alerts := lookup.AlertsOf(c.ID); len(alerts) > 0 {
		page += "\n## Related alerts\n" + strings.Join(alerts, ", ") + "\n"
	}
	if len(related) > 0 {
		page += "\n## See also\n"
	}
	for _, r := range related {
		page += "- " + string(r.ID) + "\n"
	}
	a.write(page)
}

// actionFirst moves a page's section on what to do before the others.
func actionFirst(page string) string {
	const heading = "\n## "
	sections := strings.Split(page, heading)
	if i := slices.IndexFunc(sections, func(s string) bool { return strings.HasPrefix(s, "What to do\n") }); i > 0 {
		action := sections[i]
		sections = slices.Insert(slices.Delete(sections, i, i+1), 1, action)
	}
	return strings.Join(sections, heading)
}

func (a *app) write(page string) {
	bold := (&outputFlags{color: "auto"}).options(a).Color
	fmt.Fprint(a.Stdout, term.Page(page, helpWidth, bold))
}
