package etcdexec

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"time"

	"k8s.io/client-go/util/exec"
)

// VerifyByRestore compares a snapshot with its SHA-256 in an image without a shell, where only
// "snapshot restore" does that. It restores into a new directory beside the file and removes it again;
// leftover names that directory if it is not seen to be gone. ErrCannotHash says that nothing was compared.
func (c *Conn) VerifyByRestore(ctx context.Context, path string) (leftover string, err error) {
	scratch := path + ".verify-" + rand.Text()
	dir := scratch + RemovableSuffix
	_, stderr, failure := c.Run(ctx, []string{"etcdutl", "snapshot", "restore", "--data-dir=" + dir, "--", path}, "")

	// A stream that ends without an exit status looks like success, so only etcdutl's own words count.
	mismatch := strings.Contains(stderr, "expected sha256") || strings.Contains(stderr, "snapshot missing hash")
	restored := failure == nil && strings.Contains(stderr, "restored snapshot")
	exited := mismatch || restored || errors.As(failure, new(exec.ExitError))

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	c.removePart(ctx, scratch)
	if _, err := c.verify(ctx, dir+"/member/snap/db"); !exited || !errors.Is(err, fs.ErrNotExist) {
		leftover = dir
	}
	switch {
	case mismatch:
		return leftover, fmt.Errorf("%s does not match the member's hash", path)
	case restored:
		return leftover, nil
	}
	return leftover, fmt.Errorf("%w, and a trial restore failed: %s", ErrCannotHash, errorLine(stderr, cmp.Or(failure, error(errTruncated))))
}
