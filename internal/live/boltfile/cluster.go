package boltfile

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	bolt "go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

// ClusterVersion returns the version that a stopped member's database records for its cluster, such as "3.5.0". It may be
// empty. Source: go.etcd.io/etcd/server/v3/storage/schema.
func ClusterVersion(path string) (version string, err error) {
	err = viewBucket(path, "cluster", func(b *bolt.Bucket) { version = string(b.Get([]byte("clusterVersion"))) })
	return version, err
}

// CountMembers returns how many members a stopped member's database lists. It returns [ErrLocked] while etcd runs.
func CountMembers(path string) (count int, err error) {
	err = viewBucket(path, "members", func(b *bolt.Bucket) { count = b.Stats().KeyN })
	return count, err
}

// MemberIDs returns the hexadecimal IDs of the members that a snapshot lists.
func MemberIDs(path string) (ids []string, err error) {
	err = viewBucket(path, "members", func(b *bolt.Bucket) {
		c := b.Cursor()
		for id, _ := c.First(); id != nil; id, _ = c.Next() {
			ids = append(ids, string(id))
		}
	})
	return ids, err
}

// Members returns those that a database lists. It reads a copy if etcd runs; see [IdentifyCopy].
func Members(ctx context.Context, path string) ([]etcdfile.Member, error) {
	db, err := Identify(ctx, path)
	if errors.Is(err, ErrLocked) {
		db, err = IdentifyCopy(ctx, path)
	}
	return db.Members, err
}

// viewBucket reads one bucket, if the database has it.
func viewBucket(path, name string, read func(*bolt.Bucket)) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("bbolt cannot read %s: %v", path, r)
		}
	}()
	db, err := bolt.Open(path, 0, &bolt.Options{ReadOnly: true, Timeout: 200 * time.Millisecond})
	if errors.Is(err, bolterrors.ErrTimeout) {
		return ErrLocked
	}
	if err != nil {
		return err
	}
	defer db.Close()
	return db.View(func(tx *bolt.Tx) error {
		if b := tx.Bucket([]byte(name)); b != nil {
			read(b)
		}
		return nil
	})
}
