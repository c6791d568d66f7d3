package generate

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/trial"
)

// Names says what a text must contain to name a change.
type Names = trial.Names

// A Mode is one way to run ktriage in a trial.
type Mode string

// The modes.
const (
	// Idle is doctor before the lab's probes have written anything.
	Idle Mode = "idle"
	// Plain is doctor about a minute after the change. It is the idle run if the probes that only read had failed.
	Plain Mode = "plain"
	// Remote is doctor on the workstation, which has only a kubeconfig.
	Remote Mode = "remote"
	// Probing is doctor --probe.
	Probing Mode = "probe"
	// Recalling is a replay of the plain run, with the cluster's healthy run as its baseline.
	Recalling Mode = "recall"
)

// An Answer is what is graded of a report.
type Answer struct {
	Exit      int                 `json:"exit"`
	Functions map[Function]string `json:"functions,omitempty"`
	Problems  []Problem           `json:"problems,omitempty"`
	// Error is set if there was no report.
	Error string `json:"error,omitempty"`
	// After is the number of seconds from the change to the start of the run.
	After int `json:"after"`
	// Saved is the path of the report and the capture, without .json and .tar.gz.
	Saved string `json:"saved"`
}

// A Problem is one of a report.
type Problem struct {
	Check      string `json:"check"`
	Target     string `json:"target"`
	Summary    string `json:"summary"`
	Confidence string `json:"confidence"`
	// Origins are the summaries of the objects and changes that it is traced to.
	Origins []string `json:"origins,omitempty"`
	// New is set if the healthy cluster and the trial before this one did not have it.
	New bool `json:"new,omitempty"`
}

func (p Problem) key() string { return p.Check + " " + p.Target }

func (p Problem) text() string {
	return strings.Join(append([]string{p.Target, p.Summary}, p.Origins...), "\n")
}

// ParseAnswer reads a JSON report. If there is none, the answer has an Error.
func ParseAnswer(report []byte, exit int) Answer {
	var r struct {
		Functions []struct {
			Name  Function
			State string
		}
		Problems []struct {
			Check, Target, Summary, Confidence string
			Origins                            []struct {
				Summary  string
				Possible bool
			}
		}
	}
	a := Answer{Exit: exit, Functions: map[Function]string{}}
	if err := json.Unmarshal(report, &r); err != nil {
		a.Error = fmt.Sprintf("exit code %d and no report: %v", exit, err)
		return a
	}
	for _, f := range r.Functions {
		a.Functions[f.Name] = f.State
	}
	for _, p := range r.Problems {
		problem := Problem{Check: p.Check, Target: p.Target, Summary: p.Summary, Confidence: p.Confidence}
		for _, o := range p.Origins {
			if !o.Possible {
				problem.Origins = append(problem.Origins, o.Summary)
			}
		}
		a.Problems = append(a.Problems, problem)
	}
	return a
}

// A Grade compares an answer with the change and with what the probes found.
type Grade struct {
	// Function is set if a broken function fails or is impaired, and none that works fails.
	Function bool
	ExitZero bool
	// First and TopThree say where a problem names the change.
	First, TopThree bool
	// WrongConfirmed is set if the first problem is confirmed and does not name it.
	WrongConfirmed bool
}

// Grade grades the answer to a breaking change.
func (t Trial) Grade(a Answer) Grade {
	noticed := func(f Function) bool { return slices.Contains(a.failing(), f) }
	// A policy that breaks something is a failure of admission, even if it lets the probes' own requests pass.
	falselyFails := func(f Function) bool { return a.Functions[f] == "fails" && (f != Admit || t.Kind != Admission) }
	at := slices.IndexFunc(a.Problems, func(p Problem) bool { return t.Names.In(p.text()) })
	return Grade{
		Function:       slices.ContainsFunc(t.Broken, noticed) && !slices.ContainsFunc(t.Working, falselyFails),
		ExitZero:       a.Exit == 0,
		First:          at == 0,
		TopThree:       at >= 0 && at < 3,
		WrongConfirmed: at != 0 && len(a.Problems) > 0 && a.Problems[0].Confidence == "confirmed",
	}
}
