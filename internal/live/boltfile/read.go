// Package boltfile reads an etcd snapshot or a stopped member's database, read-only.
//
// It reads neither the WAL nor the freelist. The file is memory-mapped, and the heap grows with the number of keys: in
// BenchmarkMillionKeys (2 GB, amd64) 39 MB are live, and about 55 MB at the peak.
package boltfile

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"syscall"
	"time"

	bolt "go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

// Reasons for not reading a file that may well be intact.
var (
	ErrLocked  = errors.New("the database is locked, probably by a running etcd; read a snapshot of it instead")
	ErrNotEtcd = errors.New("it is a bbolt database, but not etcd's")
	ErrStream  = errors.New("an etcd database cannot be read from an archive or a pipe; unpack it to a file first")
)

// damage is a defect of the file, as opposed to a failure to read it.
type damage struct{ error }

func damagef(format string, a ...any) error { return damage{fmt.Errorf(format, a...)} }

// Reader implements evidence.DatabaseReader.
type Reader struct{}

// ReadDatabase summarises r, which must be an *os.File.
func (Reader) ReadDatabase(ctx context.Context, r io.Reader) (etcdfile.Summary, error) {
	f, ok := r.(*os.File)
	if !ok {
		return etcdfile.Summary{}, ErrStream
	}
	s, _, err := Read(ctx, f, keyspace.Options{Depth: 1})
	return s, err
}

// Read verifies, summarises and closes f. Damage is reported in the summary, not as
// an error. The usage is empty unless the summary is Scanned.
func Read(ctx context.Context, f *os.File, o keyspace.Options) (etcdfile.Summary, *keyspace.Usage, error) {
	return newScan(o).run(ctx, f)
}

func (s *scan) run(ctx context.Context, f *os.File) (etcdfile.Summary, *keyspace.Usage, error) {
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return etcdfile.Summary{}, nil, err
	}
	// Pages are multiples of a sector, which is how etcdutl finds the checksum too.
	s.Size, s.Checksum = info.Size(), info.Size()%sector == sha256.Size
	if err = s.read(ctx, f); errors.As(err, new(damage)) {
		s.Damage, err = err.Error(), nil
	}
	if !s.Scanned {
		return etcdfile.Summary{Size: s.Size, Checksum: s.Checksum, Damage: s.Damage}, &keyspace.Usage{At: info.ModTime()}, err
	}
	u := s.tally.Usage()
	u.At, u.Revision = info.ModTime(), s.Revision
	return s.Summary, u, err
}

const sector = 512

func (s *scan) read(ctx context.Context, f *os.File) (err error) {
	if s.Size == 0 {
		return damagef("the file is empty")
	}
	// bbolt maps the file, so a bad sector is a memory fault.
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if r := recover(); r != nil {
			err = damagef("bbolt cannot read it: %v", r)
		}
	}()
	db, err := bolt.Open(f.Name(), 0, &bolt.Options{
		ReadOnly: true, Timeout: 200 * time.Millisecond,
		OpenFile: func(string, int, os.FileMode) (*os.File, error) { return f, nil },
	})
	switch {
	case errors.Is(err, bolterrors.ErrTimeout):
		return ErrLocked
	case errors.As(err, new(syscall.Errno)):
		return fmt.Errorf("open database: %w", err)
	case err != nil:
		return damagef("no valid bbolt header (%v)", err)
	}
	defer db.Close()
	return db.View(func(tx *bolt.Tx) (err error) {
		if s.Allocated = tx.Size(); s.Allocated > s.Size {
			return damagef("truncated to %d of %d bytes", s.Size, tx.Size())
		}
		if s.InUse, err = verifyPages(ctx, f, tx); err != nil {
			return err
		}
		if err := s.buckets(ctx, tx); err != nil {
			return err
		}
		s.Scanned = true
		switch {
		case s.Checksum:
			return verifyChecksum(ctx, f, s.Size-sha256.Size)
		case s.Size%sector != 0:
			return damagef("truncated or appended to: it ends with neither a whole page nor a checksum")
		}
		return nil
	})
}

func verifyChecksum(ctx context.Context, f io.ReaderAt, size int64) error {
	const chunk = 16 << 20
	h := sha256.New()
	for at := int64(0); at < size; at += chunk {
		_, err := io.Copy(h, io.NewSectionReader(f, at, min(chunk, size-at)))
		if err := errors.Join(err, context.Cause(ctx)); err != nil {
			return err
		}
	}
	want := make([]byte, sha256.Size)
	if _, err := f.ReadAt(want, size); err != nil {
		return err
	}
	if !bytes.Equal(h.Sum(nil), want) {
		return damagef("the snapshot's SHA-256 checksum does not match")
	}
	return nil
}
