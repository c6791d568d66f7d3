package cli

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/report/view/etcdview"
	"github.com/ktriage/ktriage/internal/run/query"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) etcdStatus() *cobra.Command {
	var f sourceFlags
	var out form
	var hash bool
	cmd := &cobra.Command{
		Use:   "status [FILE...]",
		Short: "Show each member's role, version, size, raft state and alarms",
		Long: `Query all members at once and show role, version, database size and use, quota,
raft term and index, lag behind the leader, revision, alarms and errors. The
headline also says if a member's disk or network is slow.

A ? marks a value that could not be read; the reason follows the table. n/a
means that this etcd version does not report it. Without an etcd client
certificate, the table is built from etcd's metrics, or from the API servers'.

--hash compares the members' data at one revision. Each member reads its whole
database, which takes seconds per GiB.

Exit codes: 0 all members responded, 2 critical (such as an alarm, a lost quorum
or inconsistent members), 3 a query failed, 64 usage error.`,
		Example: `  ktriage etcd status
  ktriage etcd status -o wide
  ktriage etcd status --hash --ssh
  ktriage etcd status --etcd-endpoints https://10.0.0.1:2379 \
    --etcd-cacert ca.crt --etcd-cert client.crt --etcd-key client.key
  ktriage etcd status --from incident.tar.gz
  ktriage etcd status -o json | jq -r '.members[] | [.name, .role] | @tsv'`,
		Args: fileArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := out.check(); err != nil {
				return err
			}
			var doc *etcdview.Status
			err := a.onEtcd(cmd, &f, func() (err error) {
				doc, err = query.EtcdStatus(cmd.Context(), a.Env, f.options(), hash)
				return err
			})
			if err != nil {
				return err
			}
			if err := out.draw(a, doc); err != nil {
				return err
			}
			switch {
			case doc.SplitBrain != "":
				return coded{usererr.Hint(fmt.Errorf("split brain: %s", doc.SplitBrain),
					"see ktriage explain etcd-split-brain"), ExitCritical}
			case doc.Status == checks.Critical:
				return exitCode(ExitCritical)
			case !doc.Whole(), doc.Status == checks.Unknown:
				if !doc.Answered() {
					return usererr.Hint(fmt.Errorf("no member of etcd answers"), "ktriage doctor checks what can be reached")
				}
				return exitCode(ExitUnknown)
			}
			return nil
		},
	}
	f.add(cmd.Flags(), true)
	f.addEtcdSSH(cmd.Flags())
	usualWindow(cmd.Flags(), &f, time.Second, "time between the two metric scrapes")
	out.add(cmd.Flags(), "text", "wide", "json", "yaml")
	cmd.Flags().BoolVar(&hash, "hash", false, "also compare the members' data hashes at one revision")
	cmd.Flags().BoolVar(&hash, "deep", false, "same as --hash")
	return cmd
}
