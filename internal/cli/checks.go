package cli

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/config/lookup"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// A listedCheck is an element of checks -o json.
type listedCheck struct {
	ID        checks.ID            `json:"id"`
	Component collectors.Component `json:"component"`
	Title     string               `json:"title"`
	Deep      bool                 `json:"deep,omitempty"`
	Facts     []string             `json:"facts"`
	Alerts    []string             `json:"alerts,omitempty"`
}

func (a *app) checks() *cobra.Command {
	var selected selectFlags
	var out form
	cmd := &cobra.Command{
		Use:         "checks [WORD...]",
		Annotations: map[string]string{configured: "yes"},
		Short:       "List or search the checks",
		Long: `List each check with the healthy state that it verifies. With words, list only
the checks that match all of them, the best match first.`,
		Example: `  ktriage checks certificate
  ktriage checks --only etcd,'webhook-*'
  ktriage checks -o json | jq -r '.[].id'`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := out.check(); err != nil {
				return err
			}
			found, err := a.Config.Named(selected.only)
			if err != nil {
				return err
			}
			query := strings.Join(args, " ")
			if query != "" {
				if found = lookup.Search(found, query); len(found) == 0 {
					return usererr.Hint(usererr.Usagef("no check matches %q", query), a.closestChecks(query))
				}
			}
			return a.writeChecks(&out, query, found)
		},
	}
	selected.add(cmd.Flags())
	out.add(cmd.Flags(), "text", "json", "yaml")
	return cmd
}

func (a *app) writeChecks(out *form, query string, found []*checks.Check) error {
	var doc []listedCheck
	for _, c := range found {
		l := listedCheck{ID: c.ID, Component: c.Component, Title: c.Title, Deep: c.Deep, Alerts: lookup.AlertsOf(c.ID)}
		for _, f := range c.Needs {
			l.Facts = append(l.Facts, f.Name())
		}
		doc = append(doc, l)
	}
	return out.write(a, doc, func(bool) string {
		screen := a.screen()
		drawChecks(screen, a.Name, query, found)
		return screen.String()
	})
}

// selectFlags say which checks a command is about.
type selectFlags struct{ only []string }

func (f *selectFlags) add(fs *pflag.FlagSet) {
	fs.StringSliceVar(&f.only, "only", nil, "only these `checks`: IDs, patterns with *, or components such as etcd")
}
