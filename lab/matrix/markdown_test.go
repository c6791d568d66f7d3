package matrix

import (
	"errors"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/build"
	"github.com/ktriage/ktriage/lab/faults"
)

func TestMarkdown(t *testing.T) {
	fault := faults.Fault{Name: "event-flood", Want: faults.Problem{Check: "flood"}}
	cause := warning("flood", "apiserver", "many Events")
	found := Report{Problems: []Problem{cause}, Seconds: 47}
	stale := &Recovery{Logs: Clearance{Lingering: []Finding{{Check: "apiserver-expensive-lists"}}}}
	for _, tt := range []struct {
		name         string
		result       Result
		want, absent string
	}{
		{"exact", Result{Fault: fault, Report: found}, "took 47 s.", "## Shortfalls"},
		{"quiet", Result{}, "Healthy clusters: 1.", "## Shortfalls"},
		{"missed", Result{Fault: fault}, "| missed | nothing found |", livedInNote},
		{"extra", Result{Fault: fault, Report: Report{Problems: []Problem{cause, restarted}}}, "| `kcm-restarts` of", "cleared after"},
		{"false alarm", Result{Report: found}, "| false alarm | flood of apiserver", "longest run"},
		{"not run", Result{Fault: fault, Err: errors.New("no lab")}, "| not run | not tried: no lab |", "longest run"},
		{"cleared", Result{Fault: fault, Report: found, Recovery: &Recovery{}}, repairNote, "## Shortfalls"},
		{"not cleared", Result{Fault: fault, Report: found, Recovery: stale}, "` lingers |", floodListsLimit},
		{"buried flood", Result{Fault: fault, Report: found, LivedIn: true, Buried: true}, floodRankLimit, floodListsLimit},
		{"LISTs after a flood", Result{Fault: fault, Report: found, LivedIn: true, Recovery: stale}, floodListsLimit, floodRankLimit},
	} {
		got := Markdown([]Result{tt.result}, build.Default, "")
		if !strings.Contains(got, tt.want) || strings.Contains(got, tt.absent) {
			t.Errorf("%s: want %q and no %q in:\n%s", tt.name, tt.want, tt.absent, got)
		}
	}
}
