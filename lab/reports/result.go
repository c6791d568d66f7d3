package reports

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/trial"
)

// An Outcome says how far a trial got.
type Outcome string

// The outcomes. Only a fault that was reproduced has a report.
const (
	Reproduced    Outcome = "reproduced"
	NotReproduced Outcome = "not reproduced"
)

// A Result is the label of one report.
type Result struct {
	// Report is the neutral name of the report and the capture.
	Report  string  `json:"report"`
	Answer  string  `json:"answer,omitempty"`
	Outcome Outcome `json:"outcome"`
	// Detail says why the fault was not reproduced.
	Detail string `json:"detail,omitempty"`
	// Exit, Seconds and Stderr are those of doctor. Seconds is 0 if it has not run.
	Exit    int     `json:"exit"`
	Seconds float64 `json:"seconds"`
	Stderr  string  `json:"stderr,omitempty"`
}

func (r Result) hasReport() bool { return r.Outcome == Reproduced && r.Seconds > 0 }

// Table lists the faults with a build's results, in Markdown.
func Table(store *trial.Store[Result], build trial.Build, faults []Fault) string {
	table := trial.Header("fault", "kind", "cluster", "proxy", "outcome", "report", "exit code", "seconds", "answer")
	for _, f := range faults {
		result, _ := store.Get(f.Identity(), build.ID)
		doctor := []string{"", "", ""}
		if result.hasReport() {
			doctor = []string{result.Report, fmt.Sprint(result.Exit), fmt.Sprintf("%.1f", result.Seconds)}
		}
		fault := []string{f.ID, string(f.Kind), string(f.Cluster), fmt.Sprint(f.Proxy), result.summary(f.Kind)}
		answer := trial.Escape(strings.Join(strings.Fields(f.Answer), " "))
		table += trial.Row(slices.Concat(fault, doctor, []string{answer})...)
	}
	return table
}

func (r Result) summary(kind Kind) string {
	switch {
	case r.Outcome == "":
		return "not tried"
	case kind != Healthy || !r.hasReport():
		return string(r.Outcome)
	case r.Exit == 0:
		return "no alarm"
	}
	return "alarm"
}
