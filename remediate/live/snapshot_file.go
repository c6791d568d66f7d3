package live

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/remediate"
)

// A verified snapshot is a file that ends with the SHA-256 of the database before it.
type verified struct {
	size               int64
	fileHash, database string
}

func (v verified) outcome(path string) remediate.Outcome {
	return remediate.Outcome{
		remediate.OutFile: path, "bytes": strconv.FormatInt(v.size, 10), remediate.OutVerified: remediate.Yes,
		remediate.OutFileSHA256: v.fileHash, remediate.OutDatabaseSHA256: v.database,
	}
}

// saveStream writes a snapshot to a file that appears when it is whole. next returns its
// parts until io.EOF. The last 32 bytes are the hash of those before.
func saveStream(path string, link func(from, to string) error, next func() ([]byte, error)) (verified, error) {
	part, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+".part-*") // mode 0600
	if err != nil {
		return verified{}, err
	}
	var v verified
	if err = errors.Join(writeAll(part, next), part.Close()); err == nil {
		v, err = verifyFile(part.Name()) // what the disk holds is what counts
	}
	if err != nil {
		os.Remove(part.Name())
		return verified{}, err
	}
	if err := renameExclusive(part.Name(), path, link); err != nil { // the member may not last for a second one
		return verified{}, fmt.Errorf("%w; the verified snapshot is kept as %s", err, part.Name())
	}
	// Some network and FUSE file systems cannot sync a directory.
	if err := journal.SyncDir(filepath.Dir(path)); err != nil && !errors.Is(err, syscall.EINVAL) && !errors.Is(err, errors.ErrUnsupported) {
		return verified{}, err
	}
	return v, nil
}

func writeAll(f *os.File, next func() ([]byte, error)) error {
	for {
		blob, err := next()
		if errors.Is(err, io.EOF) {
			return f.Sync()
		}
		if err != nil {
			return err
		}
		if _, err := f.Write(blob); err != nil {
			return err
		}
	}
}

// renameExclusive renames a file without replacing another. On a file system without
// hard links, it first claims the name with an empty file of its own.
func renameExclusive(from, to string, link func(from, to string) error) error {
	if link(from, to) == nil {
		os.Remove(from)
		return nil
	}
	claim, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	claim.Close()
	err = os.Rename(from, to)
	// A network file system may report an error for a rename that it made.
	if info, statErr := os.Lstat(to); err != nil && statErr == nil && info.Size() == 0 {
		os.Remove(to)
	}
	return err
}

// page is what a database is a multiple of.
const page = 512

// verifyFile compares a snapshot with the hash at its end.
func verifyFile(path string) (verified, error) {
	f, err := os.Open(path)
	if err != nil {
		return verified{}, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return verified{}, err
	}
	size := info.Size()
	if size <= sha256.Size || size%page != sha256.Size {
		return verified{}, fmt.Errorf("the snapshot ends after %d bytes, without a hash: it is incomplete", size)
	}
	h, trailer := sha256.New(), make([]byte, sha256.Size)
	if _, err := io.CopyN(h, f, size-sha256.Size); err != nil {
		return verified{}, err
	}
	if _, err := io.ReadFull(f, trailer); err != nil {
		return verified{}, err
	}
	if !bytes.Equal(h.Sum(nil), trailer) {
		return verified{}, errors.New("the snapshot does not match the member's hash")
	}
	h.Write(trailer)
	return verified{size, hex.EncodeToString(h.Sum(nil)), hex.EncodeToString(trailer)}, nil
}
