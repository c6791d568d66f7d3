package cli

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/run/delivery"
)

func addDirFlags(fs *pflag.FlagSet, f *delivery.Options) {
	fs.StringVar(&f.Dir, "dir", "", "store each run's JSON, HTML and metrics, and a history page, in this `directory`")
	fs.IntVar(&f.Keep, "keep", 100, "with --dir: how many runs to keep")
}

func addDeliveryFlags(fs *pflag.FlagSet, f *delivery.Options) {
	addDirFlags(fs, f)
	fs.StringVar(&f.ConfigMap, "to-configmap", "", "write the report to this ConfigMap, as `NAMESPACE/NAME`")
	fs.BoolVar(&f.Events, "events", false, "create an Event in kube-system when a problem starts, gets worse or ends")
	fs.StringVar(&f.Webhook, "webhook", "", "POST changes to this `URL`; prefer KTRIAGE_WEBHOOK_URL, since command lines are visible to other users")
	fs.BoolVar(&f.Always, "webhook-always", false, "call the webhook even if nothing changed")
	fs.BoolVar(&f.OpenReports, "openreports", false, "write a ClusterReport of openreports.io, or a ClusterPolicyReport of wgpolicyk8s.io, whichever is installed")
	fs.StringVar(&f.Baseline, "baseline", "", "JSON report `FILE` to compare with if no previous report is stored")
}

func (a *app) report() *cobra.Command {
	var f sourceFlags
	var to delivery.Options
	var sel selectFlags
	var many fleetFlags
	var nf nodeFlags
	var failOn string
	var deep bool
	cmd := &cobra.Command{
		Use:   "report [FILE...]",
		Short: "Diagnose, then store or send the report (for scheduled runs)",
		Long: `Run ktriage doctor and deliver the report to the destinations that the flags
name: a directory, a ConfigMap, Events in kube-system, a custom resource or a
webhook. ktriage permissions takes the same flags and prints the RBAC rules.

Changes are computed against the last report of the same cluster in --dir or the
ConfigMap, else against --baseline. An older run ends no problem. Each run
continues from the newest usable state in them, so a fault that came and went
between two runs is reported, once.
A problem is announced when it starts, if it gets worse, and when it ends. What
could not be delivered is sent by the next run.

With --contexts, each context gets its own directory below --dir.

Exit codes: 0 checked and delivered, 2 a problem is critical, 3 the cluster
could not be checked, 5 a delivery failed, 64 usage error. 5 takes precedence.
With --fail-on never, a problem does not change the exit code.`,
		Example: `  ktriage report --dir /var/lib/ktriage --keep 200
  ktriage report --to-configmap ktriage/report --events
  KTRIAGE_WEBHOOK_URL=https://… ktriage report --dir /var/lib/ktriage`,
		Args: fileArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			bar, err := parseFailOn(failOn)
			if err != nil {
				return err
			}
			if err := to.Complete(a.Env); err != nil {
				return err
			}
			if many.asked() {
				return a.reportEach(cmd, &many, to.Dir)
			}
			chosen, err := a.Config.Named(sel.only)
			if err != nil {
				return err
			}
			d, err := delivery.Open(cmd.Context(), a.Env, &f.Kube, &to)
			if err != nil {
				return err
			}
			defer d.Close()
			nf.SSH.Deep, nf.SSH.Revisit = deep, d.Viewpoints()
			open := func() (*run.Origin, error) { return a.OpenWithSSH(cmd.Context(), f.options(), nf.SSH) }
			o, err := open()
			if err != nil {
				if len(f.From) == 0 {
					d.DeliverFailure(cmd.Context(), err)
				}
				return err
			}
			defer o.Close()
			if !f.Kube.Rereadable() {
				open = nil
			}
			job := run.Job{Checks: run.AtDepth(chosen, deep || o.Deep, sel.only...), Partial: len(sel.only) > 0}
			rep := d.DiagnoseSettled(cmd.Context(), o, job, open)
			sent := d.Deliver(cmd.Context(), rep)
			fmt.Fprintf(a.Stdout, "%s: %s, %d new%s%s\n", rep.Status, checks.Count(len(rep.Problems), "problem"), sent.New, sent.Episodes, sent.Places)
			a.WarnOfAccess(rep)
			if !sent.Delivered {
				return exitCode(ExitNotDelivered)
			}
			return exitAfterRun(rep.Status, bar, rep.IsBlind())
		},
	}
	f.add(cmd.Flags(), true)
	f.addPrometheus(cmd.Flags())
	f.addProbe(cmd.Flags())
	f.addLogs(cmd.Flags(), false)
	addDeliveryFlags(cmd.Flags(), &to)
	sel.add(cmd.Flags())
	many.addSelection(cmd.Flags())
	nf.addSSH(cmd.Flags())
	cmd.Flags().StringVar(&failOn, "fail-on", "critical", "lowest `status` that gives a non-zero exit code: warning, unknown, critical or never")
	cmd.Flags().StringVar(&to.Record, "record", "", "also save a capture of this run to `FILE`.tar.gz")
	cmd.Flags().BoolVar(&deep, "deep", false, deepUsage)
	return cmd
}
