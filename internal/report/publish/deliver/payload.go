package deliver

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report"
)

// PayloadVersion is of the document that a webhook gets. Within it, fields are
// only added.
const PayloadVersion = "1"

// A Payload is what a webhook gets of a run.
type Payload struct {
	SchemaVersion string `json:"schemaVersion"`
	Kind          string `json:"kind"` // "ktriage.report"
	// Key is the Idempotency-Key. It is the same for each delivery of the same changes.
	Key string `json:"key"`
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
	// Access is "lost" once when the cluster can no longer be checked, and "restored" once when it can again.
	// It is "resumed" after missing runs, if the series cannot record whether they were locked out.
	Access Access `json:"access,omitempty"`
	// Server is the address of the API server, as several clusters can have one name.
	Server string `json:"server,omitempty"`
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
	// ID names the problem for ktriage accept. Incident is the same in all announcements of one incident, even if the ID changes.
	ID       string `json:"id,omitempty"`
	Incident string `json:"incident,omitempty"`
	// Key is the same for each delivery of this change, whatever else is sent with it. A problem that has not changed has none.
	Key string `json:"key,omitempty"`
	// About names the workloads of the incident, if the headline covers others too.
	About string `json:"about,omitempty"`
	// New is "new" or "worse" of what the run before did not tell, or told as less
	// bad, else empty.
	New      report.ChangeKind `json:"new,omitempty"`
	Symptoms int               `json:"symptoms"` // verdicts that it explains
	// Next is the command that shows its evidence and its steps.
	Next string `json:"next,omitempty"`
	// FixCommand applies its repair, if ktriage has one.
	FixCommand string          `json:"fixCommand,omitempty"`
	Periods    []report.Period `json:"periods,omitempty"` // in Episodes only
}

// maxListed is how many problems a payload lists: it is for a message to people.
const maxListed = 100

// ForWebhook makes what a webhook gets of a report, after [Track]. Before may be nil.
func ForWebhook(r, before *report.Report, u Update) Payload {
	p := Payload{
		SchemaVersion: PayloadVersion, Kind: "ktriage.report", Parse: "none", Tool: r.Tool, Cluster: r.Cluster.Name, StartedAt: r.StartedAt, Status: r.Status, Totals: r.Totals,
		Problems: []PayloadProblem{}, Gone: listedIncidents(r, u.Gone), Unseen: listedIncidents(r, u.Unseen), Episodes: []PayloadProblem{}, Compared: before != nil,
		Access: u.Access, Server: serverAddress(r.Cluster.Server), Key: u.key(r),
	}
	problems := slices.Clone(r.Problems)
	for _, n := range u.News {
		if !slices.ContainsFunc(problems, n.Is) { // its delivery had failed, and this run cannot see it
			problems = append(problems, n.Problem)
		}
	}
	for _, x := range problems[:min(len(problems), maxListed)] {
		p.Problems = append(p.Problems, listedPresent(r, x, u.News))
	}
	for _, e := range u.Episodes[:min(len(u.Episodes), maxListed)] {
		o := listed(r, e.Problem)
		o.Periods, o.Incident, o.Key = e.New, e.ID, e.Key
		p.Episodes = append(p.Episodes, o)
	}
	p.Left = len(problems) - len(p.Problems) + len(u.Episodes) - len(p.Episodes)
	p.Text = chat(r, before, u)
	return p
}

func listed(r *report.Report, x report.Problem) PayloadProblem {
	f := faultOf(r, x)
	return PayloadProblem{Check: f.check, Target: f.target, Status: x.Status, Headline: f.headline(), Summary: f.summary(), Symptoms: len(x.Symptoms), ID: x.ID}
}

func listedPresent(r *report.Report, x report.Problem, news []News) PayloadProblem {
	o := listed(r, x)
	o.FixCommand, o.Next = x.FixCommand, r.WithFlags("ktriage doctor")
	isOwn := func(y report.Incident) bool { return y.State == report.IncidentOpen && y.Problem.Is(x) }
	if i := slices.IndexFunc(news, func(n News) bool { return n.Is(x) }); i >= 0 {
		o.New, o.Incident, o.About, o.Key = news[i].Kind, news[i].Incident.ID, scope(news[i].Incident), news[i].Key
	} else if i := slices.IndexFunc(r.Tracking.Incidents, isOwn); i >= 0 {
		o.Incident = r.Tracking.Incidents[i].ID
	}
	return o
}

func listedIncidents(r *report.Report, all []Closed) []PayloadProblem {
	out := []PayloadProblem{}
	for _, x := range all {
		o := listed(r, x.Problem)
		o.Status, o.Incident, o.About, o.Symptoms, o.Key = x.Worst, x.ID, scope(x.Incident), len(x.Problem.Effects), x.Key
		out = append(out, o)
	}
	return out
}

// Changed reports whether there is something in a payload that the run before
// did not tell.
func (p Payload) Changed() bool {
	if !p.Compared || p.Access != "" || len(p.Gone)+len(p.Unseen)+len(p.Episodes)+p.Left > 0 {
		return true
	}
	for _, x := range p.Problems {
		if x.New != "" {
			return true
		}
	}
	return false
}
