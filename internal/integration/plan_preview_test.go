package integration

import (
	"strings"
	"testing"
)

func TestPlansArePreviewedFromCaptures(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		args string
		code int
		want string
	}{
		{"plan etcd-defrag --rule fragmentation>0.3 --from testdata/recordings/etcd-fragmented.tar.gz", 0, "1. Defragment cp-"},
		{"fix etcd-nospace -v --yes --from testdata/recordings/etcd-nospace.tar.gz", 0, "alarm disarm"},
		{"fix etcd-nospace -v -f testdata/recordings/etcd-nospace.tar.gz", 0, "alarm disarm"},
		{"plan etcd-move-leader --from testdata/recordings/slow-fsync.tar.gz", 0, "Transfer leadership to cp-1 from cp-2"},
		{"plan etcd-compact -v --from testdata/recordings/slow-fsync.tar.gz", 0, "Step 1 would be refused by cure-reads"},
		{"fix etcd-move-leader -f testdata/recordings/slow/backup-fills-disk.tar.gz", 4, "Hint: the capture lacks"},
		{"plan etcd-snapshot --from demo -o -", 64, "cannot be saved"},
		{"plan webhook-open --from demo", 64, "--dry-run"},
	} {
		if code, out, errs := invoke(strings.Fields(tt.args)...); code != tt.code || !strings.Contains(out+errs, tt.want) {
			t.Errorf("%s: got exit code %d, want %d and %q:\n%s%s", tt.args, code, tt.code, tt.want, out, errs)
		}
	}
}
