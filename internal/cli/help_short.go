package cli

import (
	"fmt"

	"github.com/spf13/cobra"
)

// doctorSummary is what doctor --help prints. It fits a terminal of 24 rows, with the command and the next prompt.
const doctorSummary = `Diagnose the control plane: what is wrong, why, and what to do.
Usage:
  ktriage doctor [FILE...]     diagnose the cluster, or logs and dumps
  ktriage doctor deploy/cart   answer for a workload, node, svc or pvc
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

// fixSummary is what fix --help prints. It fits two screens of 24 rows, and names every command and recipe.
const fixSummary = `Repair a problem, and test whether the work that had stopped goes on.
Usage:
  ktriage fix                show the first problem and its plan, ask, repair
  ktriage fix --problem ID   do that for one problem of a report
  ktriage fix undo           take an edit or a plan back

      --dry-run           show what would be done, and do nothing
      --yes               apply the named plan or recipe without a question
      --resume ID         continue an interrupted plan
      --ssh[=hosts]       also check and repair the nodes, with ssh and sudo
      --context name      use this context of the kubeconfig
  -f, --from file         preview on a capture file, such as demo-full-etcd
  -v, --verbose           show each step's manual command and safety checks

etcd maintenance, as ktriage fix RECIPE:
  etcd-defrag             defragment one member at a time
  etcd-snapshot           save a snapshot, and verify it
  etcd-compact            drop the history that is older than --keep
  etcd-nospace            recover from a NOSPACE alarm
  etcd-disarm             disarm that alarm once there is room again
  etcd-move-leader        transfer leadership without an election

A report names one of these commands when it is the repair:
  etcd members   etcd-member-replace, etcd-member-remove, etcd-restore
  etcd space     events-prune, prune, helm-history
  any change     revert
  API objects    object, nodes, rbac-defaults, finalizers, throttle
  pods           evict, restart-workload, retry-workloads
  webhooks       webhook-open, ca-bundle, apiservice-remove
  certificates   credentials, admin-certificate, kubelet-certificate
  node files     manifest, kubeconfig, kubelet-config, component-config,
                 service, cni
  processes      restart, restart-leader, unit
Each has its own help, such as: ktriage fix manifest --help

Exit codes: 0 fixed, done or nothing to do, 2 a critical problem is left,
3 cannot tell, 4 refused with nothing changed, 5 not fixed, only improved or
stopped partway, 64 usage error.
For every flag, and what each command does, run: ktriage help fix
`

var summaries = map[string]string{"doctor": doctorSummary, "fix": fixSummary}

// printHelp answers -h and --help.
func (a *app) printHelp(cmd *cobra.Command, _ []string) {
	if summary, isShort := summaries[cmd.Name()]; isShort && cmd.Flags().Changed("help") {
		fmt.Fprint(cmd.OutOrStdout(), a.Rename(summary))
		return
	}
	fmt.Fprint(cmd.OutOrStdout(), a.help(cmd))
}
