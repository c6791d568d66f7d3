package host

import (
	"os"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks/checktest"
)

func TestSavedSnapshotsAreMovedOnlyToWhereTheyFit(t *testing.T) {
	text, err := os.ReadFile("testdata/host-disk-full/backups.txtar")
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		name, old, new string
		want           bool
	}{
		{"the root file system has room", "", "", true},
		{"the kubelet would start to evict", `"free":34359738360`, `"free":21474836480`, false},
		{"they are too small to matter", `"size":19327352832`, `"size":200000000`, false},
		{"it is the same disk", "/dev/sdb1", "/dev/sda1", false},
		{"the name needs quotes", "/var/lib/etcd/backup", "/var/lib/etcd/a b", false},
	} {
		f := checktest.Findings(t, strings.ReplaceAll(string(text), tt.old, tt.new), DiskFull)[0]
		if got := len(f.Remedies) == 1 && strings.HasSuffix(f.Remedies[0].Command, `XXXXXX)" /var/lib/etcd/backup`); got != tt.want {
			t.Errorf("%s: got the remedies %+v", tt.name, f.Remedies)
		}
	}
}
