package answer

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/model/healthy"
	"github.com/ktriage/ktriage/internal/model/origin"
	"github.com/ktriage/ktriage/internal/report"
)

func TestAModifiedFileIsListedOnce(t *testing.T) {
	const shown = "/etc/kubernetes/scheduler.conf"
	at := time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)
	file := origin.Origin{Kind: origin.File, Name: shown, Time: at, Summary: shown + " was modified 16s before this run"}
	w := writer{Rows: Rows{}, r: &report.Report{Problems: []report.Problem{{Origins: []origin.Origin{file}}}}}
	w.say(Changed, file.Summary)
	for path, want := range map[string]bool{shown: true, "/etc/kubernetes/pki/ca.crt": false} {
		change := healthy.Change{Action: healthy.Edited, Kind: "kube-scheduler", Name: "cp-1", Aspect: path, At: at.Add(time.Millisecond)}
		if got := w.isTold(change); got != want {
			t.Errorf("%s: got %t, want %t", path, got, want)
		}
	}
}
