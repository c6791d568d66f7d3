package report

import (
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
)

// Changes are the differences from an earlier report.
type Changes struct {
	SchemaVersion string `json:"schemaVersion"`
	From          Side   `json:"from"`
	To            Side   `json:"to"`
	// Differs is set if the second report is not a newer one of the same cluster. No problem is gone then.
	Differs string        `json:"differs,omitempty"`
	Status  checks.Status `json:"status"` // the worst of what is new, worse or unseen
	Changes []Change      `json:"changes"`
	// Settings lists the changes of settings and objects, as far as both runs saw them, and the rates and latencies that have risen.
	Settings []healthy.Change `json:"settings,omitempty"`
	Same     int              `json:"same"` // warning and critical findings that are unchanged
}

// A Side is one of the two reports.
type Side struct {
	Cluster   string        `json:"cluster"`
	Source    string        `json:"source"`
	Tool      string        `json:"tool"`
	StartedAt time.Time     `json:"startedAt"`
	Status    checks.Status `json:"status"`
}

// A ChangeKind says how a verdict changed.
type ChangeKind string

// The kinds of change, in the order in which they are told.
const (
	NewTrouble ChangeKind = "new"    // trouble where the earlier report told none
	Worse      ChangeKind = "worse"  // a warning that has become critical
	Unseen     ChangeKind = "unseen" // judged before, and not now: neither gone nor better
	Better     ChangeKind = "better" // critical before, a warning now
	Gone       ChangeKind = "gone"   // trouble that was looked for again, and is no more
	Seen       ChangeKind = "seen"   // not known before, and no trouble now
)

// A Change is one finding that differs from the earlier report.
type Change struct {
	Kind      ChangeKind           `json:"kind"`
	Check     checks.ID            `json:"check"`
	Component collectors.Component `json:"component"`
	Target    collectors.Target    `json:"target"`
	// Problem is the ID of the problem whose cause the finding is, if that problem has changed in this way.
	Problem string `json:"problem,omitempty"`
	// Before and After are omitted if that report has no such finding.
	Before *Verdict `json:"before,omitempty"`
	After  *Verdict `json:"after,omitempty"`
	// Of is set for a symptom that changed with its problem:
	// the problem's position among the changes, counted from 1.
	Of int `json:"of,omitempty"`
	// Note explains the change.
	Note string `json:"note,omitempty"`
}

// A Verdict is the status and summary of one finding.
type Verdict struct {
	Status  checks.Status `json:"status"`
	Summary string        `json:"summary"`
	// Headline names the subject and the cause. It is empty in a saved document.
	Headline string `json:"-"`
}

// Side is the report as one side of changes.
func (r *Report) Side() Side {
	return Side{r.Cluster.Name, r.Source, r.Tool.Version, r.StartedAt, r.Status}
}
