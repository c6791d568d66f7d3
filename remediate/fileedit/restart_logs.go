package fileedit

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"github.com/ktriage/ktriage/internal/live/cri"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/remediate/txn"
)

// logsDir has the logs of the containers that a restart has removed.
var logsDir = path.Join(path.Dir(journal.NodeDir), "logs")

// errLogsNotSaved says that a container was not removed, so its back-off goes on.
var errLogsNotSaved = errors.New("its logs could not be saved")

// saveLogs copies a container's log and its rotated files, which the kubelet deletes once the container is removed.
// It returns the number of files.
func (n *Node) saveLogs(ctx context.Context, pod string, c cri.Container, log string) (saved int, _ error) {
	if log == "" {
		return 0, nil
	}
	archive := txn.Archive{Dir: n.root.Path(logsDir), Usage: n.diskUsage}
	if dir := n.found.EtcdDataDir().Hint(); dir != "" {
		archive.EtcdDataDir = n.root.Path(dir)
	}
	rotated, _ := filepath.Glob(n.root.Path(log) + ".*") // the kubelet's paths have no special characters
	for _, file := range append(rotated, n.root.Path(log)) {
		from, err := os.Open(file)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return saved, fmt.Errorf("%w: %w", errLogsNotSaved, err)
		}
		_, err = archive.Save(ctx, fmt.Sprintf("%s-%.13s-%s", pod, c.ID, filepath.Base(file)), func(to io.Writer) error {
			_, err := io.Copy(to, from)
			return err
		})
		from.Close()
		if err != nil {
			return saved, fmt.Errorf("%w: %w", errLogsNotSaved, err)
		}
		saved++
	}
	return saved, nil
}
