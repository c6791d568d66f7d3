package cli

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/run/top"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) top() *cobra.Command {
	var f sourceFlags
	var sel selectFlags
	var every time.Duration
	var once bool
	var color string
	cmd := &cobra.Command{
		Use:   "top [FILE...]",
		Short: "Watch the control plane's metrics and problems live",
		Long: `Show request rates, latencies, etcd disk performance, queues, lease holders and
current problems. Select a problem to see its next steps.

Metrics refresh every --interval and checks run about every 15s. Both back off
when the cluster responds slowly; the display shows the age of the data.

With --once, or without a terminal, it prints one frame and exits. With
TERM=dumb it prints one frame after another.

Exit codes: 0, or 3 without a kubeconfig or a valid login. With --once or
without a terminal, also 2 if the status is critical, and 3 if no metric could be
read.`,
		Example: `  ktriage top
  ktriage top --context prod --interval 10s
  ktriage top --once
  ktriage top --from monday.tar.gz --from tuesday.tar.gz`,
		Args: fileArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			look := outputFlags{format: "text", color: color}
			if err := look.check(); err != nil {
				return err
			}
			switch {
			case every < time.Second || every > 10*time.Minute:
				return usererr.Usagef("--interval %s: want between 1s and 10m", every)
			case f.Budget != live.Budget{}:
				return usererr.Usagef("--budget does not apply to top; use --interval to limit requests")
			}
			chosen, err := a.Config.Enabled(sel.only)
			if err != nil {
				return err
			}
			return quietIfShown(top.Run(cmd.Context(), a.Env, top.Options{
				Source: f.options(), Checks: run.AtDepth(chosen, false, sel.only...),
				Interval: every, Once: once, Color: look.options(a).Color,
			}))
		},
	}
	f.add(cmd.Flags(), true)
	sel.add(cmd.Flags())
	cmd.Flags().DurationVar(&every, "interval", 5*time.Second, "refresh interval; backs off while responses are slow")
	cmd.Flags().BoolVar(&once, "once", false, "print one frame and exit")
	cmd.Flags().StringVar(&color, "color", "auto", "auto, always or never; honors NO_COLOR")
	return cmd
}
