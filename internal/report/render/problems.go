package render

import (
	"io"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
)

// The bounds of the short document.
const (
	mostProblems = 5
	mostEnded    = 3
	mostReasons  = 3
)

// A digest is the short JSON document. Its fields have the names and meanings of the report's, and are only added to.
type digest struct {
	SchemaVersion string           `json:"schemaVersion"`
	Kind          string           `json:"kind"`
	Cluster       string           `json:"cluster"`
	StartedAt     time.Time        `json:"startedAt"`
	Status        checks.Status    `json:"status"`
	Answer        *answer.Answer   `json:"answer,omitempty"` // what the default text says
	Totals        report.Totals    `json:"totals"`
	Problems      []brief          `json:"problems"`
	Ended         []brief          `json:"ended,omitempty"`
	Left          int              `json:"left,omitempty"`    // problems that are not listed, other than ended ones
	Unknown       []string         `json:"unknown,omitempty"` // the main reasons why findings are unknown
	Skipped       []report.Skipped `json:"skipped,omitempty"` // the first of the files that were not read
	Upgrade       *report.Upgrade  `json:"upgrade,omitempty"`
}

type brief struct {
	Check      checks.ID           `json:"check"`
	Target     collectors.Target   `json:"target"`
	Status     checks.Status       `json:"status"`
	Headline   string              `json:"headline"`
	Summary    string              `json:"summary"`
	State      condition.Phase     `json:"state,omitempty"`
	LastSeen   time.Time           `json:"lastSeen,omitzero"`
	Impact     impact.Level        `json:"impact,omitempty"`
	Confidence diagnose.Confidence `json:"confidence,omitempty"`
	Steps      []report.Remedy     `json:"steps,omitempty"`
	NoRepair   string              `json:"noRepair,omitempty"`
	FixCommand string              `json:"fixCommand,omitempty"`
}

// Problems writes only the problems of a report as JSON, with their first steps.
func Problems(w io.Writer, r *report.Report) error {
	d := digest{
		SchemaVersion: report.SchemaVersion, Kind: "ktriage.problems", Cluster: r.Cluster.Name, StartedAt: r.StartedAt, Status: r.Status, Totals: r.Totals,
		Problems: briefs(r.Problems, mostProblems), Ended: briefs(r.Ended, mostEnded), Left: max(0, len(r.Problems)-mostProblems),
	}
	if r.Upgrade != nil { // its hops refer to every problem
		d.Upgrade, d.Problems, d.Left = r.Upgrade, briefs(r.Problems, len(r.Problems)), 0
	} else {
		d.Answer = new(answer.Of(r, answer.Brief))
		if d.Left > 0 {
			d.Answer.Rows[answer.Also] = d.Answer.Rows[answer.Also][:mostProblems-1]
		}
		for i, line := range d.Answer.Rows[answer.Also] { // this document has their steps
			d.Answer.Rows[answer.Also][i].Text = strings.TrimSuffix(line.Text, answer.PointerToSteps)
		}
	}
	for _, l := range r.Lacks() {
		if len(d.Unknown) < mostReasons {
			d.Unknown = append(d.Unknown, collectors.OneLine(l.Detail, 200))
		}
	}
	if r.Input != nil {
		d.Skipped = r.Input.Skipped[:min(mostReasons, len(r.Input.Skipped))]
	}
	b, err := ToJSON(d)
	if err == nil {
		_, err = w.Write(b)
	}
	return err
}

func briefs(ps []report.Problem, most int) []brief {
	out := []brief{}
	for _, p := range ps[:min(most, len(ps))] {
		steps := slices.Clone(p.Steps())
		for i := range steps {
			steps[i].Parts = nil // they repeat the title
		}
		out = append(out, brief{p.Check, p.Target, p.Status, p.Headline(), p.Summary, p.State, p.LastSeen, p.Impact, p.Confidence, steps, p.NoRepair, p.FixCommand})
	}
	return out
}
