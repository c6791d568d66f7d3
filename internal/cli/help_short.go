package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// doctorSummary is what doctor -h prints. It fits a terminal of 24 rows, with the command and the next prompt.
const doctorSummary = `Diagnose the control plane: what is wrong, why, and what to do.

Usage:
  ktriage doctor               diagnose the current context
  ktriage doctor FILE...       diagnose logs, dumps or a capture
  ktriage doctor --from demo   try it without a cluster

Common flags:
      --context name      use this context of the kubeconfig
      --ssh[=hosts]       also check the nodes, with ssh and sudo
      --node              check only this node, without the Kubernetes API
      --probe             also test the cluster by creating temporary objects
      --wait duration     repeat until the problems are gone, to verify a fix
      --upgrade-to 1.35   report what blocks an upgrade to this version
      --full              show every problem with its evidence and steps
  -o, --output format     text, markdown, problems, json, html and others

Exit codes: 0 ok, 1 warning, 2 critical, 3 unknown, 64 usage error.
For every flag and more examples, run: ktriage doctor --help
`

// printHelp answers -h and --help, which cobra does not tell apart.
func (a *app) printHelp(cmd *cobra.Command, args []string) {
	wantsAll := slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "--help") })
	if cmd.Name() == "doctor" && cmd.Flags().Changed("help") && !wantsAll {
		fmt.Fprint(cmd.OutOrStdout(), a.Rename(doctorSummary))
		return
	}
	fmt.Fprint(cmd.OutOrStdout(), a.help(cmd, cmd.Flags().Args()))
}
