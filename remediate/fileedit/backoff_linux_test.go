package fileedit

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/shirou/gopsutil/v3/disk"
)

func TestTheEndOfABackOffStartsOnlyWhatHasExited(t *testing.T) {
	r := newServiceRig(t)
	apiServer, scheduler := r.Container("kube-apiserver"), r.Container("kube-scheduler")
	end := func() {
		t.Helper()
		r.must(r.runner.Perform(t.Context(), BackOffEnd{Node: r.node()}))
	}

	end()
	r.says("no component has exited")
	if r.Container("kube-scheduler") != scheduler {
		t.Fatal("a scheduler that runs was restarted")
	}

	r.Crash("kube-scheduler")
	end()
	r.says("started kube-scheduler")
	if r.Container("kube-scheduler") == scheduler || r.Container("kube-apiserver") != apiServer {
		t.Error("the wrong components were started")
	}

	r.Crash("kube-apiserver")
	r.Crash("kube-scheduler")
	end()
	r.says("started kube-apiserver and kube-scheduler")
	r.hasEntries(0)
}

func TestTheEndOfABackOffKeepsTheLogs(t *testing.T) {
	r := newServiceRig(t)
	logs := map[string]string{"0.log": "panic: the last words", "0.log.20260101-000000": "an earlier line"}
	for name, text := range logs {
		r.must(r.Write("/var/log/pods/kube-scheduler/"+name, text))
	}
	crashed := r.Container("kube-scheduler")
	r.Crash("kube-scheduler")

	full := r.node()
	full.diskUsage = func(context.Context, string) (*disk.UsageStat, error) { return new(disk.UsageStat), nil }
	r.must(r.runner.Perform(t.Context(), BackOffEnd{Node: full}))
	r.says("its logs could not be saved: not enough free disk space")
	if r.Container("kube-scheduler") != crashed {
		t.Fatal("the container was removed without a copy of its logs")
	}

	n := r.node()
	var note string
	n.Note = func(format string, a ...any) { note = fmt.Sprintf(format, a...) }
	r.must(r.runner.Perform(t.Context(), BackOffEnd{Node: n}))
	dir := filepath.Join(r.Root, "var/lib/ktriage/logs")
	if want := "saved the earlier logs of kube-scheduler in " + dir; note != want {
		t.Errorf("got the note %q, want %q", note, want)
	}
	r.says("started kube-scheduler")
	for name, want := range logs {
		file := filepath.Join(dir, "kube-scheduler-"+crashed+"-"+name)
		got, err := os.ReadFile(file)
		r.must(err)
		if info, _ := os.Stat(file); string(got) != want || info.Mode().Perm() != 0o600 {
			t.Errorf("%s has %q and the mode %s, want %q and 0600", file, got, info.Mode(), want)
		}
	}
}
