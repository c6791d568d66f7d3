package report

import (
	"fmt"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/report/vitals"
)

// Input describes the files that a run read.
type Input struct {
	Read []string `json:"read"`
	// Skipped lists the files that were read in part, then those that were not read.
	Skipped []Skipped `json:"skipped"`
	// Incomplete is set if reading ended early. The status is then never ok.
	Incomplete bool `json:"incomplete,omitempty"`
	// LostObjects names the files with a list of nodes or pods that could not be read.
	LostObjects []string `json:"lostObjects,omitempty"`
	// Excerpt is set for a few chosen files, as opposed to a bundle.
	Excerpt bool `json:"excerpt,omitempty"`
	// WithCapture is set if the files supplement a capture.
	WithCapture bool `json:"withCapture,omitempty"`
	// Databases is set if the input has only etcd snapshots or database files. The report is then about those, and not about a cluster.
	Databases []Database `json:"databases,omitempty"`
	// Since and Until bound the period that was diagnosed.
	Since *time.Time `json:"since,omitempty"`
	Until *time.Time `json:"until,omitempty"`
	// Collect lists the commands whose output would add most to the diagnosis.
	Collect []string `json:"collect,omitempty"`
	// Assumes is the distribution that some of those commands are for, if none was recognised.
	Assumes string `json:"assumes,omitempty"`
}

// A Database is an etcd snapshot, or a copy of a member's database file.
type Database struct {
	Name string `json:"name"`
	// Revision and Keys are 0 if the file is too damaged to read.
	Revision int64 `json:"revision"`
	Keys     int64 `json:"keys"`
	// HasChecksum is set for a snapshot. A copy of a member's file has none.
	HasChecksum bool `json:"hasChecksum"`
}

// Skipped is a file, or a part of one, that was not read.
type Skipped struct {
	File   string `json:"file"`
	Reason string `json:"reason"`
}

func (s Skipped) String() string {
	if why, isPartial := strings.CutPrefix(s.Reason, "in part: "); isPartial {
		return s.File + " was read only in part (" + why + ")"
	}
	return s.File + ": " + s.Reason
}

// SetInput adds the files to a finished report.
func (r *Report) SetInput(in Input) {
	in = redact.Output(in)
	r.Input = &in
	if in.Incomplete && r.Status.Severity() < checks.Unknown.Severity() {
		r.Status = checks.Unknown
	}
}

// Unreadable is the report of a run that could read none of its input.
func Unreadable(version, source string, at time.Time, skipped []Skipped) *Report {
	source, skipped = redact.Output(source), redact.Output(skipped)
	return &Report{
		SchemaVersion: SchemaVersion, Tool: Tool{version}, Source: source, StartedAt: at.UTC(), Status: checks.Unknown,
		Cluster: Cluster{Mode: "nothing", Distribution: "unknown", Reached: []Reached{}},
		Vitals:  []vitals.Vital{}, Problems: []Problem{}, Findings: []Finding{},
		Input: &Input{Read: []string{}, Skipped: skipped, Incomplete: true},
	}
}

// FromFiles reports whether files are all that the run saw.
func (r *Report) FromFiles() bool { return r.Input != nil && !r.Input.WithCapture }

// IsOfDatabases reports whether etcd's files are all that the run saw.
func (r *Report) IsOfDatabases() bool { return r.Input != nil && len(r.Input.Databases) > 0 }

// SkippedInput returns what was not read, or nil if the run read no files.
func (r *Report) SkippedInput() []Skipped {
	if r.Input == nil {
		return nil
	}
	return r.Input.Skipped
}

// Caveat is what a reader must know before any problem, or "".
func (r *Report) Caveat() string {
	if r.Input == nil || len(r.Input.LostObjects) == 0 {
		return ""
	}
	return "nodes or pods could not be read from " + checks.List(r.Input.LostObjects, 2) + ", so the diagnosis may miss the cause"
}

// Coverage says in one line how many checks the input allowed.
func (r *Report) Coverage() string {
	all, evaluated := map[checks.ID]bool{}, map[checks.ID]bool{}
	for _, f := range r.Findings {
		all[f.Check] = true
		if f.Status != checks.Unknown && f.Status != checks.OutOfScope {
			evaluated[f.Check] = true
		}
	}
	return fmt.Sprintf("only %d of %s could run on this input", len(evaluated), checks.Count(len(all), "check"))
}

// Period describes Since and Until, or returns "" if neither is set.
func (in *Input) Period() string {
	switch {
	case in.Since != nil && in.Until != nil:
		return in.Since.Format(time.RFC3339) + " to " + in.Until.Format(time.RFC3339)
	case in.Since != nil:
		return "since " + in.Since.Format(time.RFC3339)
	case in.Until != nil:
		return "until " + in.Until.Format(time.RFC3339)
	}
	return ""
}
