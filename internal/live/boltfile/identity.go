package boltfile

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"slices"
	"strings"

	"github.com/shirou/gopsutil/v3/disk"

	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/kube/etcdvalue"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

// Identify is Read for a path, and also finds out which cluster the database belongs to.
// It returns ErrLocked while etcd runs; see IdentifyCopy.
func Identify(ctx context.Context, path string) (db etcdfile.Identified, err error) {
	f, err := openRegular(path)
	if err != nil {
		return db, err
	}
	return identifyFile(ctx, f)
}

func openRegular(path string) (*os.File, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	return os.Open(path)
}

// HasHeader reports whether a file begins as a bbolt database does.
func HasHeader(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	head := make([]byte, etcdfile.HeadSize)
	n, _ := io.ReadFull(f, head) // a short file can still have it
	return etcdfile.RoleOf("", head[:n]) == etcdfile.Database
}

func identifyFile(ctx context.Context, f *os.File) (db etcdfile.Identified, err error) {
	s := newScan(keyspace.Options{Depth: 1})
	s.identity = &db
	summary, _, err := s.run(ctx, f)
	db.Summary, db.Recent = summary, s.recent.writes()
	return db, err
}

// IdentifyCopy is Identify for the database of a running etcd that takes few writes or none,
// as without quorum. It reads a temporary copy, which has no name from the start.
func IdentifyCopy(ctx context.Context, path string) (db etcdfile.Identified, err error) {
	err = readCopy(ctx, path, func(f *os.File) (err error) {
		db, err = identifyFile(ctx, f)
		return err
	})
	return db, err
}

// readCopy calls read with a consistent copy of a locked database.
func readCopy(ctx context.Context, path string, read func(*os.File) error) error {
	from, err := os.Open(path)
	if err != nil {
		return err
	}
	defer from.Close()
	defer context.AfterFunc(ctx, func() { from.Close() })() // that ends the copying
	if err := checkRoomForCopy(from, freeBytes); err != nil {
		return err
	}
	to, err := os.CreateTemp("", "ktriage-*.db")
	if err != nil {
		return err
	}
	defer to.Close()
	if err := os.Remove(to.Name()); err != nil {
		return err
	}
	// Every commit rewrites one of the two meta pages, and no page that they lead to
	// changes before then. If the head is the same afterwards, the copy is consistent.
	head := func(f *os.File) []byte {
		b := make([]byte, 2*os.Getpagesize())
		n, _ := f.ReadAt(b, 0)
		return b[:n]
	}
	const attempts = 3
	for range attempts {
		if _, err := io.Copy(io.NewOffsetWriter(to, 0), io.NewSectionReader(from, 0, math.MaxInt64)); err != nil {
			return fmt.Errorf("copy the locked database: %w", err)
		}
		if bytes.Equal(head(from), head(to)) {
			return read(to)
		}
		if err := context.Cause(ctx); err != nil {
			return err
		}
	}
	return errors.New("a running etcd keeps writing to it")
}

// walReserve is the room that a copy leaves for etcd's next two WAL segments.
const walReserve = 2 * 64_000_000

// checkRoomForCopy refuses a copy that would fill the temporary directory. That is often on the disk of the running etcd,
// which exits if it cannot write.
func checkRoomForCopy(database *os.File, freeIn func(dir string) (int64, error)) error {
	info, err := database.Stat()
	if err != nil {
		return err
	}
	switch free, err := freeIn(os.TempDir()); {
	case err != nil:
		return fmt.Errorf("read the free space of %s: %w", os.TempDir(), err)
	case free < info.Size()+walReserve:
		return fmt.Errorf("%s has no room for a copy of the locked database; set TMPDIR to a directory that has", os.TempDir())
	}
	return nil
}

// The keys that identify a cluster, below its --etcd-prefix.
const (
	uidKey = "/namespaces/kube-system"
	caKey  = "/configmaps/kube-system/kube-root-ca.crt"
)

// Tenants returns the clusters in a database by their prefix. It reads a copy if etcd runs; see IdentifyCopy.
func Tenants(ctx context.Context, path string) (map[string]etcdfile.Identity, error) {
	all := map[string]etcdfile.Identity{}
	err := visitCurrent(ctx, path, func(key, value []byte) {
		for _, suffix := range []string{uidKey, caKey} {
			if prefix, found := bytes.CutSuffix(key, []byte(suffix)); found {
				id := all[string(prefix)]
				identify(&id, key, value, 0)
				all[string(prefix)] = id
			}
		}
	})
	if err != nil {
		return nil, err
	}
	// A custom resource may have such a key too. It is stored as JSON, below the prefix of its cluster.
	prefixes := slices.Collect(maps.Keys(all))
	maps.DeleteFunc(all, func(prefix string, id etcdfile.Identity) bool {
		return id.UID == "" && slices.ContainsFunc(prefixes, func(outer string) bool { return strings.HasPrefix(prefix, outer+"/") })
	})
	return all, nil
}

// identify matches keys by suffix, since --etcd-prefix may be anything.
func identify(id *etcdfile.Identity, key, value []byte, revision int64) {
	isUID, isCA := bytes.HasSuffix(key, []byte(uidKey)), bytes.HasSuffix(key, []byte(caKey))
	if !isUID && !isCA {
		return
	}
	plain, _ := etcdvalue.Unframe(value) // an unreadable value identifies nothing
	envelope, isProtobuf := bytes.CutPrefix(plain, []byte("k8s\x00"))
	switch {
	case !isProtobuf:
	case isUID && string(field(envelope, 1, 2)) == "Namespace":
		id.UID, id.UIDRevision = string(field(envelope, 2, 1, 5)), revision // raw.metadata.uid
	case isCA:
		id.CA = bytes.Clone(field(envelope, 2, 2, 2)) // the value of the only entry of raw.data
	}
}

// field follows field numbers through nested messages.
func field(b []byte, numbers ...int) []byte {
	for _, n := range numbers {
		m, _ := parseMessage(b) // a malformed one lacks the field
		b = m[n].bytes
	}
	return b
}

func freeBytes(dir string) (int64, error) {
	usage, err := disk.Usage(dir)
	if err != nil {
		return 0, err
	}
	return int64(usage.Free), nil
}
