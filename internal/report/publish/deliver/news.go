// Package deliver makes of a report what is sent elsewhere: Kubernetes Events, a
// ConfigMap, the payload of a webhook, a report of OpenReports. It is pure; who
// sends is another.
//
// Each incident is announced when it starts, if it gets worse, and when it ends. [Track] records in the report what each
// receiver is owed, and [Settle] clears that after a delivery. A stored report thus lets the next run make up for a failed
// delivery. Notices that have piled up are merged: an incident that began and ended meanwhile is sent as one episode.
package deliver

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/diff"
	"github.com/ktriage/ktriage/internal/report/incident"
)

const (
	// traces is for how long a later run can find traces of an ended incident. It is twice the default look-back.
	traces = 2 * time.Hour
	// patience is for how long an incident is kept that cannot be checked, or whose end cannot be delivered.
	patience = 7 * 24 * time.Hour
	// maxIncidents bounds the stored incidents. Those that have ended go first.
	maxIncidents = 200
)

// An Update is what one receiver is to be sent.
type Update struct {
	News     []News
	Episodes []diff.Episode
	// Gone and Unseen are the incidents that have ended, and those that can no longer be checked.
	Gone, Unseen []report.Incident
	// Access is set if the cluster can no longer be checked, or can be again.
	Access Access
}

// Access is a change in whether the runs can check the cluster.
type Access string

// The changes.
const (
	AccessLost     Access = "lost"
	AccessRestored Access = "restored"
	// AccessResumed follows a time without stored reports. Whether runs were locked out in it is not known.
	AccessResumed Access = "resumed"
)

// News is a problem that is new or worse.
type News struct {
	report.Problem
	Kind     report.ChangeKind // NewTrouble or Worse
	Incident report.Incident
	// Unsure says that its check had no result in the run before, so that it may be older.
	Unsure bool
}

// thisRun stands for the run's own summary, which is never owed anything from earlier runs.
const thisRun report.Receiver = ""

// Track makes r the successor of before, which may be nil. It returns what has changed in this run.
func Track(r, before *report.Report, receivers ...report.Receiver) Update {
	everyone := append([]report.Receiver{thisRun}, receivers...)
	var all []report.Incident
	for _, x := range incident.Follow(incident.In(before), r) {
		x.Owed = maps.Clone(x.Owed)
		maps.DeleteFunc(x.Owed, func(to report.Receiver, _ report.Notice) bool { return !slices.Contains(receivers, to) })
		owe(&x.Incident, report.Notice(x.Change), everyone)
		if x.Problem = x.Problem.Brief(); x.State == report.IncidentEnded {
			x.Basis = report.Basis{}
		}
		all = append(all, x.Incident)
	}
	for _, e := range diff.Episodes(before, r) {
		if isAnnounced(e, all) {
			continue
		}
		x := report.Incident{ID: e.ID, State: report.IncidentEnded, Since: r.StartedAt, Until: r.StartedAt, Worst: e.Status, Problem: e.Brief()}
		x.Problem.Periods = e.New
		owe(&x, report.NoticeEpisode, everyone)
		all = append(all, x)
	}
	r.Announced, r.Tracking = diff.Announced(before, r), &report.Tracking{Receivers: receivers, Incidents: all}
	r.Tracking.Blind = r.IsBlind()
	if before != nil && before.Tracking != nil {
		r.Tracking.ToldBlind, r.Tracking.Cadence = slices.Clone(before.Tracking.ToldBlind), before.Tracking.Cadence
		// An outage is announced as a problem, and does not show that the credentials work again.
		r.Tracking.Blind = r.IsBlind() || (before.Tracking.Blind && r.Sources.NoAccess != nil)
	}
	update := Owed(r, before, thisRun)
	Settle(r, thisRun)
	return update
}

// isAnnounced reports whether the notices of an incident stand for an episode.
func isAnnounced(e diff.Episode, all []report.Incident) bool {
	return slices.ContainsFunc(all, func(x report.Incident) bool {
		if e.State == condition.PhaseEnded {
			return incident.Accounts(x, e.Problem)
		}
		notice := x.Owed[thisRun]
		return x.Problem.Is(e.Problem) && (notice == report.NoticeNew || notice == report.NoticeWorse)
	})
}

// owe merges a notice, which may be empty, with the one that each receiver has not got yet.
func owe(x *report.Incident, notice report.Notice, receivers []report.Receiver) {
	if x.Owed == nil {
		x.Owed = map[report.Receiver]report.Notice{}
	}
	for _, to := range receivers {
		switch earlier := x.Owed[to]; {
		case x.State == report.IncidentAccepted, notice == "" && earlier == report.NoticeUnseen && x.State == report.IncidentOpen:
			delete(x.Owed, to)
		case notice == "", notice == report.NoticeUnseen && earlier != "":
		case earlier == report.NoticeNew && notice == report.NoticeGone:
			x.Owed[to] = report.NoticeEpisode
		case earlier != report.NoticeNew:
			x.Owed[to] = notice
		}
	}
}

// Owed returns what a receiver has not got yet, after [Track]. Before may be nil.
func Owed(r, before *report.Report, to report.Receiver) (u Update) {
	for _, x := range r.Tracking.Incidents {
		// A problem that is still listed has its steps.
		p := x.Problem
		listed := slices.Concat(r.Problems, r.Ended)
		if i := slices.IndexFunc(listed, p.Is); i >= 0 && listed[i].State == p.State {
			p = listed[i]
		}
		switch notice := x.Owed[to]; notice {
		case report.NoticeNew, report.NoticeWorse:
			u.News = append(u.News, News{p, report.ChangeKind(notice), x, notice == report.NoticeNew && wasUnknown(before, p)})
		case report.NoticeGone:
			u.Gone = append(u.Gone, x)
		case report.NoticeUnseen:
			u.Unseen = append(u.Unseen, x)
		case report.NoticeEpisode:
			u.Episodes = append(u.Episodes, episodeOf(x, p))
		}
	}
	u.News = onePerProblem(u.News, r)
	switch wasTold := slices.Contains(r.Tracking.ToldBlind, to); {
	case r.Tracking.Blind && !wasTold:
		u.Access = AccessLost
	case !r.Tracking.Blind && wasTold:
		u.Access = AccessRestored
	case to == report.ToWebhook && r.Tracking.Cadence.Untold != nil && r.Sources.NoAccess == nil:
		u.Access = AccessResumed
	}
	return u
}

func episodeOf(x report.Incident, p report.Problem) diff.Episode {
	if x.Since.Equal(x.Until) { // a run has found it in the past
		return diff.Episode{Problem: p, New: x.Problem.Periods}
	}
	p = x.Problem
	p.ID, p.State, p.Status = x.ID, condition.PhaseEnded, x.Worst
	return diff.Episode{Problem: p, New: []report.Period{{From: x.Since, To: x.Until, Approximate: true}}}
}

// onePerProblem puts news into the order of the report. If a known incident gets worse because a new one joins it, only that is news.
func onePerProblem(all []News, r *report.Report) []News {
	place := func(n News) int {
		if i := slices.IndexFunc(r.Problems, n.Is); i >= 0 {
			return i
		}
		return len(r.Problems)
	}
	slices.SortStableFunc(all, func(a, b News) int { return cmp.Or(place(a)-place(b), cmp.Compare(a.Kind, b.Kind)) })
	return slices.CompactFunc(all, func(a, b News) bool { return a.Is(b.Problem) && a.Kind != b.Kind })
}

func wasUnknown(r *report.Report, p report.Problem) bool {
	return r != nil && slices.ContainsFunc(r.Findings, func(f report.Finding) bool {
		return f.Status == checks.Unknown && f.Check == p.Check && f.Target.String() == p.Target.String()
	})
}

// Settle records that a receiver has got all that it was owed, and forgets the incidents that no longer matter.
func Settle(r *report.Report, to report.Receiver) {
	r.Tracking.ToldBlind = slices.DeleteFunc(r.Tracking.ToldBlind, func(told report.Receiver) bool { return told == to })
	if r.Tracking.Blind && to != thisRun {
		r.Tracking.ToldBlind = append(r.Tracking.ToldBlind, to)
	}
	if to == report.ToWebhook {
		r.Tracking.Cadence.Untold = nil
	}
	all := r.Tracking.Incidents
	for _, x := range all {
		delete(x.Owed, to)
	}
	all = slices.DeleteFunc(all, func(x report.Incident) bool {
		age, isDone := r.StartedAt.Sub(x.Until), x.State == report.IncidentEnded && len(x.Owed) == 0
		return (age > patience && !r.Tracking.Blind) || (isDone && (age > traces || len(x.Parts) == 0))
	})
	for excess := len(all) - maxIncidents; excess > 0; excess-- {
		i := slices.IndexFunc(all, func(x report.Incident) bool { return x.State == report.IncidentEnded && len(x.Owed) == 0 })
		if i < 0 {
			i = slices.IndexFunc(all, func(x report.Incident) bool { return x.Until.Before(r.StartedAt) || x.State == report.IncidentEnded })
		}
		if i < 0 { // present problems stay, or they would be announced again
			break
		}
		all = slices.Delete(all, i, i+1)
	}
	r.Tracking.Incidents = all
}

// CountEpisodes says how many there were since a report, which may be nil. An undated problem counts as one.
func CountEpisodes(episodes []diff.Episode, before *report.Report) string {
	n := 0
	for _, e := range episodes {
		n += max(1, len(e.New))
	}
	if before == nil {
		return checks.Count(n, "earlier episode")
	}
	return checks.Count(n, "episode") + " between runs"
}

// scope names what an incident is about, if its problem covers more than that. Otherwise it is empty.
func scope(x report.Incident) string {
	if len(x.Parts) >= len(x.Problem.Parts) {
		return ""
	}
	return report.Owners(x.Parts)
}
