package etcdexec

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"time"
)

// RemovableSuffix ends the name of a file that [Conn.Remove] can delete.
const RemovableSuffix = ".part"

// Remove deletes a snapshot in the container, if it is there. Its name must end with RemovableSuffix.
func (c *Conn) Remove(ctx context.Context, path string) error {
	if !strings.HasSuffix(path, RemovableSuffix) {
		return fmt.Errorf("etcdctl cannot delete %s", path)
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	c.removePart(ctx, strings.TrimSuffix(path, RemovableSuffix))
	switch _, err := c.verify(ctx, path); {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return fmt.Errorf("%s is not seen to be gone: %w", path, err)
	}
	return fmt.Errorf("%s is still there", path)
}

// removePart deletes the file or directory path.part. Upstream's image has no rm. But "snapshot save FILE" removes
// FILE.part when it fails, which with this timeout it always does (client/v3/snapshot, SaveWithVersion).
func (c *Conn) removePart(ctx context.Context, path string) {
	c.etcdctl(ctx, "", "--command-timeout=1ns", "snapshot", "save", "--", path)
}

// CanRead reports whether the container has a program that prints a file. Upstream's image has only etcd, etcdctl and
// etcdutl, none of which does.
func (c *Conn) CanRead(ctx context.Context) bool {
	stdout, _, err := c.Run(ctx, []string{"dd", "if=/dev/zero", "bs=1", "count=1"}, "")
	return err == nil && stdout == "\x00"
}

// chunkSize is how much one command prints. It is below maxOutput.
const chunkSize = 8 << 20

// Chunks returns the function that reads the next part of a file in the container, until io.EOF.
// A stream that ends early looks like the end of the file, so the caller must verify the result.
func (c *Conn) Chunks(ctx context.Context, path string) func() ([]byte, error) {
	read, isAtEnd := 0, false
	return func() ([]byte, error) {
		if isAtEnd {
			return nil, io.EOF
		}
		stdout, stderr, err := c.Run(ctx, []string{"dd", "if=" + path, fmt.Sprint("bs=", chunkSize), fmt.Sprint("skip=", read), "count=1"}, "")
		if err != nil {
			return nil, fmt.Errorf("read %s: %s", path, errorLine(stderr, err))
		}
		read, isAtEnd = read+1, len(stdout) < chunkSize
		return []byte(stdout), nil
	}
}
