package query

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/live/boltfile"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
	"github.com/ktriage/ktriage/internal/report/view/etcdview"
)

// databaseIn returns the first etcd database that a path is or, as a data directory, holds.
func databaseIn(paths []string) (string, bool) {
	for _, p := range paths {
		for _, below := range []string{"", "member/snap/db", "snap/db", "db"} {
			if name := filepath.Join(p, below); isDatabase(name) {
				return name, true
			}
		}
	}
	return "", false
}

// isDatabase leaves errors to whatever opens the file next.
func isDatabase(name string) bool {
	if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() {
		return false
	}
	var head []byte
	if f, err := os.Open(name); err == nil {
		defer f.Close()
		head, _ = io.ReadAll(io.LimitReader(f, etcdfile.HeadSize))
	}
	return etcdfile.RoleOf(filepath.ToSlash(name), head) == etcdfile.Database
}

func topOfFile(ctx context.Context, timeout time.Duration, name string, opts keyspace.Options) (*etcdview.Top, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("not read within --timeout %s", timeout))
	defer cancel()
	file, err := os.Open(name)
	if err != nil {
		return nil, fmt.Errorf("--from: %w", err)
	}
	s, usage, err := boltfile.Read(ctx, file, opts)
	if err != nil {
		return nil, fmt.Errorf("--from %s: %w", name, err)
	}
	s.Name = name
	return etcdview.NewFileTop(s, opts.Prefix, usage), nil
}
