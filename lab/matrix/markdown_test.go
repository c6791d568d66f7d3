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
		{"exact", Result{Fault: fault, Report: found}, "took 47 s.", shortfallsCaption},
		{"quiet", Result{}, "Healthy clusters: 1.", shortfallsCaption},
		{"missed", Result{Fault: fault}, "| missed | nothing found |", "Lived-in"},
		{"extra", Result{Fault: fault, Report: Report{Problems: []Problem{cause, restarted}}}, "| `kcm-restarts` of", "cleared after"},
		{"false alarm", Result{Report: found}, "| false alarm | flood of apiserver", "longest run"},
		{"not run", Result{Fault: fault, Err: errors.New("no lab")}, "| not run | not tried: no lab |", "longest run"},
		{"cleared", Result{Fault: fault, Report: found, Recovery: &Recovery{}}, "Repaired: 1.", shortfallsCaption},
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

func TestWithSection(t *testing.T) {
	const section = "## Clean\n\nnew\n"
	for _, tt := range []struct{ name, page, want string }{
		{"an empty page becomes the section", "", section},
		{"the only section is replaced", "## Clean\n\nold\n", section},
		{"a new section goes last", "# Matrix\n", "# Matrix\n\n" + section},
		{"the other sections stay", "# Matrix\n\n## Clean\n\nold\n\n## Lived-in\n\nkept\n", "# Matrix\n\n" + section + "\n## Lived-in\n\nkept\n"},
		{"a longer heading is another section", "## Clean, on a node\n\nkept\n", "## Clean, on a node\n\nkept\n\n" + section},
	} {
		if got := WithSection(tt.page, section); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}
