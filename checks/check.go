package checks

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
)

// Status is a verdict. Its zero value is Unknown: nothing is green by default.
type Status int

// The statuses. OutOfScope says that the thing does not exist here, or is
// hidden from everyone; Info is advice, which is shown on request only. No check
// says Suppressed: that is a verdict which the user has said to know, with a
// reason and until when.
const (
	Unknown Status = iota
	OutOfScope
	OK
	Info
	Warning
	Critical
	Suppressed
)

var statuses = [...]string{"unknown", "outOfScope", "ok", "info", "warning", "critical", "suppressed"}

// String returns the status as reports spell it.
func (s Status) String() string { return statuses[s] }

// MarshalJSON writes the status as its string.
func (s Status) MarshalJSON() ([]byte, error) { return json.Marshal(s.String()) }

// UnmarshalJSON reads a status's string.
func (s *Status) UnmarshalJSON(b []byte) error {
	var name string
	if err := json.Unmarshal(b, &name); err != nil {
		return err
	}
	i := slices.Index(statuses[:], name)
	if i < 0 {
		return fmt.Errorf("unknown status %q", name)
	}
	*s = Status(i)
	return nil
}

// Bad reports whether the status is trouble that was seen.
func (s Status) Bad() bool { return s == Warning || s == Critical }

// Severity orders statuses by how much they matter to a report: critical,
// unknown, warning, info, suppressed, ok, out of scope.
func (s Status) Severity() int {
	return [...]int{Unknown: 5, OutOfScope: 0, OK: 1, Suppressed: 2, Info: 3, Warning: 4, Critical: 6}[s]
}

// An ID names a check for ever; a retired ID is never used again.
type ID string

// A Check is one rule.
type Check struct {
	ID        ID                   // "etcd-db-quota-usage"
	Component collectors.Component // whom it judges
	Title     string               // the healthy state, as a sentence: "every etcd database has room below its quota"
	Doc       string               // the Markdown page beside the check's source
	Needs     []collectors.Any     // the facts that Run reads
	Remedies  []Remedy             // what to do about a finding, the next command first
	Run       func(*Pass)

	// Observes is the condition that a warning or critical finding shows to be
	// present, and an OK finding to be absent. [Verdict.Observes] overrides it.
	Observes condition.Kind
	// Logged says that the check reads messages, such as logs or events. Its
	// findings rank below the present state, and its OK rules nothing out.
	Logged bool

	// Thresholds are the numbers that Run judges by and that the configuration
	// can move, in the order in which the page tells them.
	Thresholds []*Threshold

	// Deep says that it asks for much more than a few numbers, so that it is
	// run on demand only.
	Deep bool
}

// Evidence is one number or text that supports a finding.
type Evidence struct {
	Fact   string            `json:"fact"`
	Target collectors.Target `json:"target"`
	Field  string            `json:"field"`
	Value  string            `json:"value"`
	Limit  string            `json:"limit,omitempty"`
	Source string            `json:"source,omitempty"` // where the limit comes from
	Floor  bool              `json:"floor,omitempty"`  // the limit is a minimum
}

// A Finding is one verdict on one target.
type Finding struct {
	Check    ID
	Target   collectors.Target
	Status   Status
	Summary  string          // the Description in one line
	Gap      *collectors.Gap // set if and only if Status is Unknown or OutOfScope
	Evidence []Evidence
	// Numbers are measurements in base units (seconds, bytes, ratios), by
	// name, on which links between findings are made.
	Numbers map[string]float64
	// Marks are facts about the finding on which links are made: "leader",
	// "write-path", "reason=ErrX".
	Marks []string
	// Thin is set where the finding rests on too few observations to be sure.
	// If it is OK, it rules no cause out.
	Thin bool
	// Shortfall is, for a thin finding, how many times as long the window must be for
	// its status to change if everything continues at its rate. Zero means that any
	// longer window may change it. The window grows only if it can grow that far.
	Shortfall float64
	// Observation is what the diagnosis reads, along with Marks and Numbers.
	Observation condition.Observation
	// Episodes are the periods in which the condition held, oldest first, if its source has times.
	Episodes []condition.Interval
	// Remedies are specific to this finding. They come before those of its
	// check, or replace them if OwnRemediesOnly is set.
	Remedies        []Remedy
	OwnRemediesOnly bool
	// Formerly lists what earlier releases called the target. Suppressions match these too.
	Formerly []collectors.Target
	// Viewpoint is the node that it was observed from, in a run with several viewpoints. It is empty for the workstation.
	Viewpoint string
	// Revisions lists what the diagnosis changed after the check ran, oldest first. Checks leave it empty.
	Revisions []Revision
	// Attached are the typed values that a stage has left for a later one. See [Verdict.Attach].
	Attached []any `json:"-"`

	Description
}

// Marked reports whether the finding carries a mark.
func (f Finding) Marked(m string) bool { return slices.Contains(f.Marks, m) }

// Number returns a measurement, or 0.
func (f Finding) Number(name string) float64 { return f.Numbers[name] }

// Level tells the status of a number that is bad from warn on and worse from
// critical on, and which of the two limits it is to be shown with.
func Level(x, warn, critical float64) (Status, float64) {
	switch {
	case x >= critical:
		return Critical, critical
	case x >= warn:
		return Warning, warn
	}
	return OK, warn
}
