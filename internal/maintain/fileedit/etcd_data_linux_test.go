package fileedit

import (
	"strings"
	"testing"
)

func TestASoleMemberWithoutAVolumeIsGivenItsData(t *testing.T) {
	const file, command = manifests + "etcd.yaml", "manifest etcd --use-data "
	r := newServiceRig(t, "/restored/member/snap/db", "data", "/restored/member/wal/0.wal", "")
	r.allowSmall = true
	unmounted := func(flags ...string) string {
		text := r.Manifest("etcd", append(flags, "--cert-file=/etc/kubernetes/scheduler.conf")...)
		return strings.Replace(text, "--data-dir=/var/lib/etcd", "--data-dir=/restored", 1)
	}
	r.fails(r.fix(command+"/restored"), "may have data on a volume")
	r.must(r.Write(file, unmounted("--initial-cluster=cp-1=https://a,cp-2=https://b")))
	r.fails(r.fix(command+"/restored"), "other members")
	r.must(r.Write(file, unmounted()))
	r.fails(r.fix(command+"/var/lib/etcd"), "is not the data directory") // it has no database
	r.fails(r.fix("manifest etcd --set-flag data-dir=/var/lib/etcd"), "other data")
	r.holds(file, unmounted())

	r.must(r.fix(command + "/restored"))
	r.says("restart the API server")
	if got := r.text(file); !strings.Contains(got, "--data-dir=/var/lib/etcd\n") || !strings.Contains(got, "path: /restored") {
		t.Errorf("got this manifest, want the directory mounted at the data directory:\n%s", got)
	}
	r.fails(r.undo(), "empty database")
}
