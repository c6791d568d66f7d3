package cli

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/config"
	"github.com/ktriage/ktriage/internal/config/ownrules"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) facts() *cobra.Command {
	var out form
	cmd := &cobra.Command{
		Use:         "facts [FACT]",
		Annotations: map[string]string{configured: "yes"},
		Short:       "List the data that your own rules can use",
		Long: `List the facts that ktriage collects, or the fields and types of one fact as CEL
rules in the configuration see them. A fact has one value per target: an etcd
member, an API server or the cluster.

The cluster is not contacted. ktriage permissions includes the RBAC permissions
that your rules need.`,
		Example: `  ktriage facts
  ktriage facts etcd.db
  ktriage facts -o json | jq -r '.[].id'`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := out.check(); err != nil {
				return err
			}
			docs := ownrules.Describe(ownrules.KnownFacts(), a.Config.Checks())
			switch {
			case len(args) > 1:
				return usererr.Usagef("facts takes the ID of one fact, got %d arguments", len(args))
			case len(args) == 0:
				return out.write(a, docs, func(bool) string { return ownrules.FactList(docs) })
			}
			i := slices.IndexFunc(docs, func(d ownrules.FactDoc) bool { return d.ID == args[0] })
			if i < 0 {
				var ids []string
				for _, d := range docs {
					ids = append(ids, d.ID)
				}
				hint := "ktriage facts lists them"
				if near := config.Nearest(args[0], ids); near != "" {
					hint = "did you mean " + near + "?"
				}
				return usererr.Hint(usererr.Usagef("there is no fact %q", args[0]), hint)
			}
			return out.write(a, docs[i], func(bool) string { return docs[i].Text() })
		},
	}
	out.add(cmd.Flags(), "text", "json", "yaml")
	return cmd
}
