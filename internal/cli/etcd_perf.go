package cli

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/fix"
	"github.com/ktriage/ktriage/internal/report/view/etcdview"
	"github.com/ktriage/ktriage/internal/run/query"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate"
	writer "github.com/ktriage/ktriage/remediate/live"
)

func (a *app) etcdPerf() *cobra.Command {
	var f sourceFlags
	var out form
	var reads int
	var load, record, state string
	var loadFor time.Duration
	cmd := &cobra.Command{
		Use:   "perf [FILE...]",
		Short: "Measure etcd latency; writes only with --load",
		Long: `Time serializable and linearizable reads on every member, and report WAL fsync,
backend commit, apply and peer RTT latency over the window, against the
thresholds of ktriage doctor.

--load also writes, like etcdctl check perf and with its pass criteria: 150 (s),
1000 (m), 8000 (l) or 15000 (xl) writes of 1 KiB per second. The load
  - is refused unless all members are healthy, all etcd checks pass (those of
    pod flags may be unknown), and every database would stay below 60% of quota;
  - rewrites at most 1000 keys under its own prefix and deletes them afterwards,
    also on Ctrl-C; if ktriage is killed, they expire with their lease;
  - takes the same locks as ktriage apply, and is recorded in a journal;
  - stops if a write takes over 5s, 10 writes fail, or the leader changes;
  - does not compact: its revisions stay until the next compaction, and the
    database file may stay larger.
Never run l or xl on a production cluster.

Exit codes: 0 ok, 1 warning or failed load, 2 critical, 3 unknown or load
refused, 64 usage error.`,
		Example: `  ktriage etcd perf
  ktriage etcd perf --reads 100 --window 30s
  ktriage etcd perf --load s
  ktriage etcd perf --load m --load-for 60s -o json`,
		Args: fileArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.Etcd.ViaExec {
				return usererr.Hint(usererr.Usagef("latency cannot be measured through --etcd-via exec"), "--ssh measures it on a control-plane node")
			}
			if err := out.check(); err != nil {
				return err
			}
			if reads < 1 || reads > 500 {
				return usererr.Usagef("--reads %d: want 1 to 500 of each kind from each member", reads)
			}
			series := etcd.ReadSeries(reads)
			if load != "" {
				l, err := remediate.NewWriteLoad(load, loadFor, writer.NewPrefix())
				switch {
				case err != nil:
					return usererr.Usage(err)
				case len(f.From) > 0:
					return usererr.Usagef("--load needs a live cluster, not a capture")
				case f.etcdSSH.On:
					return usererr.Hint(usererr.Usagef("--load would measure the ssh connection"), "run it as root on a control-plane node")
				case record != "":
					return usererr.Usagef("--load cannot be recorded")
				}
				result, err := fix.LoadTest(cmd.Context(), a.Env, f.options(), state, l, series)
				return a.finishLoadTest(cmd.Context(), &out, result, err)
			}
			if cmd.Flags().Changed("load-for") {
				return usererr.Usagef("--load-for requires --load")
			}
			var doc *etcdview.Perf
			err := a.onEtcd(cmd, &f, func() (err error) {
				doc, err = query.EtcdPerf(cmd.Context(), a.Env, f.options(), series, record)
				return err
			})
			if err != nil {
				return err
			}
			if err := out.draw(a, doc); err != nil {
				return err
			}
			return exitFor(doc.Status, checks.Warning.Severity())
		},
	}
	f.add(cmd.Flags(), true)
	f.addEtcdSSH(cmd.Flags())
	usualWindow(cmd.Flags(), &f, 10*time.Second, "sampling window for WAL fsync, backend commit and peer RTT")
	qps := cmd.Flags().Lookup("max-qps")
	f.QPS, qps.DefValue = 50, "50"
	out.add(cmd.Flags(), "text", "json", "yaml")
	cmd.Flags().IntVar(&reads, "reads", 30, "how many reads of each kind to time on each member")
	cmd.Flags().StringVar(&load, "load", "", "WRITE to etcd: run a load of `size` s, m, l or xl")
	cmd.Flags().DurationVar(&loadFor, "load-for", 20*time.Second, "how long the load lasts, 5s to 1m")
	cmd.Flags().StringVar(&state, "state-dir", "", "`directory` for the load's journal and lock (default /var/lib/ktriage for root, else $XDG_STATE_HOME/ktriage or ~/.local/state/ktriage)")
	cmd.Flags().StringVar(&record, "record", "", "also save a capture of this run to `FILE`.tar.gz")
	return cmd
}

// finishLoadTest prints what a load measured, even if it failed, and picks the exit code.
func (a *app) finishLoadTest(ctx context.Context, out *form, result *fix.LoadResult, err error) error {
	if result == nil {
		return err
	}
	if err := out.draw(a, result.Perf); err != nil {
		return err
	}
	switch {
	case err != nil && result.KeysLeft:
		return err
	case err != nil && errors.Is(ctx.Err(), context.Canceled):
		a.complain(err)
		return exitCode(ExitUnknown)
	case err != nil:
		a.warn(err)
	}
	return exitFor(result.Status, checks.Warning.Severity())
}
