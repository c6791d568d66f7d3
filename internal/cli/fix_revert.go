package cli

import "github.com/spf13/cobra"

func (a *app) fixRevert() *cobra.Command {
	f := new(editFlags)
	cmd := &cobra.Command{
		Use:   "revert [ID]",
		Short: "Take back a change to a setting, a file or an API object",
		Long: `Find the change that a report names, show the diff back to the known good state,
ask, apply it and verify. Without an ID, list the changes that can be taken back.

The good state comes from the last healthy run, a healthy replica, a backup on
the node, a previous revision or kubeadm. Run the command where the report was
made. For a file, be root on its node or add --ssh; the API server may be down.

It refuses if the setting has changed again, or if data or credentials may
depend on the change by now. ktriage fix undo takes a revert back.

With --yes, it takes back only a change that evidence ties to a problem, such as
an error that names it. Any other may be deliberate, and needs --allow-unproven.

` + editExitCodes,
		Example: `  ktriage fix revert
  ktriage fix revert 4f2a9c
  ktriage fix revert 4f2a9c --ssh=cp-1,cp-2`,
		ValidArgsFunction: cobra.NoFileCompletions,
	}
	fs := cmd.Flags()
	f.addReach(fs)
	f.addTransaction(fs)
	f.addNodes(fs)
	f.addRevertConsent(fs)
	fs.StringArrayVarP(&f.source.From, "from", "f", nil, "list the changes in this capture `file`; nothing is applied")
	fs.StringVar(&f.Baseline, "baseline", "", "take the good state of files from this report or capture `FILE`, in place of the last healthy run")
	return a.withAction(cmd, f)
}
