package session

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/live/boltfile"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
	"github.com/ktriage/ktriage/remediate"
	"github.com/ktriage/ktriage/remediate/txn"
)

// seriesTime is the end of the name that ktriage gives a snapshot. Such names sort by time.
const seriesTime = "20060102T150405Z.db"

// seriesPrefix begins the names of one cluster's snapshots. etcd's cluster ID is not enough: clusters that were built alike
// share it, and so does an etcd that has started empty, whose snapshots must not replace the real ones.
func seriesPrefix(cluster remediate.State) string {
	return fmt.Sprintf("etcd-%.4x-", sha256.Sum256([]byte(cluster.ClusterID+"/"+cluster.UID)))
}

func seriesName(cluster remediate.State, at time.Time) string {
	return seriesPrefix(cluster) + at.UTC().Format(seriesTime)
}

// damagedSuffix takes a snapshot out of its series, so that it never counts as one of the newest.
const damagedSuffix = ".damaged"

// addToSeries checks the snapshot that a plan has saved in a directory. If the plan has finished, it then applies --retain.
func (s *Session) addToSeries(ctx context.Context, p *remediate.Plan, hasFinished bool) error {
	file := p.Options.File
	if _, err := os.Lstat(file); p.Recipe != edit.SaveSnapshot || !isInSeries(filepath.Base(file), p.State) || (err != nil && !hasFinished) {
		return nil
	}
	ctx = context.WithoutCancel(ctx)
	content, err := readSnapshot(ctx, file)
	switch damage := snapshotDamage(content); {
	case err != nil:
		return txn.Failed(fmt.Errorf("the snapshot could not be checked, so no older one was deleted: %w", err))
	case damage != "":
		err = fmt.Errorf("the snapshot is kept as %s, and no older one was deleted: %s", file+damagedSuffix, damage)
		return txn.Failed(errors.Join(err, os.Rename(file, file+damagedSuffix)))
	case !hasFinished || p.Options.Retain == 0:
		return nil
	}
	return s.deleteOldSnapshots(ctx, p, content.Revision)
}

func isInSeries(name string, cluster remediate.State) bool {
	at, isOfCluster := strings.CutPrefix(name, seriesPrefix(cluster))
	_, err := time.Parse(seriesTime, at)
	return isOfCluster && err == nil
}

// deleteOldSnapshots keeps the plan's own snapshot, which has a revision, and the newest of those before it in its series.
// It also keeps any with a later revision, since etcd may have started empty.
func (s *Session) deleteOldSnapshots(ctx context.Context, p *remediate.Plan, revision int64) error {
	dir, own := filepath.Split(p.Options.File)
	entries, err := os.ReadDir(dir) // sorted by name
	older := slices.DeleteFunc(entries, func(e os.DirEntry) bool {
		return !isInSeries(e.Name(), p.State) || !e.Type().IsRegular() || e.Name() >= own
	})
	for _, old := range older[:max(0, len(older)-(p.Options.Retain-1))] {
		file := filepath.Join(dir, old.Name())
		content, failure := readSnapshot(ctx, file)
		if failure == nil && content.Revision > revision {
			s.Changed = append(s.Changed, fmt.Sprintf("kept %s, because its revision %d is later than etcd's", old.Name(), content.Revision))
			continue
		}
		if failure == nil {
			failure = os.Remove(file)
		}
		if err = errors.Join(err, failure); failure == nil {
			s.Changed = append(s.Changed, "deleted the older snapshot "+old.Name())
		}
	}
	if err != nil {
		return txn.Failed(fmt.Errorf("%s is saved, but older snapshots are left: %w", p.Options.File, err))
	}
	return nil
}

// readSnapshot reads all pages of a snapshot. Its hash shows only that it is a true copy of the member's database.
func readSnapshot(ctx context.Context, path string) (etcdfile.Summary, error) {
	file, err := os.Open(path)
	if err != nil {
		return etcdfile.Summary{}, err
	}
	content, _, err := boltfile.Read(ctx, file, keyspace.Options{Depth: 1})
	return content, err
}

// snapshotDamage says why a snapshot should not be restored, or returns "".
func snapshotDamage(content etcdfile.Summary) string {
	switch {
	case content.Damage != "":
		return "its database is damaged: " + content.Damage
	case slices.ContainsFunc(content.Alarms, func(a etcdfile.Alarm) bool { return a.Type == etcdfile.Corrupt }):
		return "it holds the alarm CORRUPT"
	}
	return ""
}
