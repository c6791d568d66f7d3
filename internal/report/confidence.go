package report

import (
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/impact"
)

// A Candidate is a possible cause that was neither observed nor ruled out.
type Candidate struct {
	Condition   condition.Kind    `json:"condition"`
	Description string            `json:"description"`
	Program     condition.Program `json:"program,omitempty"`
	Node        string            `json:"node,omitempty"`
}

// assess records how sure the diagnosis is. Without a confirmed cause it adds the candidates.
func (p *Problem) assess(d diagnose.Problem) {
	p.Condition, p.Confidence, p.Because = d.Condition, d.Confidence, d.Confidence.Label()
	if d.Confidence == diagnose.Risk && d.Impact.Level == impact.Imminent {
		p.Because += " yet"
	}
	if clients := d.RejectedClients(); len(clients) > 0 {
		p.Summary += "; rejected with 401: " + checks.List(clients, 3)
	}
	if x := d.Shared; x.What != "" {
		p.Summary += "; several failures began together at " + x.Since.UTC().Format(time.TimeOnly) + " UTC and share " + x.What
	}
	if d.Confidence == diagnose.Confirmed {
		return
	}
	if d.Recurring != nil {
		p.Summary += "; " + recurringLabel + d.Recurring.Summary
	}
	var descriptions []string
	for _, x := range d.Candidates {
		p.Candidates = append(p.Candidates, Candidate{x.Kind, x.Description, x.Entity.Program, x.Entity.Node})
		p.Unseen = append(p.Unseen, Hidden{x.Description, x.Unobserved})
		descriptions = append(descriptions, x.Description)
	}
	if len(descriptions) > 0 {
		p.Because += "; not ruled out: " + strings.Join(descriptions, ", ")
	}
}

// recurringLabel introduces the log message that says more about a problem than its own finding.
const recurringLabel = "recurring in the log: "
