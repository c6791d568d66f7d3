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

// seriesTime is the end of the name of a snapshot in a directory. Such names sort by time.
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

// addToSeries checks the snapshot that a plan has saved in a directory, and then applies --retain.
func (s *Session) addToSeries(ctx context.Context, p *remediate.Plan) error {
	file := p.Options.File
	if p.Recipe != edit.SaveSnapshot || !isInSeries(filepath.Base(file), p.State) {
		return nil
	}
	if err := checkRestorable(context.WithoutCancel(ctx), file); err != nil {
		err = fmt.Errorf("the snapshot is kept as %s, and no older one was deleted: %w", file+damagedSuffix, err)
		return txn.Failed(errors.Join(err, os.Rename(file, file+damagedSuffix)))
	}
	if p.Options.Retain == 0 {
		return nil
	}
	return s.deleteOldSnapshots(p)
}

func isInSeries(name string, cluster remediate.State) bool {
	at, isOfCluster := strings.CutPrefix(name, seriesPrefix(cluster))
	_, err := time.Parse(seriesTime, at)
	return isOfCluster && err == nil
}

// deleteOldSnapshots keeps the plan's own snapshot, and the newest others of its series.
func (s *Session) deleteOldSnapshots(p *remediate.Plan) error {
	dir, own := filepath.Split(p.Options.File)
	entries, err := os.ReadDir(dir) // sorted by name
	others := slices.DeleteFunc(entries, func(e os.DirEntry) bool {
		return !isInSeries(e.Name(), p.State) || !e.Type().IsRegular() || e.Name() == own
	})
	for _, old := range others[:max(0, len(others)-(p.Options.Retain-1))] {
		if failure := os.Remove(filepath.Join(dir, old.Name())); failure != nil {
			err = errors.Join(err, failure)
			continue
		}
		s.Changed = append(s.Changed, "deleted the older snapshot "+old.Name())
	}
	if err != nil {
		return txn.Failed(fmt.Errorf("%s is saved, but older snapshots are left: %w", p.Options.File, err))
	}
	return nil
}

// checkRestorable reads all pages of a snapshot. Its hash shows only that it is a true copy of the member's database.
func checkRestorable(ctx context.Context, path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	content, _, err := boltfile.Read(ctx, file, keyspace.Options{Depth: 1})
	switch {
	case err != nil:
		return err
	case content.Damage != "":
		return errors.New("its database is damaged: " + content.Damage)
	case slices.ContainsFunc(content.Alarms, func(a etcdfile.Alarm) bool { return a.Type == etcdfile.Corrupt }):
		return errors.New("it holds the alarm CORRUPT")
	}
	return nil
}
