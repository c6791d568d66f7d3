package cli

import (
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// serve runs again and again, and shows what came of it.
func (a *app) serve() *cobra.Command {
	var f sourceFlags
	var sel selectFlags
	var opts serveOptions
	cmd := &cobra.Command{
		Use:   "serve [FILE...]",
		Short: "Diagnose periodically and serve the latest report over HTTP",
		Long: `Run ktriage doctor every --interval and serve the latest report:

  /             the HTML report, with its age
  /report.json  the JSON report
  /metrics      Prometheus metrics
  /readyz       200 if there is a current report, whatever its status
  /healthz      200 unless the process is stuck

If the last run failed or the report is stale, the status is unknown and all
paths except /metrics and /healthz return 503. HTTP requests never reach the
cluster. There is no authentication or TLS.

Each run continues from the one before. A restart leaves no gap either if reports
are stored: in --dir, or in the ConfigMap that KTRIAGE_STATE_CONFIGMAP names, as
for ktriage doctor.`,
		Example: `  ktriage serve --from demo
  ktriage serve --listen :9890 --interval 5m`,
		Args: fileArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if opts.Interval <= f.Window {
				return usererr.Usagef("--interval %s must be longer than --window %s", opts.Interval, f.Window)
			}
			if slices.Contains(f.From, "-") {
				return usererr.Usagef("--from -: standard input can be read once, and serve reads again and again; name a file")
			}
			if err := opts.Storage.CheckStorage(); err != nil {
				return err
			}
			if err := opts.Storage.UseState(a.Env, len(f.From) == 0); err != nil {
				return err
			}
			chosen, err := a.Config.Named(sel.only)
			if err != nil {
				return err
			}
			opts.Source, opts.Kube, opts.Checks, opts.Named = f.options(), &f.Kube, chosen, sel.only
			return serve(cmd.Context(), a.Env, opts)
		},
	}
	f.add(cmd.Flags(), true)
	f.addLogs(cmd.Flags(), false)
	addDirFlags(cmd.Flags(), &opts.Storage)
	sel.add(cmd.Flags())
	cmd.Flags().StringVar(&opts.Listen, "listen", "127.0.0.1:9890", "listen `address`; :9890 listens on all interfaces")
	cmd.Flags().DurationVar(&opts.Interval, "interval", 5*time.Minute, "time between runs; runs never overlap")
	return cmd
}
