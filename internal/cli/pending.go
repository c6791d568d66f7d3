package cli

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/model/workload"
	"github.com/ktriage/ktriage/internal/run/query"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) pending() *cobra.Command {
	var f sourceFlags
	f.OnlyAPI = true
	var out form
	var selector string
	var pods []string
	var short, allNamespaces bool
	cmd := &cobra.Command{
		Use:   "pending [POD | KIND/NAME] [FILE...]",
		Short: "Explain why pods are Pending, and suggest the smallest fix",
		Long: `Group Pending pods, and pods that could not be created, by cause. For one POD
(NAME or NAMESPACE/NAME), show every reason that each node rejects it, and the
smallest changes that would schedule it. Each change is tested on a model of the
scheduler and comes with its command. A workload such as deploy/cart selects its
pods. A file such as pods.json or ./dump, or "-" for standard input, is read in
place of a cluster, as with --from.

Data that could not be read is listed, and nothing is concluded from it.

Exit codes: 0, 3 if pods could not be listed, or 64 if the namespace or the
workload does not exist.`,
		Example: `  ktriage pending
  ktriage pending --short
  ktriage pending deploy/cart -n shop
  ktriage pending -n shop -l app=web
  ktriage pending shop/web-5d4f8b6c9-x7k2p
  ktriage pending --from incident.tar.gz -o json`,
		Args: func(cmd *cobra.Command, args []string) error {
			var files []string
			if pods, files = podsAndFiles(args); len(pods) > 1 {
				return usererr.Hint(usererr.Usagef("%s takes one pod, got %d", cmd.CommandPath(), len(pods)),
					"see "+cmd.CommandPath()+" --help")
			}
			return fileArgs(cmd, files)
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := out.check(); err != nil {
				return err
			}
			want := query.PendingOptions{Namespace: f.Kube.Overrides.Context.Namespace, Short: short}
			if allNamespaces {
				want.Namespace = ""
			}
			var err error
			if want.Selector, err = labels.Parse(selector); err != nil {
				return usererr.Usagef("-l %q is not a selector: %v", selector, err)
			}
			if len(pods) == 1 {
				if len(f.From) == 0 && isInput(pods[0]) {
					a.Note("%s is taken for a pod's name; to read it as input, use --from %[1]s", command.Quote(pods[0]))
				}
				if err := want.SetName(pods[0]); err != nil {
					return err
				}
			}
			defer a.noteUnreadInput(cmd, f.From)
			doc, err := query.Pending(cmd.Context(), a.Env, f.options(), want)
			if err != nil {
				return err
			}
			if err := out.write(a, doc, func(bool) string { return doc.Text(a.screen()) }); err != nil {
				return err
			}
			if doc.Gap != nil {
				return usererr.Hint(fmt.Errorf("could not list pending pods"), "see the list for the reasons")
			}
			return nil
		},
	}
	f.add(cmd.Flags(), true)
	cmd.Flags().StringVarP(&selector, "selector", "l", "", "only pods that match this label `selector`")
	cmd.Flags().BoolVar(&short, "short", false, "print one line per cause")
	cmd.Flags().BoolVarP(&allNamespaces, "all-namespaces", "A", false, "all namespaces, which is the default; overrides -n")
	out.add(cmd.Flags(), "text", "json", "yaml")
	return cmd
}

// podsAndFiles sorts the arguments. A name without a dot stays a pod's even if a file has it, as a chart's directory may.
func podsAndFiles(args []string) (pods, files []string) {
	for _, arg := range args {
		_, isWorkload := workload.Parse(arg)
		if _, err := os.Stat(arg); arg == "-" || err == nil && (isWorkload || strings.Contains(arg, ".") || arg[0] == '/' || strings.HasSuffix(arg, "/")) {
			files = append(files, arg)
		} else {
			pods = append(pods, arg)
		}
	}
	return pods, files
}
