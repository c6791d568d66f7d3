package fileedit

import (
	"os"
	"path/filepath"
	"testing"
)

func TestAHigherQuotaNeedsRoomOnTheDisk(t *testing.T) {
	t.Parallel()
	const gib = 1 << 30
	const raise, lower = "manifest etcd --set-flag quota-backend-bytes=8589934592", "manifest etcd --set-flag quota-backend-bytes=3758096384"
	for name, tt := range map[string]struct {
		command string
		free    uint64
		err     error
		refusal string
	}{
		"the growth just fits":        {raise, 5 * gib, nil, ""},
		"the disk would fill":         {raise, 4 * gib, nil, "could grow by 5120.00 MiB and its disk has 4096.00 MiB free"},
		"the disk cannot be measured": {raise, 5 * gib, os.ErrPermission, "the free space for etcd's database is unknown"},
		"a lower quota needs no room": {lower, 1, nil, ""},
		"nor does another flag":       {"manifest etcd --set-flag snapshot-count=5000", 1, os.ErrPermission, ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.freeBytes, r.diskError = tt.free, tt.err
			r.must(r.Write(manifests+"etcd.yaml", r.Manifest("etcd", "--quota-backend-bytes=4294967296")))
			r.must(r.Write(database, ""))
			r.must(os.Truncate(r.Root+database, 3*gib))
			r.previews(tt.command, tt.refusal)
		})
	}
}

func TestAFullDiskDoesNotStopTheUndoOfALowerQuota(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.allowSmall, r.freeBytes = true, 1
	r.must(r.Write(database, ""))
	r.must(r.fix("manifest etcd --set-flag quota-backend-bytes=1000000000"))
	r.must(r.undo())
}

func TestFreeBytesMeasuresADisk(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if free, err := freeBytes(t.Context(), dir); err != nil || free == 0 {
		t.Errorf("got %d, %v", free, err)
	}
	if _, err := freeBytes(t.Context(), filepath.Join(dir, "missing")); err == nil {
		t.Error("a missing path has free space")
	}
}
