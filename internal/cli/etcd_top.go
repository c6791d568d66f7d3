package cli

import (
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/report/view/etcdview"
	"github.com/ktriage/ktriage/internal/run/query"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) etcdTop() *cobra.Command {
	var f sourceFlags
	var out form
	var opts query.TopOptions
	var limit int
	var order string
	cmd := &cobra.Command{
		Use:   "top [FILE...]",
		Short: "Show etcd's size and write rate by resource",
		Long: `Show keys, bytes, revisions per key and write rate by resource, then the most
written and the largest keys.

Keys are read in pages from one follower, at most 16 MiB/s, with pauses as long
as the reads. The scan stops if etcd slows down. Beyond --sample keys, a
resource's size is estimated and marked with ~. Only the length of each value is
kept. Write rates come from etcd's revision history.

Without access to etcd, or with --from-metrics, it shows the API servers' object
counts, growth and writes, and from Kubernetes 1.34 their size estimates.

--from also reads a snapshot or the data directory of a stopped member.

Exit codes: 0, 2 a damaged database file, 3 incomplete data, 64 usage error.`,
		Example: `  ktriage etcd top
  ktriage etcd top --ssh --depth 2 --limit 50
  ktriage etcd top --prefix /registry/events/ --sample 0
  ktriage etcd top --sort writes --window 30s
  ktriage etcd top -o json | jq '.groups[] | [.resource, .keys, .bytes]'`,
		Args: fileArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case out.check() != nil:
				return out.check()
			case opts.Depth < 1 || opts.Depth > 2:
				return usererr.Usagef("--depth %d: want 1, by resource, or 2, by namespace too", opts.Depth)
			case opts.Sample < 0:
				return usererr.Usagef("--sample %d: want the number of keys to sample per resource, or 0 for all", opts.Sample)
			case limit < 0:
				return usererr.Usagef("--limit %d: want the number of rows to show, or 0 for all", limit)
			case !slices.Contains(etcdview.Orders, order):
				return usererr.Usagef("--sort %q: want one of %s", order, strings.Join(etcdview.Orders, ", "))
			}
			var doc *etcdview.Top
			err := a.onEtcd(cmd, &f, func() (err error) {
				doc, err = query.EtcdTop(cmd.Context(), a.Env, f.options(), opts)
				return err
			})
			if err != nil {
				return err
			}
			doc.Sort(order, limit)
			etcdview.ConnectGaps(a.Connection, doc.Gaps)
			if err := out.draw(a, doc); err != nil {
				return err
			}
			if doc.File != nil && doc.File.Damage != "" {
				return exitCode(ExitCritical)
			}
			if doc.Stopped != "" || len(doc.Gaps) > 0 && (!opts.FromMetrics || len(doc.Groups) == 0) {
				return exitCode(ExitUnknown)
			}
			return nil
		},
	}
	f.add(cmd.Flags(), true)
	f.addEtcdSSH(cmd.Flags())
	usualWindow(cmd.Flags(), &f, 10*time.Second, "minimum sampling window for write rates")
	t := cmd.Flags().Lookup("timeout")
	f.Timeout, t.DefValue, t.Usage = 5*time.Minute, "5m0s", "time limit for the scan; partial results are shown"
	out.add(cmd.Flags(), "text", "wide", "json", "yaml")
	cmd.Flags().StringVar(&opts.Prefix, "prefix", "", "scan only keys with this `prefix`, such as /registry/ or a custom --etcd-prefix")
	cmd.Flags().IntVar(&opts.Depth, "depth", 1, "group by resource (1), or by resource and namespace (2)")
	cmd.Flags().Int64Var(&opts.Sample, "sample", 5000, "keys to measure per row before estimating; 0 measures all")
	cmd.Flags().IntVar(&limit, "limit", 20, "how many rows to show; 0 shows all")
	cmd.Flags().StringVar(&order, "sort", "bytes", "sort by: "+strings.Join(etcdview.Orders, ", "))
	cmd.Flags().StringVar(&opts.Record, "record", "", "also save a capture to `FILE`.tar.gz; it holds key names but no values")
	cmd.Flags().BoolVar(&opts.FromMetrics, "from-metrics", false, "use the API servers' metrics instead of scanning etcd")
	return cmd
}
