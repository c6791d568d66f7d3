package cli

import (
	"context"
	"errors"
	"net/netip"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/maintain"
	"github.com/ktriage/ktriage/internal/maintain/ipam"
	"github.com/ktriage/ktriage/internal/maintain/nodeunit"
	"github.com/ktriage/ktriage/internal/maintain/remoteedit"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) fixCNI() *cobra.Command {
	var f editFlags
	cmd := &cobra.Command{
		Use:   string(edit.CNI),
		Short: "Move out a leftover CNI configuration, or free leaked pod addresses",
		Long: `The container runtime loads only the first file of its CNI directory.
--remove-leftover moves that file into the journal if it cannot work and the
next one can. If Cilium has renamed the next one, it is brought back.

--release-leaked deletes the reservations of the host-local IPAM plugin that
belong to no sandbox and to no network namespace. Neither restarts anything.

Run it as root on the node, or add --ssh to go through nodes one at a time.

` + editExitCodes,
		Example: `  ktriage fix cni --remove-leftover /etc/cni/net.d/05-cilium.conflist --ssh=cp-1
  ktriage fix cni --release-leaked /var/lib/cni/networks/cbr0`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 || len(f.changes) != 1 {
				return usererr.Usagef("expected either --%s FILE or --%s DIRECTORY", edit.RemoveLeftover, edit.ReleaseLeaked)
			}
			request := &edit.File{Kind: edit.CNI, Changes: f.changes}
			if f.changes[0].Op == edit.RemoveLeftover {
				return a.editOnNodes(cmd, &f, request)
			}
			sandboxes := func(ctx context.Context) ([]string, error) { return a.editedNode(&f).SandboxIDs(ctx) }
			inUse := func() ([]netip.Addr, error) { return ipam.AddressesInUse(a.editedNode(&f).RuntimeSocket()) }
			return a.performOnNodes(cmd, &f, request, &ipam.Release{Dir: f.changes[0].Name, Sandboxes: sandboxes, InUse: inUse})
		},
	}
	f.addChanges(cmd.Flags(), edit.RemoveLeftover, edit.ReleaseLeaked)
	f.addNodeEdit(cmd)
	return cmd
}

func (a *app) fixUnit() *cobra.Command {
	var f editFlags
	cmd := &cobra.Command{
		Use:   string(edit.Unit) + " SERVICE",
		Short: "Hold back a systemd service that slows the control plane",
		Long: `Hold back a service until the next boot at most. Run it as root on the node, or
add --ssh to go through nodes one at a time. It prints the command that takes
the change back.

Other processes may wait for a daemon, such as an on-access scanner, so a daemon
only gets --lower-cpu-weight. --limit-cpu and --pause need a job, which a timer
or systemd-run has started. --stop needs a timer.

It refuses the services of Kubernetes, and the databases, storage servers, network
services and package managers that it knows by name. It stops no service that a
running unit requires. A timer that starts the service more than once an hour
is stopped too.

Exit codes: 0 done, 4 refused with nothing changed, 5 failed, 64 usage error.`,
		Example: `  ktriage fix unit backup.service --stop --ssh=cp-1
  ktriage fix unit fapolicyd.service --lower-cpu-weight
  ktriage fix unit virus-scan.service --limit-cpu 20%`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 {
				return usererr.Usagef("expected one SERVICE, such as backup.service")
			}
			request := &edit.File{Kind: edit.Unit, Name: args[0], Changes: f.changes}
			action, err := nodeunit.Plan(nodeunit.RunSystemctl, request)
			if err != nil {
				return err
			}
			return a.performOnNodes(cmd, &f, request, action)
		},
	}
	f.addChanges(cmd.Flags(), edit.LowerCPUWeight, edit.LimitCPU, edit.Pause, edit.Stop)
	cmd.Flag(string(edit.LowerCPUWeight)).Usage = "give the service a tenth of the default CPU weight"
	cmd.Flag(string(edit.Pause)).Usage = "pause the service's processes"
	f.addNodeEdit(cmd)
	return cmd
}

// performOnNodes performs an action on this machine, or has each host of --ssh carry out the request for it.
func (a *app) performOnNodes(cmd *cobra.Command, f *editFlags, request *edit.File, action txn.Action) error {
	if f.source.HostRoot != "" {
		return usererr.Usagef("--%s does not work under --host-root", request.Changes[0].Op)
	}
	return a.onNodes(cmd, f, remoteedit.Command{Edit: request.Args()[2:]}, func(ctx context.Context) error {
		err := a.runner(f, maintain.FileJournal("")).Perform(ctx, action)
		if errors.Is(err, txn.ErrNoChange) && f.nearEnd != nil {
			f.nearEnd.Verified()
		}
		return err
	})
}
