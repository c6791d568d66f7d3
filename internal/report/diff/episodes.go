package diff

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report"
)

const (
	// rounding covers times that are cut to seconds, and a node's clock that is slightly ahead.
	rounding = 2 * time.Second
	// remembered is how long an announcement outlives the last report that lists
	// its problem. It bridges runs that could see nothing.
	remembered = 48 * time.Hour
	// maxAnnounced bounds the announcements of a report; the latest stay.
	maxAnnounced = 500
)

// An Episode is a problem with those of its periods that no earlier run reported.
type Episode struct {
	report.Problem
	New []report.Period // empty if it is undated
}

// Episodes lists what happened since the report from, although the status of no
// problem shows it: problems that came and went, and further episodes of recurring
// ones. It leaves out what is part of a restart. From may be nil.
func Episodes(from, to *report.Report) (out []Episode) {
	known, was := announced(from), side{}
	if from != nil {
		was = read(from)
	}
	for _, p := range to.Problems {
		// One that was not failing before is a new problem.
		failing := slices.ContainsFunc(members(p), func(m report.Announcement) bool { return was.by[subject(m)].Status.Bad() })
		if periods, _ := known.fresh(p); failing && len(periods) > 0 {
			out = append(out, Episode{p, periods})
		}
	}
	for _, p := range to.Ended {
		periods, heard := known.fresh(p)
		isUndated := len(periods) == 0 && !heard
		periods = slices.DeleteFunc(periods, func(q report.Period) bool { return isPartOfRestart(to, p, known.newPart(p, q, from)) })
		if len(periods) > 0 || isUndated {
			out = append(out, Episode{p, periods})
		}
	}
	return out
}

// Announced returns what is known once to has been reported after from, which may be nil.
func Announced(from, to *report.Report) []report.Announcement {
	before := announced(from)
	after, listed := before.with(to)
	maps.DeleteFunc(after, func(k key, a report.Announcement) bool {
		return !listed[k] && to.StartedAt.Sub(a.Until) > remembered
	})
	out := slices.SortedFunc(maps.Values(after), func(a, b report.Announcement) int {
		return cmp.Or(b.Until.Compare(a.Until), cmp.Compare(a.Check, b.Check), cmp.Compare(a.Target.String(), b.Target.String()))
	})
	return out[:min(len(out), maxAnnounced)]
}

type announcements map[key]report.Announcement

func subject(a report.Announcement) key { return key{a.Check, a.Target.String()} }

// announced is what a report has recorded or, if it is from doctor or an older release, what it lists.
func announced(r *report.Report) announcements {
	out := announcements{}
	if r == nil {
		return out
	}
	if len(r.Announced) == 0 {
		out, _ = out.with(r)
	}
	for _, a := range r.Announced {
		out[subject(a)] = a
	}
	return out
}

// with adds the problems of a report. A problem without news keeps its time: the
// run may have been unable to see a further episode that the next one finds.
func (known announcements) with(r *report.Report) (after announcements, listed map[key]bool) {
	after, listed = maps.Clone(known), map[key]bool{}
	// A finding that is in several problems is ongoing if one of them is.
	for _, p := range slices.Concat(r.Ended, r.Problems) {
		periods, _ := known.fresh(p)
		until := r.FinishedAt().Truncate(time.Second)
		if times := p.Times(); len(times) > 0 && times[len(times)-1].To.After(until) {
			until = times[len(times)-1].To
		}
		for _, m := range members(p) {
			k := subject(m)
			if a, ok := known[k]; !ok || a.Ongoing || p.Active() || len(periods) > 0 {
				m.Until, m.Ongoing = until, p.Active() || listed[k] && after[k].Ongoing
				after[k] = m
			}
			listed[k] = true
		}
	}
	return after, listed
}

// fresh returns the periods of a problem that were not announced, and whether the
// problem ever was. Another run may date an episode differently, or name another
// cause for it, so an episode is known if any of its findings was reported after it.
func (known announcements) fresh(p report.Problem) (periods []report.Period, heard bool) {
	periods = slices.Clone(p.Periods)
	if p.State == condition.PhaseEnded {
		periods = slices.Clone(p.Times())
	}
	for _, m := range members(p) {
		a, ok := known[subject(m)]
		if !ok {
			continue
		}
		heard = true
		until := a.Until.Add(rounding)
		periods = slices.DeleteFunc(periods, func(q report.Period) bool {
			return !q.To.After(until) || a.Ongoing && (p.Active() || !q.From.After(until))
		})
	}
	return periods, heard
}

// newPart leaves out of a period the time in which the last run knew the problem to be over. A repeated Event keeps its first time,
// so one period may cover an announced episode and a new one.
func (known announcements) newPart(p report.Problem, q report.Period, last *report.Report) report.Period {
	if a, ok := known[key{p.Check, p.Target.String()}]; ok && !a.Ongoing && q.From.Before(a.Until) && last.StartedAt.Before(q.To) {
		q.From = last.StartedAt
	}
	return q
}

// members names the findings of a problem.
func members(p report.Problem) (out []report.Announcement) {
	add := func(check checks.ID, target collectors.Target) {
		out = append(out, report.Announcement{Check: check, Target: target})
	}
	add(p.Check, p.Target)
	for _, a := range p.Also {
		add(a.Check, a.Target)
	}
	for _, s := range p.Symptoms {
		if s.Status != checks.Unknown {
			add(s.Check, s.Target)
		}
	}
	return out
}
