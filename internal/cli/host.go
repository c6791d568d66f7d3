package cli

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/fix"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) host() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "host",
		Short: "Benchmark this machine",
		Long: `Benchmark the machine that ktriage runs on. For read-only host checks, use
ktriage doctor --node.`,
		Example: `  ktriage host fsync-test`,
		Args:    cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				return stranger(cmd, args[0])
			}
			return cmd.Help()
		},
	}
	cmd.AddCommand(a.fsyncTest())
	return cmd
}

func (a *app) fsyncTest() *cobra.Command {
	var out form
	var lasts time.Duration
	cmd := &cobra.Command{
		Use:   "fsync-test [DIR]",
		Short: "Test whether a disk is fast enough for etcd (writes to it)",
		Long: `Measure fdatasync latency as etcd's hardware guide describes: 22 MiB in writes
of 2300 bytes. The p99 should be under 10ms. DIR defaults to this node's etcd
data directory.

The test loads the disk, which can slow etcd further. It
  - writes at most 22 MiB, sequentially, for at most --for;
  - is refused if less than 256 MB would stay free;
  - stops if one sync takes over 5s;
  - uses a unique file and removes it, also on Ctrl-C.
Under CPU contention the result includes scheduling delay, as it does for etcd.

Exit codes: 0 fast enough, 1 too slow, 3 refused or too few samples, 64 usage
error.`,
		Example: `  ktriage host fsync-test
  ktriage host fsync-test /mnt/new-disk
  ktriage host fsync-test /var/lib/etcd --for 10s -o json`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 1 {
				return usererr.Usagef("%s takes one directory, got %d", cmd.CommandPath(), len(args))
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := out.check(); err != nil {
				return err
			}
			doc, err := fix.FsyncTest(cmd.Context(), a.Env, args, lasts)
			if doc == nil {
				return err
			}
			if err != nil {
				a.warn(err)
			}
			if err := out.draw(a, doc); err != nil {
				return err
			}
			return exitFor(doc.Status, checks.Warning.Severity())
		},
	}
	out.add(cmd.Flags(), "text", "json", "yaml")
	cmd.Flags().DurationVar(&lasts, "for", 30*time.Second, "maximum duration, 1s to 2m; the result covers the writes made by then")
	return cmd
}
