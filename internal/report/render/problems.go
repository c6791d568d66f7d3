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
	"github.com/ktriage/ktriage/internal/edit"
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
	ID         string              `json:"id,omitempty"` // for ktriage accept and --wait-for
	Check      checks.ID           `json:"check"`
	Target     collectors.Target   `json:"target"`
	Status     checks.Status       `json:"status"`
	Headline   string              `json:"headline"`
	Summary    string              `json:"summary"`
	State      condition.Phase     `json:"state,omitempty"`
	LastSeen   time.Time           `json:"lastSeen,omitzero"`
	Impact     impact.Level        `json:"impact,omitempty"`
	Confidence diagnose.Confidence `json:"confidence,omitempty"`
	Steps      []briefStep         `json:"steps,omitempty"`
	NoRepair   string              `json:"noRepair,omitempty"`
	FixCommand string              `json:"fixCommand,omitempty"`
}

type briefStep struct {
	report.Remedy
	// Irreversible is set if the step deletes data that no undo brings back.
	Irreversible bool `json:"irreversible,omitempty"`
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
		out = append(out, brief{p.ID, p.Check, p.Target, p.Status, p.Headline(), p.Summary, p.State, p.LastSeen, p.Impact, p.Confidence, briefSteps(p), p.NoRepair, p.FixCommand})
	}
	return out
}

func briefSteps(p report.Problem) (steps []briefStep) {
	for i, remedy := range p.Steps() {
		step := briefStep{remedy, isIrreversible(remedy)}
		step.Parts = nil // they repeat the title
		if step.Irreversible {
			step.Undo = ""
		}
		if step.Then && i > 0 && steps[i-1].Decision { // a script that skips a repair must skip all of it
			step.Decision = true
		}
		steps = append(steps, step)
	}
	return steps
}

// erasingRecipes delete etcd's history, Events or a member.
var erasingRecipes = []edit.RecipeID{edit.Compact, edit.EndNoSpace, edit.PruneEvents, edit.RemoveMember, edit.ReplaceMember}

func isIrreversible(r report.Remedy) bool {
	return (r.Risk == checks.Dangerous && r.Undo == "") || slices.Contains(erasingRecipes, edit.RecipeID(r.Recipe))
}
