package fileedit

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"

	"github.com/shirou/gopsutil/v3/disk"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/model/safety"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// checkRoomForQuota refuses a higher quota that etcd's disk cannot hold. A full quota only stops writes, while a full
// disk stops etcd. It does not apply to a revert or an undo, which go back to a quota that was in use.
func (m *manifestEdit) checkRoomForQuota(ctx context.Context, d txn.Direction) error {
	from, to := m.comparedPod(txn.Back), m.comparedPod(txn.Forward)
	if d != txn.Forward || !m.setsNewQuota || from == nil || to == nil || to.Role() != host.Etcd {
		return nil
	}
	quota := quotaOf(to)
	if quota <= quotaOf(from) || math.IsInf(quota, 1) {
		return nil
	}
	size, free, err := m.node.measureData(ctx, to)
	if err != nil {
		return m.cannotTell(safety.Unknown{
			Subject: "the free space for etcd's database", Cause: err, Cost: safety.Quorum,
			Worst: "if the disks fill before the higher quota does, all members stop", Access: byHandAfterDF,
		})
	}
	if growth := quota - size; growth > free {
		refusal := fmt.Errorf("--%s: the database could grow by %s and its disk has %s free, so etcd could fill the disk and stop",
			quotaFlag, mebibytes(growth), mebibytes(free))
		return usererr.Hint(refusal, "free some space on that disk, or choose a lower quota")
	}
	return nil
}

const byHandAfterDF = "check the free space of etcd's data directory with df, and edit the manifest by hand"

// measureData returns the size of a member's database file and the free space on its disk, in bytes.
func (n *Node) measureData(ctx context.Context, pod *content.Pod) (size, free float64, _ error) {
	dir := pod.OnNode(setting(pod, "data-dir"))
	if dir == "" {
		return 0, 0, errors.New("the data directory is not on a hostPath volume")
	}
	measured := databaseIn(dir) // it may be on another disk than the directory
	switch db, err := os.Stat(n.resolve(measured)); {
	case errors.Is(err, fs.ErrNotExist):
		measured = dir
	case err != nil:
		return 0, 0, err
	default:
		size = float64(db.Size())
	}
	bytes, err := n.freeBytes(ctx, n.resolve(measured))
	return size, float64(bytes), err
}

func freeBytes(ctx context.Context, path string) (uint64, error) {
	usage, err := disk.UsageWithContext(ctx, path)
	if err != nil {
		return 0, err
	}
	return usage.Free, nil
}
