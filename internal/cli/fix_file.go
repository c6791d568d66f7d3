package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/maintain"
	"github.com/ktriage/ktriage/internal/maintain/fileedit"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

const fileEditHelp = `
Run it as root on the node, or add --ssh to edit nodes one at a time. The
previous content is restored if the instance does not become healthy, if
something that worked stops working, or on Ctrl-C.

The functions that the edit can break are tested before and after it, which
may create a temporary ConfigMap and Deployment. If one cannot be tested,
the edit is kept as "not verified", and --ssh asks before the next node.

` + editExitCodes

func (a *app) fixManifest() *cobra.Command {
	return a.fixFile(edit.Manifest, &cobra.Command{
		Use:   "manifest POD",
		Short: "Edit a static pod manifest, verify, and restore it on failure",
		Long: `Show the diff of a static pod manifest, ask, and replace the file. Flags, image,
limits and mounts are those of the component's own container. Copies that
define the same pod are moved out of the directory. Once all nodes have the
edit, kubeadm-config gets it too, so that kubeadm upgrade keeps it.
` + fileEditHelp,
		Example: `  ktriage fix manifest kube-apiserver --set-flag max-requests-inflight=800
  ktriage fix manifest kube-scheduler --remove-flag port --ssh=cp-1,cp-2
  ktriage fix manifest etcd --remove-limit memory --dry-run`,
		ValidArgs: []string{"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"},
	}, edit.SetFlag, edit.RemoveFlag, edit.RenameFlag, edit.SetGate, edit.RemoveGate, edit.SetImage, edit.SetLimit,
		edit.RemoveLimit, edit.Mount, edit.MountWritable, edit.PairVolumes, edit.JoinFlags, edit.Untab, edit.RemoveCopy,
		edit.DiscardRunning, edit.UseData)
}

func (a *app) fixKubeconfig() *cobra.Command {
	return a.fixFile(edit.Kubeconfig, &cobra.Command{
		Use:   "kubeconfig NAME",
		Short: "Edit a component's kubeconfig, verify, and restore it on failure",
		Long: `Show the diff of /etc/kubernetes/NAME.conf, ask, replace the file and restart
what reads it. The API server must then accept the kubeconfig.
` + fileEditHelp,
		Example:   `  ktriage fix kubeconfig kubelet --set-server https://10.0.0.10:6443`,
		ValidArgs: []string{"kubelet", "scheduler", "controller-manager", "admin"},
	}, edit.SetServer)
}

func (a *app) fixKubeletConfig() *cobra.Command {
	return a.fixFile(edit.KubeletConfig, &cobra.Command{
		Use:   "kubelet-config",
		Short: "Edit the kubelet's configuration, verify, and restore it on failure",
		Long: `Show the diff of the KubeletConfiguration, ask, replace the file and restart the
kubelet. Once all nodes have the edit, the ConfigMap kubelet-config gets it too,
so that kubeadm upgrade keeps it.
` + fileEditHelp,
		Example:           `  ktriage fix kubelet-config --set staticPodPath=/etc/kubernetes/manifests`,
		ValidArgsFunction: cobra.NoFileCompletions,
	}, edit.SetGate, edit.RemoveGate)
}

func (a *app) fixComponentConfig() *cobra.Command {
	return a.fixFile(edit.ComponentConfig, &cobra.Command{
		Use:   "component-config POD",
		Short: "Edit the scheduler's configuration or the audit policy",
		Long: `Show the diff of the file that kube-scheduler's --config or kube-apiserver's
--audit-policy-file names, ask, replace the file and restart the component.
` + fileEditHelp,
		Example:   `  ktriage fix component-config kube-apiserver --set apiVersion=audit.k8s.io/v1`,
		ValidArgs: []string{"kube-scheduler", "kube-apiserver"},
	})
}

func (a *app) fixService() *cobra.Command {
	var f editFlags
	cmd := &cobra.Command{
		Use:   string(edit.Service) + " NAME",
		Short: "Edit the kubelet's flags or the container runtime's configuration",
		Long: `Show the diff of the files that have the settings, ask, replace them and restart
the service. A flag can be in the unit, a drop-in or an environment file.
The key SystemdCgroup stands for that option of containerd's default runtime.
` + fileEditHelp,
		Example: `  ktriage fix service kubelet --remove-flag pod-infra-container-image
  ktriage fix service containerd --set-runtime-key disabled_plugins=
  ktriage fix service containerd --set-runtime-key SystemdCgroup=true`,
		ValidArgs: []string{"kubelet", "containerd", "crio"},
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case len(args) != 1 || !slices.Contains(cmd.ValidArgs, args[0]):
				return usererr.Usagef("expected kubelet, containerd or crio")
			case len(f.changes) == 0:
				return usererr.Hint(usererr.Usagef("expected a change, such as --%s", edit.RemoveFlag), "see "+cmd.CommandPath()+" --help")
			}
			return a.editOnNodes(cmd, &f, &edit.File{Kind: edit.Service, Name: args[0], Changes: f.changes})
		},
	}
	f.addChanges(cmd.Flags(), edit.RemoveFlag, edit.SetRuntimeKey)
	f.addNodeEdit(cmd)
	return cmd
}

func (a *app) fixFile(kind edit.Kind, cmd *cobra.Command, ops ...edit.Op) *cobra.Command {
	var f editFlags
	ops = append(ops, edit.Set, edit.Remove, edit.Append)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		file := &edit.File{Kind: kind, Changes: f.changes}
		switch {
		case kind == edit.KubeletConfig && len(args) > 0:
			return noArgs(cmd, args)
		case kind != edit.KubeletConfig && (len(args) != 1 || args[0] == ""):
			return usererr.Usagef("expected one name, such as %s", cmd.ValidArgs[0])
		case len(f.changes) == 0:
			return usererr.Hint(usererr.Usagef("expected a change, such as --%s", ops[0]), "see "+cmd.CommandPath()+" --help")
		case len(args) > 0:
			file.Name = args[0]
		}
		return a.editOnNodes(cmd, &f, file)
	}
	f.addChanges(cmd.Flags(), ops...)
	f.addNodeEdit(cmd)
	return cmd
}

func (a *app) editFile(ctx context.Context, f *editFlags, file *edit.File) error {
	node, r := a.editedNode(f), a.runner(f, maintain.FileJournal(f.source.HostRoot))
	// Before the plan, which finds nothing to change once a killed edit has written the file.
	if err := r.Admit(&journal.Entry{Target: node.Target(file)}); err != nil {
		return err
	}
	e, err := node.Plan(ctx, file)
	// Repeating a rollout that has stopped does not get it past this node.
	if errors.Is(err, txn.ErrNoChange) && f.nearEnd != nil && !r.IsUnverified(node.Target(file)) {
		f.nearEnd.Verified()
	}
	if err != nil {
		return err
	}
	if err := e.Run(ctx, r); err != nil || f.dryRun {
		return err
	}
	if reminder := e.Reminder(); reminder != "" {
		fmt.Fprintln(a.Stdout, reminder)
	}
	return nil
}

func (a *app) editedNode(f *editFlags) *fileedit.Node {
	n := fileedit.Inspect(f.source.HostRoot)
	n.AllowSmall, n.Skip, n.Note = f.opts.AllowSmall, f.skip, a.Note
	return n
}
