package etcd

import (
	"os"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/model/timeline"
)

func TestOnlyAShortWindowDatesTheLossOfALeader(t *testing.T) {
	var archives []*txtar.Archive
	for _, file := range []string{
		"../checktest/testdata/kubeadm3.txtar",
		"../checktest/testdata/etcdmetrics3.txtar",
		"testdata/etcd-no-leader/one_has_just_lost_it.txtar",
	} {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		archives = append(archives, txtar.Parse(text))
	}
	all := []*checks.Check{NoLeader}
	for window, want := range map[time.Duration]bool{30 * time.Second: true, 5 * time.Minute: false} {
		source := capture.NewScript(checktest.Now, window, archives...)
		snapshot := collectors.Collect(t.Context(), source, checktest.Now, window, collectors.Options{}, checks.Facts(all)...).Snapshot
		findings := checks.Run(snapshot, all)
		if f := findings[len(findings)-1]; f.Status != checks.Warning || f.Has(timeline.JustBegan) != want {
			t.Errorf("window of %s: got %s with marks %q, want a warning that has just begun: %t", window, f.Status, f.Marks, want)
		}
	}
}
