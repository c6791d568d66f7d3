package cli

import (
	"context"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/live/sshnode"
	"github.com/ktriage/ktriage/internal/maintain/remoteedit"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
)

// replaceMemberOverSSH has the host of --ssh plan and apply etcd-member-replace. The journal stays on that node.
func (a *app) replaceMemberOverSSH(cmd *cobra.Command, f *fixFlags) error {
	hosts := f.node.SSH.Hosts
	if len(hosts) != 1 || !sshnode.Valid(hosts[0]) {
		return usererr.Usagef("--ssh must name exactly one host, that of the member, as in --ssh=cp-2")
	}
	isForwarded := func(flag *pflag.Flag) bool {
		return isRecipeOption(flag) || slices.Contains([]string{"yes", "dry-run", "verbose", "etcd-endpoints"}, flag.Name)
	}
	isLocal := func(flag *pflag.Flag) bool {
		return !slices.Contains([]string{"ssh", "kubeconfig", "context", command.ClusterIDFlag}, flag.Name) && !isForwarded(flag)
	}
	if name := changedFlag(cmd, isLocal); name != "" && !a.isStep() {
		return usererr.Usagef("--%s cannot be used with --ssh, because the node's own files select the cluster", name)
	}
	remote := remoteedit.Command{
		Name: "fix " + remediate.MemberReplace.ID,
		Args: a.selectHosts(cmd.Context(), &f.source.Kube, hosts),
		Hint: "ktriage doctor --ssh=" + hosts[0] + " shows whether the replacement is unfinished, and how to continue it",
	}
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		if isForwarded(flag) {
			remote.Args = append(remote.Args, asArgument(flag))
		}
	})
	remote.Admit = a.api.CheckHalt
	isEmpty := false
	remote.OnSteps = func(count int) {
		isEmpty = count == 0
		if a.step.OnRecipeSteps != nil {
			a.step.OnRecipeSteps(count)
		}
	}
	err := remoteedit.Run(cmd.Context(), a.Console, hosts, remote, f.dryRun, remoteedit.Stop)
	if err == nil && isEmpty && a.isStep() {
		return txn.ErrNoChange
	}
	return edited(err)
}

// serveRecipe is the far end of replaceMemberOverSSH. If the connection ends, the recipe stops as it does after Ctrl-C.
func (a *app) serveRecipe(cmd *cobra.Command, f *fixFlags, args []string) error {
	ctx, nearEnd := remoteedit.Serve(cmd.Context(), &a.Console)
	cmd.SetContext(ctx)
	a.Proxy = remoteOperator{nearEnd}
	a.step.OnRecipeSteps = nearEnd.Steps
	err := a.runRecipe(cmd, &f.recipeFlags, args)
	if err == nil {
		nearEnd.Verified()
	}
	return err
}

// A remoteOperator confirms a plan through SSH, and declines any other question.
type remoteOperator struct{ *remoteedit.NearEnd }

func (remoteOperator) Decide(context.Context, string) bool { return false }
