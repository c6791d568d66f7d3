package report

import (
	"time"

	"github.com/ktriage/ktriage/checks"
)

// Tracking is what a series of scheduled runs remembers of its problems. Its contents are not a contract.
type Tracking struct {
	// Cluster is what this run and those before it knew of their cluster.
	Cluster ClusterRef `json:"cluster,omitzero"`
	// Serial grows with each change of a store. Unlike the time of a run, it does not depend on a clock.
	Serial int `json:"serial,omitempty"`
	// Aside is set if the run has not become the latest of its store, because it is older or of another cluster.
	Aside bool `json:"aside,omitempty"`
	// Receivers are those to which the series announces.
	Receivers []Receiver `json:"receivers,omitempty"`
	Incidents []Incident `json:"incidents,omitempty"`
	// Blind is set from a run that cannot check the cluster until one that can. ToldBlind are the receivers who last heard that it cannot.
	Blind     bool       `json:"blind,omitempty"`
	ToldBlind []Receiver `json:"toldBlind,omitempty"`
	// BlindKey is the key of the last change of Blind.
	BlindKey string `json:"blindKey,omitempty"`
	// Cadence is kept only by a series whose runs cannot store their report while they are locked out.
	Cadence Cadence `json:"cadence,omitzero"`
}

// IsAside reports whether a scheduled run has not become the latest of its store.
func (r *Report) IsAside() bool { return r.Tracking != nil && r.Tracking.Aside }

// A Cadence is when the runs of a series have stored their reports.
type Cadence struct {
	// Runs are the starts of the last few, oldest first.
	Runs []time.Time `json:"runs,omitempty"`
	// Pauses are the unusually long times between two runs, for a week.
	Pauses []Period `json:"pauses,omitempty"`
	// Untold is the last unscheduled pause, until the webhook has been told of it.
	Untold *Period `json:"untold,omitempty"`
}

// A Receiver is a destination of announcements.
type Receiver string

// The receivers.
const (
	ToWebhook Receiver = "webhook"
	ToEvents  Receiver = "events"
)

// An Incident is a problem from the run that first found it to the run that found it gone.
type Incident struct {
	// ID stays the same even if the ID of its problem changes.
	ID    string        `json:"id"`
	State IncidentState `json:"state"`
	// Since is the first run that had it, and Until the last one or, once it has ended, the first one without it.
	Since time.Time `json:"since"`
	Until time.Time `json:"until"`
	// Worst is its worst status of the last day or so, and WorstAt the last run that had that status.
	Worst   checks.Status `json:"worst"`
	WorstAt time.Time     `json:"worstAt,omitzero"`
	// SpreadAt is when it was last announced to have reached further nodes or components.
	SpreadAt time.Time `json:"spreadAt,omitzero"`
	// FailedAt is the last run in which it made work fail.
	FailedAt time.Time `json:"failedAt,omitzero"`
	// Exceeded is set if it was announced because it is worse or wider than its acceptance.
	Exceeded bool `json:"exceeded,omitempty"`
	// Parts are those of its problem that belong to it.
	Parts []Identity `json:"parts,omitempty"`
	// Problem is a short form of the problem in the last run that had it.
	Problem Problem `json:"problem"`
	// Basis is what showed it in that run. Older reports have none.
	Basis Basis `json:"basis,omitzero"`
	// Owed is what each receiver has not been sent yet.
	Owed map[Receiver]Notice `json:"owed,omitempty"`
	// Keys identify those notices, so that a repeated delivery can be recognised.
	Keys map[Receiver]string `json:"keys,omitempty"`
}

// An IncidentState says what the last run knew of an incident.
type IncidentState string

// The states.
const (
	IncidentOpen     IncidentState = "open"
	IncidentAccepted IncidentState = "accepted"
	IncidentUnseen   IncidentState = "unseen" // the data that showed it was not read again
	IncidentEnded    IncidentState = "ended"
)

// A Notice is one announcement of an incident.
type Notice string

// The notices.
const (
	NoticeNew     Notice = "new"
	NoticeWorse   Notice = "worse"
	NoticeUnseen  Notice = "unseen"
	NoticeGone    Notice = "gone"
	NoticeEpisode Notice = "episode" // it began and ended, or came back, between two deliveries
)

// Brief returns what identifies and describes the problem, without its evidence, symptoms and steps.
func (p Problem) Brief() Problem {
	const mostPeriods = 10
	return Problem{
		Check: p.Check, Component: p.Component, Target: p.Target, Status: p.Status, Summary: p.Summary, Description: p.Description,
		ID: p.ID, Identity: p.Identity, Parts: p.Parts, Effects: p.Effects,
		State: p.State, CauseEnded: p.CauseEnded, FirstSeen: p.FirstSeen, LastSeen: p.LastSeen, Periods: p.Periods[max(0, len(p.Periods)-mostPeriods):],
		Impact: p.Impact, Work: p.Work, Affected: p.Affected, Condition: p.Condition, Confidence: p.Confidence, Doc: p.Doc,
		Evidence: []checks.Evidence{}, Symptoms: []Symptom{}, AlsoPossible: []Also{}, Remedies: []Remedy{},
	}
}

// Is reports whether two values stand for the same problem of one report.
func (p Problem) Is(other Problem) bool {
	return p.ID == other.ID && p.Check == other.Check && p.Target.Is(other.Target)
}

// AllParts returns the problem's parts. In an older report, its identity is the only one, or there is none.
func (p Problem) AllParts() []Identity {
	if len(p.Parts) == 0 && p.Identity != (Identity{}) {
		return []Identity{p.Identity}
	}
	return p.Parts
}
