package cli

import (
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/run/query"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) load() *cobra.Command {
	var f sourceFlags
	var out form
	var opts query.LoadOptions
	cmd := &cobra.Command{
		Use:   "load [FILE...]",
		Short: "Show the clients and objects behind API server and etcd load",
		Long: `Show the top writers and readers by resource, client and object, project etcd's
database size, and report hot objects, reconcile loops, relist storms, watch
leaks and object leaks. A kubeconfig is enough.

It measures request rates for one --window. For a second one it watches the
metadata of the most written resources and samples API Priority and Fairness.
Secret data is never fetched. Rates are estimates. Given an audit log, it
shows the busiest minute of each heavy client. Given the log of etcd or the API
server, it sums the slow, large lists by resource.

Exit codes: 0, 2 a critical finding, 3 incomplete data, 64 usage error. To fail
on a warning, use ktriage doctor.`,
		Example: `  ktriage load
  ktriage load --window 15s --resource jobs.batch
  ktriage load -o json | jq '.writers[0]'
  ktriage load incident.tar.gz
  ktriage load audit.log --since 1h`,
		Args: fileArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			invalid := slices.IndexFunc(opts.Resources, func(r string) bool { return !load.ValidResource(r) })
			switch {
			case out.check() != nil:
				return out.check()
			case len(f.From) == 0 && (f.Last > 0 || !f.Since.IsZero()):
				return usererr.Usagef("--since applies to audit logs; live, load samples the next --window")
			case f.ValidatePeriod(a.Now()) != nil:
				return f.ValidatePeriod(a.Now())
			case opts.Limit < 0:
				return usererr.Usagef("--limit %d: want the number of rows to show, or 0 for all", opts.Limit)
			case f.Window < time.Second || f.Window > time.Minute:
				return usererr.Usagef("--window %s: want 1s to 1m", f.Window)
			case f.Timeout <= 2*f.Window:
				return usererr.Usagef("--timeout %s: want more than twice --window", f.Timeout)
			case invalid >= 0:
				return usererr.Usagef("--resource %q: want a plural name with its group, such as pods or jobs.batch",
					opts.Resources[invalid])
			case len(opts.Resources) > load.MaxWatches:
				return usererr.Usagef("--resource: want at most %d", load.MaxWatches)
			}
			doc, err := query.Load(cmd.Context(), a.Env, f.options(), opts)
			if err != nil {
				return err
			}
			// Redaction comes first, because wrapping can separate a secret from its name.
			if err := out.write(a, doc, func(bool) string { return redact.Output(doc).Text(a.screen()) }); err != nil {
				return err
			}
			for _, f := range doc.Findings {
				if err := exitIfCritical(f.Status); err != nil {
					return err
				}
			}
			if !doc.Complete() {
				return exitCode(ExitUnknown)
			}
			return nil
		},
	}
	f.add(cmd.Flags(), true)
	f.addPeriod(cmd.Flags(), "read audit logs from this time on; 1h means their last hour")
	usualWindow(cmd.Flags(), &f, 5*time.Second, "time to measure rates, and then to sample")
	f.Timeout, cmd.Flags().Lookup("timeout").DefValue = 6*time.Minute, "6m0s"
	out.add(cmd.Flags(), "text", "json", "yaml")
	cmd.Flags().StringSliceVar(&opts.Resources, "resource", nil, "also watch these `resources` and count their objects by owner")
	cmd.Flags().IntVar(&opts.Limit, "limit", 10, "how many rows to show per table; 0 shows all")
	cmd.Flags().StringVar(&opts.Record, "record", "", "also save a capture to `FILE`.tar.gz")
	return cmd
}
