package fix

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/ktriage/ktriage/internal/advise/restore"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/unfinished"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/session"
	"github.com/ktriage/ktriage/remediate/txn"
)

// Runbook verifies a snapshot, and returns the steps that restore it.
func (x *Fixer) Runbook(ctx context.Context, snapshot string, o restore.Options) (*restore.Runbook, error) {
	s, err := x.openSession(ctx)
	if err != nil {
		return nil, err
	}
	defer s.Close()
	runbook, err := s.Runbook(ctx, snapshot, o)
	return runbook, WithHint(err)
}

func (x *Fixer) restoreSnapshot(ctx context.Context, r *edit.SnapshotRestore) error {
	if x.Source.HostRoot != "" {
		return usererr.Usagef("a restore does not work under --host-root")
	}
	x.Wanted = x.Wanted.WithoutUID() // the present database may have lost it
	if err := x.selectNode(ctx, false); err != nil {
		return err
	}
	options := restore.Options{SkipIdentity: r.SkipsIdentity}
	runbook, err := x.Runbook(ctx, r.Snapshot, options)
	if err != nil {
		return err
	}
	blocks, err := runbook.LocalBlocks()
	if err != nil {
		return usererr.Hint(err, "print the commands for each node: ktriage etcd restore-runbook "+command.Quote(runbook.Path))
	}
	if runbook.IsComplete() {
		if !x.DryRun {
			if err := session.RunRestore(ctx, blocks[len(blocks)-1:], false, x.Stdout); err != nil {
				err := fmt.Errorf("this snapshot is restored, but the API server is not ready: %v", err)
				return txn.Failed(usererr.Hint(err, "ktriage doctor shows why"))
			}
		}
		err := errors.New("this snapshot has already been restored here, so nothing was changed")
		return usererr.Hint(err, "to restore it once more, first run: rm "+unfinished.RecordFile)
	}
	discardsAnyWrites := r.DiscardsWrites || x.Getenv(restore.DiscardVariable) == "yes"
	discardsWrites := discardsAnyWrites || r.DiscardsDamaged && runbook.HasOnlyDamagedData()
	fmt.Fprint(x.Stdout, restorePreview(runbook, discardsWrites))
	switch {
	case x.DryRun:
		return nil
	case os.Geteuid() != 0:
		return errors.New("the restore needs root")
	case !x.Yes && !x.Confirm(ctx):
		return txn.ErrNotConfirmed
	}
	admit := admission{Fixer: x}
	if err := admit.CheckHalt(ctx); err != nil {
		return err
	}
	if err := admit.Lock(ctx); err != nil {
		return err
	}
	if discardsWrites && !discardsAnyWrites && !x.Yes { // someone may have repaired the database while the question was open
		if runbook, err = x.Runbook(ctx, r.Snapshot, options); err != nil {
			return err
		}
		discardsWrites = runbook.HasOnlyDamagedData()
	}
	if err := session.RunRestore(ctx, blocks, discardsWrites, x.Stdout); err != nil {
		return txn.Failed(err)
	}
	fmt.Fprintln(x.Stdout, "restored, and the API server is ready; run "+x.Name+" doctor, and then save a new snapshot")
	return nil
}

func restorePreview(runbook *restore.Runbook, discardsWrites bool) string {
	lines := append(runbook.Summary(),
		"WARNING: The restore discards every write made after the snapshot. The Kubernetes API is down until it ends, and workloads keep running.")
	if discardsWrites {
		lines = append(lines, "WARNING: The steps will not stop for newer data, because you have accepted its loss.")
	}
	return strings.Join(lines, "\n") + "\n"
}
