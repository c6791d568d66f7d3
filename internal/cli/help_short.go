package cli

import (
	"fmt"

	"github.com/spf13/cobra"
)

// doctorSummary is what doctor --help prints. It fits a terminal of 24 rows, with the command and the next prompt.
const doctorSummary = `Diagnose the control plane: what is wrong, why, and what to do.
Usage:
  ktriage doctor [FILE...]     diagnose the cluster, or logs and dumps
  ktriage doctor deploy/cart   answer for one workload
  ktriage doctor --from demo   try it without a cluster

      --context name      use this context of the kubeconfig
      --contexts names    diagnose several contexts; * is a wildcard
  -n, --namespace name    put this namespace's problems first
      --ssh[=hosts]       also check the nodes, with ssh and sudo
      --node              check only this node, without the Kubernetes API
      --probe             also test the cluster by creating temporary objects
      --wait duration     repeat until the problems are gone, to verify a fix
      --baseline file     fail only on what is new since a saved report
      --record file       also save a capture, to share or diagnose later
      --upgrade-to 1.35   report what blocks an upgrade to this version
      --full              show every problem with its evidence and steps
  -o, --output format     text, markdown, problems, json, html and others

Exit codes: 0 ok, 1 warning, 2 critical, 3 unknown, 64 usage error.
For every flag and more examples, run: ktriage help doctor
`

// printHelp answers -h and --help.
func (a *app) printHelp(cmd *cobra.Command, _ []string) {
	if cmd.Name() == "doctor" && cmd.Flags().Changed("help") {
		fmt.Fprint(cmd.OutOrStdout(), a.Rename(doctorSummary))
		return
	}
	fmt.Fprint(cmd.OutOrStdout(), a.help(cmd))
}
