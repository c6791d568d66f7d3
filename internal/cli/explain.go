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
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
)

// maxSuggestions is how many checks a hint names.
const maxSuggestions = 5

func (a *app) explain() *cobra.Command {
	return &cobra.Command{
		Use:         "explain CHECK|RECIPE|ALERT|TEXT",
		Annotations: map[string]string{configured: "yes"},
		Short:       "Explain a check, recipe, alert, metric or error message",
		Long: `Show a check's page: what to do, what it measures and why that matters.

The argument can also be a recipe, an alert of kubernetes-mixin or etcd's mixin,
a metric, an error message or any words. Unless one check clearly matches, the
closest ones are listed.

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
	screen := a.screen()
	all := slices.Concat(a.Config.Checks(), upgrade.Checks())
	if i := slices.IndexFunc(all, func(c *checks.Check) bool { return string(c.ID) == query }); i >= 0 {
		a.drawPage(screen, all[i], nil)
		return screen.Print(a.Stdout)
	}
	if _, ok := remediate.Find(edit.RecipeID(query)); ok {
		recipe, _, err := a.root("fix").Find([]string{"fix", query})
		if err == nil {
			fmt.Fprint(a.Stdout, a.help(recipe))
		}
		return err
	}
	alert, isAlert := lookup.FindAlert(query)
	answer, isMessage := logchecks.Explain(query)
	switch found := lookup.Search(a.Config.Checks(), query); {
	case isMessage && !isAlert && !lookup.IsSchedulingFailure(query) && len(strings.Fields(query)) > 2: // fewer are more likely search terms
		drawPage(screen, answer, "")
	case len(found) == 0 && isAlert:
		return usererr.Usagef("no check covers the alert %s: it is not about the control plane", alert.Name)
	case len(found) == 0:
		return usererr.Hint(usererr.Usagef("there is no check %q, and no page mentions it", query), a.closestChecks(query))
	case isAlert, len(found) == 1 && lookup.IsStrongMatch(found[0], query):
		a.drawPage(screen, found[0], found[1:])
	default:
		drawCandidates(screen, a.Name, query, lookup.Candidates(a.Config.Checks(), query))
	}
	return screen.Print(a.Stdout)
}

// closestChecks is the hint for a query without a match.
func (a *app) closestChecks(query string) string {
	candidates := lookup.Candidates(a.Config.Checks(), query)
	if len(candidates) == 0 {
		return a.Config.SuggestCheck(query)
	}
	hint := "these come closest:"
	for _, c := range candidates[:min(len(candidates), maxSuggestions)] {
		hint += "\n        ktriage explain " + string(c.ID)
	}
	return hint
}

func (a *app) drawPage(screen *layout.Screen, c *checks.Check, related []*checks.Check) {
	page := c.Page(a.Config.Tuning)
	if alerts := lookup.AlertsOf(c.ID); len(alerts) > 0 {
		page += "\n## Related alerts\n" + strings.Join(alerts, ", ") + "\n"
	}
	if len(related) > 0 {
		page += "\n## See also\n"
	}
	for _, r := range related {
		page += "- " + string(r.ID) + "\n"
	}
	drawPage(screen, page, "Checks that "+c.Title)
}
