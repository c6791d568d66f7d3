package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/maintain/remoteedit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) fixRestartComponent() *cobra.Command {
	var f editFlags
	cmd := &cobra.Command{
		Use:   string(edit.RestartComponent) + " NAME",
		Short: "Start or restart a component, the kubelet or the runtime",
		Long: `Restart a static pod of the control plane, the kubelet or the container runtime
of a kubeadm node, and verify that it works. A stopped service is started. Run
it as root on the node, or add --ssh to go through nodes one at a time.

It refuses a restart that would cost etcd its quorum, start etcd without its
data, or load a configuration file that is missing or cannot be parsed. It
changes no file, so there is nothing to undo.

` + editExitCodes,
		Example: `  ktriage fix restart kube-apiserver --ssh=cp-1,cp-2
  ktriage fix restart kubelet
  ktriage fix restart containerd --dry-run`,
		ValidArgs: []string{
			"kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd", "kubelet", "containerd", "crio",
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 || args[0] == "" {
				return usererr.Usagef("expected one name, such as %s", cmd.ValidArgs[0])
			}
			return a.editOnNodes(cmd, &f, &edit.File{Kind: edit.RestartComponent, Name: args[0]})
		},
	}
	f.addNodeEdit(cmd)
	return cmd
}

func (a *app) fixCredentials() *cobra.Command {
	var f editFlags
	var renew bool
	cmd := &cobra.Command{
		Use:   string(edit.Credentials) + " --" + string(edit.Renew),
		Short: "Renew kubeadm's certificates, and restart what reads them",
		Long: `Issue the certificates and kubeconfigs of a kubeadm control-plane node again,
with the subjects and names that they have, as kubeadm certs renew all does.
Then restart the components that do not reload them. The CAs and the kubelet's
own certificates stay as they are. The node must have the keys of its CAs.
` + fileEditHelp,
		Example: `  ktriage fix credentials --renew
  ktriage fix credentials --renew --ssh=cp-1,cp-2,cp-3`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return noArgs(cmd, args)
			}
			if !renew {
				return usererr.Hint(usererr.Usagef("expected --%s", edit.Renew), "see "+cmd.CommandPath()+" --help")
			}
			return a.editOnNodes(cmd, &f, &edit.File{Kind: edit.Credentials, Changes: []edit.Change{{Op: edit.Renew}}})
		},
	}
	cmd.Flags().BoolVar(&renew, string(edit.Renew), false, "renew the certificates, expired or not")
	_ = cmd.Flags().SetAnnotation(string(edit.Renew), notASetting, []string{"true"})
	f.addNodeEdit(cmd)
	return cmd
}

// editOnNodes makes an edit on this node, or on each host of --ssh.
func (a *app) editOnNodes(cmd *cobra.Command, f *editFlags, file *edit.File) error {
	remote := remoteedit.Command{Edit: file.Args()[2:]}
	return a.onNodes(cmd, f, remote, func(ctx context.Context) error { return a.editFile(ctx, f, file) })
}

// addNodeEdit adds the flags that every edit on a node has.
func (f *editFlags) addNodeEdit(cmd *cobra.Command) {
	f.addTransaction(cmd.Flags())
	f.addNodes(cmd.Flags())
	cmd.Flags().StringVar(&f.source.Kube.File, "kubeconfig", "", "the kubeconfig `file` of the cluster that the hosts of --ssh must belong to")
	cmd.Flags().StringVar(&f.source.Kube.Overrides.CurrentContext, "context", "", "the `name` of its context, if that is not the current one")
	cmd.Flags().StringVar(&f.source.HostRoot, "host-root", "",
		"`directory` where the node's root is mounted, if ktriage runs in a container")
}
