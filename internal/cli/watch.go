package cli

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/run/watch"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) watch() *cobra.Command {
	var f sourceFlags
	var nf nodeFlags
	var sel selectFlags
	var opts watch.Options
	var format string
	cmd := &cobra.Command{
		Use:   "watch",
		Short: "Wait for the next problem, and save a capture of it",
		Long: `Sample the control plane every --interval and diagnose it when something
changes. Print a line when a problem starts, and one when it has been over for a
minute. Each episode is saved as a capture, which ktriage doctor --from replays.
On a control-plane node, also name the processes that used the disk and CPU.
With -o json, each line is one object.

Exit codes after --for, SIGINT or SIGTERM: 2 if a critical problem is still open,
3 if the cluster cannot be checked, and otherwise 0. An open episode is saved
first. A usage error is 64.`,
		Example: `  ktriage watch
  ktriage watch --dir /var/tmp/ktriage --keep 50
  ktriage watch --for 12h -o json > episodes.jsonl`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case format != "text" && format != "json":
				return usererr.Usagef("--output %q: want text or json", format)
			case opts.Interval < time.Second || opts.Interval > time.Minute:
				return usererr.Usagef("--interval %s: want between 1s and 1m", opts.Interval)
			case opts.For != 0 && opts.For <= f.Window:
				return usererr.Usagef("--for %s must be longer than --window %s", opts.For, f.Window)
			case opts.Keep < 1:
				return usererr.Usagef("--keep must be at least 1, got %d", opts.Keep)
			case opts.Dir == "":
				return usererr.Usagef("--dir is empty; name a directory")
			case f.Budget != live.Budget{}:
				return usererr.Usagef("--budget does not apply to watch; use --interval to limit requests")
			}
			chosen, err := a.Config.Enabled(sel.only)
			if err != nil {
				return err
			}
			opts.Source, opts.Node, opts.JSON = f.options(), nf.options(), format == "json"
			opts.Checks = run.AtDepth(chosen, false, sel.only...)
			opts.Partial = len(sel.only) > 0
			return quietIfShown(watch.Run(cmd.Context(), a.Env, opts))
		},
	}
	fs := cmd.Flags()
	f.add(fs, false)
	nf.add(fs)
	sel.add(fs)
	fs.StringVarP(&format, "output", "o", "text", "output `format`: text, json")
	fs.StringVar(&opts.Dir, "dir", "ktriage-watch", "`directory` for the captures; created if missing")
	fs.IntVar(&opts.Keep, "keep", 20, "number of captures to keep; the oldest are deleted")
	fs.DurationVar(&opts.Interval, "interval", 5*time.Second, "time between samples; backs off while responses are slow")
	fs.DurationVar(&opts.For, "for", 0, "stop after this long (default: run until interrupted)")
	return cmd
}
