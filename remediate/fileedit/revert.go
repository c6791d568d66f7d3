package fileedit

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/remediate/txn"
)

// checkRevert refuses a revert that is marked as unsafe, or whose files have changed since the diagnosis read them.
// The caller puts this node's times under the key "".
func (n *Node) checkRevert(r *edit.Revert) error {
	if r == nil {
		return nil
	}
	if r.Unsafe != "" {
		return errors.New(r.Unsafe)
	}
	times := r.Modified[""]
	for _, file := range slices.Sorted(maps.Keys(times)) {
		info, err := os.Stat(n.resolve(file))
		if isStillMissing := times[file].IsZero() && errors.Is(err, fs.ErrNotExist); isStillMissing {
			continue
		}
		if err != nil || info.ModTime().Sub(times[file]).Abs() >= time.Second {
			return fmt.Errorf("%s: %w", file, txn.ErrChanged)
		}
	}
	return nil
}
