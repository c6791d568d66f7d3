package deliver

import (
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/diff"
)

// PayloadVersion is of the document that a webhook gets. Within it, fields are
// only added.
const PayloadVersion = "1"

// A Payload is what a webhook gets of a run.
type Payload struct {
	SchemaVersion string `json:"schemaVersion"`
	Kind          string `json:"kind"` // "ktriage.report"
	// Text is the message that Slack-compatible receivers post. Parse is "none",
	// which keeps Slack from linking the host names in it.
	Text      string           `json:"text"`
	Parse     string           `json:"parse"`
	Tool      report.Tool      `json:"tool"`
	Cluster   string           `json:"cluster"`
	StartedAt time.Time        `json:"startedAt"`
	Status    checks.Status    `json:"status"`
	Totals    report.Totals    `json:"totals"`
	Problems  []PayloadProblem `json:"problems"`
	// Compared says that there was an earlier run to compare with. Without one,
	// all problems are new, and nothing is gone.
	Compared bool `json:"compared"`
	// Gone are the problems that the run before told, and that are no more;
	// Unseen those that cannot be judged now.
	Gone   []PayloadProblem `json:"gone"`
	Unseen []PayloadProblem `json:"unseen"`
	// Episodes are the problems that came and went since the run before, or
	// recurred, with the periods that no earlier run reported.
	Episodes []PayloadProblem `json:"episodes"`
	// Left says how many problems are not listed, for the sake of size.
	Left int `json:"left,omitempty"`
}

// A PayloadProblem is a problem as a webhook gets it.
type PayloadProblem struct {
	Check    checks.ID         `json:"check"`
	Target   collectors.Target `json:"target"`
	Status   checks.Status     `json:"status"`
	Headline string            `json:"headline"`
	Summary  string            `json:"summary"`
	// New is "new" or "worse" of what the run before did not tell, or told as less
	// bad, else empty.
	New      report.ChangeKind `json:"new,omitempty"`
	Symptoms int               `json:"symptoms"` // verdicts that it explains
	// Next is the first command that the report names for it.
	Next    string          `json:"next,omitempty"`
	Periods []report.Period `json:"periods,omitempty"` // in Episodes only
}

// maxListed is how many problems a payload lists: it is for a message to people.
const maxListed = 100

// ForWebhook makes what a webhook gets of a report. Before may be nil.
func ForWebhook(r, before *report.Report) Payload {
	p := Payload{
		SchemaVersion: PayloadVersion, Kind: "ktriage.report", Parse: "none", Tool: r.Tool, Cluster: r.Cluster.Name, StartedAt: r.StartedAt, Status: r.Status, Totals: r.Totals,
		Problems: []PayloadProblem{}, Gone: []PayloadProblem{}, Unseen: []PayloadProblem{}, Episodes: []PayloadProblem{}, Compared: before != nil,
	}
	news, episodes := Of(r, before), Episodes(r, before)
	kinds := map[[2]string]report.ChangeKind{}
	for _, n := range news {
		kinds[[2]string{string(n.Check), n.Target.String()}] = n.Kind
	}
	for _, x := range r.Problems[:min(len(r.Problems), maxListed)] {
		o := listed(x)
		o.New = kinds[[2]string{string(x.Check), x.Target.String()}]
		if steps := x.Steps(); len(steps) > 0 {
			o.Next = steps[0].Command
		}
		p.Problems = append(p.Problems, o)
	}
	for _, e := range episodes[:min(len(episodes), maxListed)] {
		o := listed(e.Problem)
		o.Periods = e.New
		p.Episodes = append(p.Episodes, o)
	}
	p.Left = len(r.Problems) - len(p.Problems) + len(episodes) - len(p.Episodes)
	if before != nil {
		p.addPast(r, before)
	}
	p.Text = chat(r, before, news, episodes, p.Gone, p.Unseen)
	return p
}

func listed(x report.Problem) PayloadProblem {
	return PayloadProblem{Check: x.Check, Target: x.Target, Status: x.Status, Headline: x.Headline(), Summary: x.Summary, Symptoms: len(x.Symptoms)}
}

// addPast adds the problems of the run before that are gone or unknown now.
func (p *Payload) addPast(r, before *report.Report) {
	was := map[[2]string]report.Problem{}
	for _, x := range before.Problems {
		was[[2]string{string(x.Check), x.Target.String()}] = x
	}
	for _, c := range diff.Compare(before, r).Changes {
		switch x, ok := was[[2]string{string(c.Check), c.Target.String()}]; {
		case ok && c.Kind == report.Gone:
			p.Gone = append(p.Gone, listed(x))
		case ok && c.Kind == report.Unseen:
			p.Unseen = append(p.Unseen, listed(x))
		}
	}
}

// Changed reports whether there is something in a payload that the run before
// did not tell.
func (p Payload) Changed() bool {
	if !p.Compared || len(p.Gone)+len(p.Unseen)+len(p.Episodes)+p.Left > 0 {
		return true
	}
	for _, x := range p.Problems {
		if x.New != "" {
			return true
		}
	}
	return false
}
