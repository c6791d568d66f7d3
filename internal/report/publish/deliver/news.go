// Package deliver makes of a report what is sent elsewhere: Kubernetes Events, a
// ConfigMap, the payload of a webhook, a report of OpenReports. It is pure; who
// sends is another.
//
// Each incident is announced when it starts, if it gets worse, and when it ends. [Track] records in the report what each
// receiver is owed, and [Settle] clears that after a delivery. A stored report thus lets the next run make up for a failed
// delivery. Notices that have piled up are merged: an incident that began and ended meanwhile is sent as one episode.
//
// A [Ledger] finds the run that a report follows. Each notice has a key, which a repeated delivery keeps.
// Messages are made only of the fields of a fault, and so have no free text from the cluster.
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
	Episodes []Episode
	// Gone and Unseen are the incidents that have ended, and those that can no longer be checked.
	Gone, Unseen []Closed
	// Access is set if the cluster can no longer be checked, or can be again.
	Access    Access
	AccessKey string
	// IsLate is set if the episodes are the problems of a run that is older than the last one.
	IsLate bool
	// Owner is the last run of the store's own cluster, if this is the first run of another.
	Owner *report.Report
	// StoredIn names the directory or the ConfigMap that has the full report. It may be empty.
	StoredIn string
}

// IsEmpty reports whether nothing has changed.
func (u Update) IsEmpty() bool {
	return u.Access == "" && len(u.News)+len(u.Episodes)+len(u.Gone)+len(u.Unseen) == 0
}

// An Episode is a problem with those of its periods that were not announced yet. An undated one has none.
type Episode struct {
	report.Problem
	New []report.Period
	Key string
}

// Closed is an incident that is no longer seen.
type Closed struct {
	report.Incident
	Key string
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
	Key    string
}

// thisRun stands for the run's own summary, which is never owed anything from earlier runs.
const thisRun report.Receiver = ""

// Track makes r the successor of before, which may be nil. It returns what has changed in this run.
func Track(r, before *report.Report, receivers ...report.Receiver) Update {
	everyone, after := append([]report.Receiver{thisRun}, receivers...), anchor(r, before)
	var all []report.Incident
	for _, x := range incident.Follow(incident.In(before), r) {
		x.Owed, x.Keys = maps.Clone(x.Owed), maps.Clone(x.Keys)
		maps.DeleteFunc(x.Owed, func(to report.Receiver, _ report.Notice) bool { return !slices.Contains(receivers, to) })
		owe(&x.Incident, report.Notice(x.Change), after, everyone)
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
		owe(&x, report.NoticeEpisode, after, everyone)
		all = append(all, x)
	}
	r.Announced, r.Tracking = diff.Announced(before, r), &report.Tracking{Receivers: receivers, Incidents: all}
	r.Tracking.Blind, r.Tracking.BlindKey = r.IsBlind(), after
	if before != nil {
		r.Tracking.Cluster = before.Stamp().Cluster
	}
	if before != nil && before.Tracking != nil {
		r.Tracking.ToldBlind, r.Tracking.Cadence = slices.Clone(before.Tracking.ToldBlind), before.Tracking.Cadence
		// An outage is announced as a problem, and does not show that the credentials work again.
		r.Tracking.Blind = r.IsBlind() || (before.Tracking.Blind && r.Sources.NoAccess != nil)
		if r.Tracking.Blind == before.Tracking.Blind {
			r.Tracking.BlindKey = cmp.Or(before.Tracking.BlindKey, after)
		}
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
func owe(x *report.Incident, notice report.Notice, anchor string, receivers []report.Receiver) {
	if x.Owed == nil {
		x.Owed = map[report.Receiver]report.Notice{}
	}
	if x.Keys == nil {
		x.Keys = map[report.Receiver]string{}
	}
	for _, to := range receivers {
		switch earlier := x.Owed[to]; {
		case x.State == report.IncidentAccepted, notice == "" && earlier == report.NoticeUnseen && x.State == report.IncidentOpen:
			delete(x.Owed, to)
			continue
		case notice == "", notice == report.NoticeUnseen && earlier != "":
			continue
		case earlier == report.NoticeNew && notice == report.NoticeGone:
			x.Owed[to] = report.NoticeEpisode
		case earlier != report.NoticeNew:
			x.Owed[to] = notice
		}
		x.Keys[to] = noticeKey(anchor, *x, x.Owed[to])
	}
	maps.DeleteFunc(x.Keys, func(to report.Receiver, _ string) bool { return x.Owed[to] == "" })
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
		switch notice, key := x.Owed[to], keyOf(x, to); notice {
		case report.NoticeNew, report.NoticeWorse:
			u.News = append(u.News, News{p, report.ChangeKind(notice), x, notice == report.NoticeNew && wasUnknown(before, p), key})
		case report.NoticeGone:
			u.Gone = append(u.Gone, Closed{x, key})
		case report.NoticeUnseen:
			u.Unseen = append(u.Unseen, Closed{x, key})
		case report.NoticeEpisode:
			u.Episodes = append(u.Episodes, episodeOf(x, p, key))
		}
	}
	u.News = onePerProblem(u.News, r)
	switch wasTold := slices.Contains(r.Tracking.ToldBlind, to); {
	case r.Tracking.Blind && !wasTold:
		u.Access, u.AccessKey = AccessLost, Key(r.Tracking.BlindKey, AccessLost)
	case !r.Tracking.Blind && wasTold:
		u.Access, u.AccessKey = AccessRestored, Key(r.Tracking.BlindKey, AccessRestored)
	case to == report.ToWebhook && r.Tracking.Cadence.Untold != nil && r.Sources.NoAccess == nil:
		u.Access, u.AccessKey = AccessResumed, Key(r.Stamp().Cluster, r.Tracking.Cadence.Untold.From.UnixNano())
	}
	return u
}

func episodeOf(x report.Incident, p report.Problem, key string) Episode {
	if x.Since.Equal(x.Until) { // a run has found it in the past
		return Episode{p, x.Problem.Periods, key}
	}
	p = x.Problem
	p.ID, p.State, p.Status = x.ID, condition.PhaseEnded, x.Worst
	return Episode{p, []report.Period{{From: x.Since, To: x.Until, Approximate: true}}, key}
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
		delete(x.Keys, to)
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
func CountEpisodes(episodes []Episode, before *report.Report) string {
	n := 0
	for _, e := range episodes {
		n += max(1, len(e.New))
	}
	if before == nil {
		return checks.Count(n, "earlier episode")
	}
	return checks.Count(n, "episode") + " between runs"
}
