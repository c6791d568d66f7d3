package host

import (
	"testing"
	"time"
)

func TestKernelDiskErrors(t *testing.T) {
	for line, want := range map[string]struct{ failing, damaged bool }{
		"blk_update_request: I/O error, dev sda, sector 12345":        {true, false},
		"Buffer I/O error on dev dm-0, logical block 7":               {true, false},
		"EXT4-fs (sda1): Remounting filesystem read-only":             {true, true},
		"XFS (sdb): Log I/O Error Detected. Shutting down filesystem": {true, true},
		"critical medium error, dev sdb, sector 99 op 0x0:(READ)":     {true, true},
		"blk_update_request: I/O error, dev fd0, sector 0":            {},
		"EXT4-fs (sda1): mounted filesystem with ordered data mode":   {},
	} {
		var k Kernel
		if k.Line(time.Time{}, line); (len(k.Disk) > 0) != want.failing || k.Damaged != want.damaged {
			t.Errorf("%s: got %q, damaged %t; want %+v", line, k.Disk, k.Damaged, want)
		}
	}
}
