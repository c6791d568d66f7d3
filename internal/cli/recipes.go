package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
)

// recipeExamples has some flags for the example in each recipe's help.
var recipeExamples = map[edit.RecipeID]string{
	edit.Defragment:       "--rule 'fragmentation > 0.3' --max-stall 10s",
	edit.Compact:          "--keep 30m",
	edit.EndNoSpace:       "--file /backup/before.db",
	edit.Disarm:           "--ssh",
	edit.SaveSnapshot:     "--file /backup/etcd.db",
	edit.MoveLeader:       "--to cp-2",
	edit.ReplaceMember:    "--ssh=cp-2 --file /backup/before.db",
	edit.RemoveMember:     "--members cp-3 --etcd-via exec",
	edit.OpenWebhook:      "--objects validatingwebhookconfiguration/policy",
	edit.RemoveAPIService: "--objects apiservice/v1beta1.metrics.k8s.io",
	edit.PruneEvents:      "--older-than 10m --reasons BackOff",
	edit.RestartLeader:    "--objects lease/kube-scheduler",
}

// recipeGroup is the cobra group of the subcommands of fix and plan that are recipes.
const recipeGroup = "recipes"

func isRecipe(cmd *cobra.Command) bool { return cmd.GroupID == recipeGroup }

// addRecipes gives fix or plan a subcommand for each recipe. complete adds the flags and the work of that parent.
func addRecipes(parent *cobra.Command, complete func(*cobra.Command, *editFlags) *cobra.Command) {
	parent.AddGroup(&cobra.Group{ID: recipeGroup})
	for _, r := range remediate.Recipes {
		name := string(r.ID)
		call := name
		if r == &remediate.MemberRemove {
			call += " --members cp-3" // required
		}
		cmd := &cobra.Command{
			Use:     name,
			GroupID: recipeGroup,
			Short:   r.Title,
			Long:    name + ": " + r.Title + ".\n\n" + r.Doc,
			Example: "  ktriage fix " + call + " --dry-run\n" +
				"  ktriage fix " + name + " " + recipeExamples[r.ID] + "\n" +
				"  ktriage plan " + call + " -o plan.json\n" +
				"  ktriage apply plan.json",
		}
		parent.AddCommand(complete(cmd, recipeFlags(cmd)))
	}
}

// recipeFlags adds the flags that every command of a recipe has.
func recipeFlags(cmd *cobra.Command) *editFlags {
	f := new(editFlags)
	f.addReach(cmd.Flags())
	f.addVerbose(cmd.Flags())
	f.addPreview(cmd.Flags())
	if r, _ := remediate.Find(edit.RecipeID(actionOf(cmd))); !r.Kube && r != &remediate.MemberReplace { // that one runs on the node
		f.source.addEtcdSSH(cmd.Flags())
	}
	return f
}

// addRecipeOptions adds the flags of all recipes to fix or plan, so that they may precede the recipe's name. Only those that are named are shown.
func addRecipeOptions(fs *pflag.FlagSet, options *edit.RecipeOptions, shown ...string) {
	own := pflag.NewFlagSet("", pflag.ContinueOnError)
	options.AddFlags(own)
	own.VisitAll(func(flag *pflag.Flag) {
		flag.Hidden = !slices.Contains(shown, flag.Name)
		flag.Annotations = map[string][]string{notASetting: {"true"}, ofRecipe: {"true"}}
	})
	fs.AddFlagSet(own)
}

// ofRecipe marks the flags of [addRecipeOptions].
const ofRecipe = "ktriage.dev/of-recipe"

// noSuchRecipe is the error for the arguments of fix or plan that name no subcommand.
func noSuchRecipe(args []string) error {
	var ids []string
	for _, r := range remediate.Recipes {
		ids = append(ids, string(r.ID))
	}
	err := usererr.Usagef("expected one recipe, got %d arguments", len(args))
	if len(args) == 1 {
		err = usererr.Usagef("there is no recipe %q", args[0])
	}
	return usererr.Hint(err, "the recipes are "+strings.Join(ids, ", "))
}

// fixRecipe completes the subcommand of fix for a recipe.
func (a *app) fixRecipe(cmd *cobra.Command, f *editFlags) *cobra.Command {
	f.addConsent(cmd.Flags())
	if edit.RecipeID(cmd.Name()) == edit.ReplaceMember {
		cmd.Flags().StringSliceVar(&f.hosts, "ssh", nil, "run on this `host`, the member's node, with ssh and sudo -n")
		f.addPeer(cmd.Flags())
	}
	return a.withRun(cmd, f, func(action edit.Action) error {
		if len(f.hosts) > 0 {
			if name := changedFlag(cmd, staysHere); name != "" {
				return usererr.Usagef("--%s cannot be used with --ssh, because the node's own files select the cluster", name)
			}
			if cmd.Flags().Changed("etcd-endpoints") {
				action.(*edit.Recipe).Access.Endpoints = f.source.Etcd.Endpoints
			}
		}
		return a.onEtcd(cmd, &f.source, func() error { return a.fixer(cmd, f).Apply(cmd.Context(), action, f.hosts) })
	})
}

// staysHere reports whether a flag of a recipe would mean nothing on the host of --ssh.
func staysHere(flag *pflag.Flag) bool {
	isOfAction := flag.Annotations[notASetting] != nil
	others := []string{"ssh", "kubeconfig", "context", command.ClusterIDFlag, "yes", "dry-run", "verbose", "etcd-endpoints"}
	return !isOfAction && !slices.Contains(others, flag.Name)
}

// suggestingChecks returns a row for each check that has the recipe as a remedy.
func suggestingChecks(id edit.RecipeID) (rows []string) {
	for _, c := range suite.All() {
		if slices.ContainsFunc(c.Remedies, func(r checks.Remedy) bool { return advice.RecipeOf(r) == id }) {
			rows = append(rows, "  "+string(c.ID))
		}
	}
	return rows
}
