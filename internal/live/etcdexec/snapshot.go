package etcdexec

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"k8s.io/client-go/util/exec"
)

// A Snapshot is what "snapshot status" reports of a file whose pages and keys it could all read.
// That does not show that the values are intact: see Hashes.
type Snapshot struct {
	Revision int64 `json:"revision"`
	Keys     int64 `json:"totalKey"`
	Bytes    int64 `json:"totalSize"`
}

var errNoVerifier = errors.New("neither etcdutl nor etcdctl in the container can verify a snapshot")

// SaveSnapshot saves a snapshot to a path in the container and checks its pages there.
// The result is nil if the image has
// no program for that. A sound file at the path, which an interrupted call left, is kept.
func (c *Conn) SaveSnapshot(ctx context.Context, path string) (*Snapshot, error) {
	save := func() error { return c.confirm(ctx, "Snapshot saved at", "snapshot", "save", "--", path) }
	// etcdctl outlives a dropped stream, and a second one would write into the same file.
	switch _, err := c.verify(ctx, path+".part"); {
	case errors.Is(err, errNoVerifier):
		return nil, save()
	case errors.As(err, new(*StreamError)):
		return nil, err
	case !errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("an earlier etcdctl may still be writing %s.part: resume later, or delete that file", path)
	}
	if s, err := c.verify(ctx, path); !errors.Is(err, fs.ErrNotExist) {
		return s, err
	}
	if err := save(); err != nil {
		return nil, err
	}
	return c.verify(ctx, path)
}

// hashScript prints the SHA-256 of the file $1, that of all but its last 32 bytes, and those bytes.
const hashScript = `sha256sum <"$1"; head -c -32 "$1" | sha256sum; tail -c 32 "$1" | od -An -v -tx1`

// ErrCannotHash says that the container did not compute a file's hashes.
var ErrCannotHash = errors.New("sh, sha256sum, head, tail and od could not be run in the etcd container")

// Hashes returns the SHA-256 of a snapshot in the container, and that of its database, if
// the latter matches the one that the member appended.
//
// In etcd 3.5 to 3.7, "snapshot save" checks only that the length leaves room for that hash,
// and "snapshot status" ignores it. Without a shell, use VerifyByRestore.
func (c *Conn) Hashes(ctx context.Context, path string) (file, database string, err error) {
	stdout, _, err := c.Run(ctx, []string{"sh", "-c", hashScript, "sh", path}, "")
	words := strings.Fields(stdout) // hash - hash - and 32 bytes
	// The hash of no input is that of a head(1) that failed.
	if err != nil || len(words) != 4+sha256.Size || words[2] == fmt.Sprintf("%x", sha256.Sum256(nil)) {
		return "", "", ErrCannotHash
	}
	if words[2] != strings.Join(words[4:], "") {
		return "", "", fmt.Errorf("%s does not match the member's hash", path)
	}
	return words[0], words[2], nil
}

// verify runs "snapshot status", which etcdutl has from 3.5 and etcdctl up to 3.5.
func (c *Conn) verify(ctx context.Context, path string) (*Snapshot, error) {
	for _, program := range []string{"etcdutl", "etcdctl"} {
		stdout, stderr, err := c.Run(ctx, []string{program, "--write-out=json", "snapshot", "status", "--", path}, "")
		var s Snapshot
		switch all := strings.ToLower(fmt.Sprintln(stdout, stderr, err)); {
		case err == nil && json.Unmarshal([]byte(stdout), &s) == nil && s.Bytes > 0:
			return &s, nil
		case strings.Contains(all, "not found in $path"), strings.Contains(all, "usage:"):
			// Runtimes report a missing program as an error of the stream or of the command.
		case strings.Contains(stderr, path+": no such file"):
			return nil, fmt.Errorf("verify %s: %w", path, fs.ErrNotExist)
		case err == nil:
			return nil, errTruncated
		case errors.As(err, new(exec.ExitError)):
			return nil, fmt.Errorf("%s fails verification by %s: %s", path, program, errorLine(stderr, err))
		default:
			return nil, &StreamError{err}
		}
	}
	return nil, errNoVerifier
}
