package boltfile

import (
	"bytes"
	"context"
	"errors"
	"os"

	"github.com/ktriage/ktriage/collectors/keyspace"
)

// Newest returns the value that was written last among the current keys that match, or nil if there is none.
// It reads a copy if etcd runs; see IdentifyCopy.
func Newest(ctx context.Context, path string, matches func(key []byte) bool) (value []byte, err error) {
	err = visitCurrent(ctx, path, func(key, current []byte) {
		if value == nil && matches(key) {
			value = bytes.Clone(current)
		}
	})
	return value, err
}

// visitCurrent calls visit for each current key, from the newest to the oldest.
func visitCurrent(ctx context.Context, path string, visit func(key, value []byte)) error {
	read := func(f *os.File) error {
		s := newScan(keyspace.Options{Depth: 1})
		s.onCurrent = visit
		summary, _, err := s.run(ctx, f)
		if summary.Damage != "" {
			return errors.New("the database is damaged: " + summary.Damage)
		}
		return err
	}
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	if err = read(f); errors.Is(err, ErrLocked) {
		err = readCopy(ctx, path, read)
	}
	return err
}
