// Package incident follows problems from one run to the next. Comparisons, announcements and the history page all use it,
// so they agree on what is new.
//
// A problem continues an incident if they have a part in common: the same cause of the same owner. Then:
//
//   - A further workload starts an incident of its own, so that a known Pending pod hides no other.
//   - Any other further owner, such as a second etcd member, makes the incident worse. So do a critical status, and work that newly fails.
//
// A problem without such an incident can still be an old one that is diagnosed differently. For example, one run sees an
// expired Lease, and the next one sees the flag on which the scheduler exits. See explains.
//
// An incident ends when no problem continues it, a newer run of its cluster has read the data that showed it again, and
// its victims have moved on ([report.Report.Recheck]). For example, that of a pod that lacks CPU stays open while
// all nodes are cordoned. No problem of another cluster continues it.
//
// Reports of releases without identities are compared by check and target.
package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/identity"
	"github.com/ktriage/ktriage/internal/report"
)

// A Followed is an incident after a run.
type Followed struct {
	report.Incident
	// Change is new, worse, unseen or gone. It is empty if the run has nothing to announce.
	Change report.ChangeKind
	// Was is the problem in the earlier run. It is zero for a new incident.
	Was report.Problem
	// Recheck is set if no problem has continued it.
	Recheck report.Recheck
}

// In returns the incidents that a report has stored or, if it has none, one for each of its problems. The report may be nil.
func In(r *report.Report) []report.Incident {
	switch {
	case r == nil:
		return nil
	case r.Tracking != nil:
		all := slices.Clone(r.Tracking.Incidents)
		for i, x := range all {
			if j := slices.IndexFunc(r.Problems, x.Problem.Is); j >= 0 && len(x.Basis.Causes) == 0 && x.State != report.IncidentEnded {
				all[i].Basis = r.BasisOf(r.Problems[j]) // an older release stored none
			}
			all[i].Basis.From = r.Stamp()
		}
		return all
	}
	return OfProblems(r)
}

// OfProblems returns one incident for each problem of a report, as if its run had been the first.
func OfProblems(r *report.Report) (all []report.Incident) {
	for _, p := range present(r) {
		all = append(all, begin(p, p.AllParts(), r.StartedAt))
	}
	return all
}

// A sighting is a problem that a run has, accepted or not.
type sighting struct {
	report.Problem
	state report.IncidentState
	basis report.Basis
}

func present(r *report.Report) (all []sighting) {
	for _, p := range r.Problems {
		all = append(all, sighting{p, report.IncidentOpen, r.BasisOf(p)})
	}
	for _, p := range r.Accepted {
		all = append(all, sighting{p, report.IncidentAccepted, r.BasisOf(p)})
	}
	return all
}

func begin(p sighting, parts []identity.Identity, at time.Time) report.Incident {
	id := p.ID
	if len(parts) > 0 && len(parts) < len(p.Parts) {
		id = parts[0].ID()
	}
	x := report.Incident{ID: id, State: p.state, Since: at, Until: at, Worst: p.Status, WorstAt: at, Parts: parts, Problem: p.Problem, Basis: p.basis.For(parts)}
	if p.Work == report.WorkFails {
		x.FailedAt = at
	}
	return x
}

// Follow returns the incidents after a run: the earlier ones in their order, and then the new ones.
// It leaves out those that a suppression now covers.
func Follow(earlier []report.Incident, r *report.Report) []Followed {
	f := follower{report: r, continued: map[int]bool{}, earlier: earlier}
	for _, x := range earlier {
		f.all = append(f.all, Followed{Incident: x, Was: x.Problem})
	}
	var unknown []sighting
	for _, p := range present(r) {
		if !f.continueByParts(p) {
			unknown = append(unknown, p)
		}
	}
	for _, p := range unknown {
		if !f.continueByDiagnosis(p) {
			f.start(p, p.AllParts())
		}
	}
	return f.settleRest()
}

// Open returns the incidents that have not ended.
func Open(all []Followed) (open []report.Incident) {
	for _, x := range all {
		if x.State != report.IncidentEnded {
			open = append(open, x.Incident)
		}
	}
	return open
}

// Viewpoints returns the nodes from within which the causes of some incidents were seen.
func Viewpoints(all []report.Incident) []string {
	var joined report.Basis
	for _, x := range all {
		joined.Causes = append(joined.Causes, x.Basis.Causes...)
	}
	return joined.Viewpoints()
}

type follower struct {
	report    *report.Report
	earlier   []report.Incident
	all       []Followed   // begins with the earlier ones
	continued map[int]bool // by index of all
}

// continuable returns the indexes of the open incidents of the run's cluster.
func (f *follower) continuable() []int {
	cluster := f.report.Stamp().Cluster
	return slices.DeleteFunc(f.open(), func(i int) bool { return f.earlier[i].Basis.From.Cluster.IsOther(cluster) })
}

// open returns the indexes of the earlier incidents that have not ended.
func (f *follower) open() (indexes []int) {
	for i := range f.earlier {
		if f.all[i].State != report.IncidentEnded {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

func (f *follower) start(p sighting, parts []identity.Identity) {
	x := Followed{Incident: begin(p, parts, f.report.StartedAt)}
	if p.state == report.IncidentOpen {
		x.Change = report.NewTrouble
	}
	f.all = append(f.all, x)
}

// calm is after how long an incident is announced again if it gets as bad or as wide as it was before.
const calm = 24 * time.Hour

// advance makes a problem the present state of an incident. If an incident has split in two, the first problem stands for it.
func (f *follower) advance(i int, p sighting, parts []identity.Identity) {
	x, now := &f.all[i], f.report.StartedAt
	p.basis = p.basis.For(parts)
	newlyFails := p.NewlyFails(x.Problem.Work, x.Problem.Impact)
	mayEnd := x.Basis.From.Objection(f.report.Stamp()) == ""
	wasAccepted := x.State == report.IncidentAccepted && !f.continued[i]
	if wasAccepted && f.report.LacksAcceptances && isNoWorse(p.Status, x.Worst) && !newlyFails {
		p.state = report.IncidentAccepted
	}
	switch {
	case p.state == report.IncidentAccepted && x.Exceeded && !f.continued[i] && mayEnd: // what was announced is over
		x.State, x.Until, x.Change, f.continued[i] = report.IncidentEnded, now, report.Gone, true
		f.start(p, parts)
		return
	case p.state == report.IncidentAccepted:
	case wasAccepted:
		x.Change = report.NewTrouble
		x.Exceeded = newlyFails || !isNoWorse(p.Status, x.Worst) || len(p.AllParts()) > len(x.Parts) || p.Impact.Compare(x.Problem.Impact) < 0
	case !isNoWorse(p.Status, x.Worst), newlyFails && now.Sub(x.FailedAt) > calm:
		x.Change = cmp.Or(x.Change, report.Worse)
	}
	if p.Work == report.WorkFails {
		x.FailedAt = now
	}
	if isNoWorse(x.Worst, p.Status) || now.Sub(x.WorstAt) > calm {
		x.Worst, x.WorstAt = p.Status, now
	}
	if f.continued[i] {
		x.Parts = identity.Distinct(slices.Concat(x.Parts, parts))
		x.Basis.Causes = slices.Concat(x.Basis.Causes, p.basis.Causes)
		x.Basis.Victims = slices.Concat(x.Basis.Victims, p.basis.Victims)
		return
	}
	f.continued[i] = true
	// A member that could not be read is still a part of it, although the problem names only the others.
	for _, cause := range x.Basis.Causes {
		if !IsCauseOf(p.Problem, cause.Check, cause.Target) && f.report.RecheckFinding(cause).Fate == report.FateUnread {
			p.basis.Causes = append(slices.Clip(p.basis.Causes), cause)
		}
	}
	x.State, x.Until, x.Parts, x.Problem, x.Basis = p.state, f.report.StartedAt, parts, p.Problem, p.basis
}

// recheck returns what the run says about an earlier incident.
func (f *follower) recheck(i int) report.Recheck {
	x := f.earlier[i]
	if len(x.Basis.Causes) == 0 { // an older release stored none
		x.Basis.Causes = []report.Reading{{Check: x.Problem.Check, Target: x.Problem.Target}}
	}
	return f.report.Recheck(x.Basis)
}

// continueByParts gives each part of a problem to the incident that had it. It reports whether there was any such incident.
func (f *follower) continueByParts(p sighting) bool {
	var hosts []int
	left := slices.Clone(p.AllParts())
	for _, i := range f.continuable() {
		had := f.earlier[i].Parts
		isOwn := func(part identity.Identity) bool { return slices.ContainsFunc(had, part.Overlaps) }
		own := slices.DeleteFunc(slices.Clone(p.AllParts()), func(part identity.Identity) bool { return !isOwn(part) })
		if len(had) == 0 || len(p.AllParts()) == 0 {
			if !sharesCause(f.all[i].Was, p.Problem) {
				continue
			}
			own, left = p.AllParts(), nil
		} else if len(own) == 0 {
			continue
		}
		hosts, left = append(hosts, i), slices.DeleteFunc(left, isOwn)
		f.advance(i, p, own)
	}
	if len(hosts) > 0 && len(left) > 0 {
		f.spread(hosts, p, left)
	}
	return len(hosts) > 0
}

func (f *follower) spread(hosts []int, p sighting, parts []identity.Identity) {
	if parts[0].Owner.Kind == identity.KindWorkload {
		for _, i := range hosts { // the new incident says that the acceptance no longer holds
			if f.all[i].Change == report.NewTrouble {
				f.all[i].Change, f.all[i].Exceeded = "", false
			}
		}
		f.start(p, parts)
		return
	}
	x := &f.all[hosts[0]]
	x.Parts = identity.Distinct(slices.Concat(x.Parts, parts))
	if now := f.report.StartedAt; (x.SpreadAt.IsZero() || now.Sub(x.SpreadAt) > calm) && p.state == report.IncidentOpen {
		x.SpreadAt, x.Change = now, cmp.Or(x.Change, report.Worse)
	}
}

// continueByDiagnosis looks for an incident that a problem shows from another side.
func (f *follower) continueByDiagnosis(p sighting) bool {
	for _, i := range f.continuable() {
		x := &f.all[i]
		switch {
		case x.State == report.IncidentAccepted:
		case wasMerged(f.earlier[i], p.Problem):
			f.all = append(f.all, Followed{Incident: begin(p, p.AllParts(), f.report.StartedAt), Was: p.Problem})
			return true
		case !f.continued[i] && isEffectOf(p.Problem, x.Was) && f.recheck(i).IsUnseen() && !p.NewlyFails(x.Was.Work, x.Was.Impact) && isNoWorse(p.Status, x.Worst):
			return true // the cause may still be there
		case !f.continued[i] && explains(x.Was, p.Problem):
			f.advance(i, p, p.AllParts())
			return true
		case f.continued[i] && isSymptomOnly(p.Problem) && isEffectOf(p.Problem, x.Was):
			f.advance(i, p, p.AllParts())
			return true
		}
	}
	return false
}

// settleRest decides on the incidents that no problem has continued.
func (f *follower) settleRest() []Followed {
	var dropped []int
	for _, i := range f.open() {
		x := &f.all[i]
		if f.continued[i] {
			continue
		}
		x.Recheck = f.recheck(i)
		switch fate, isUnseen := x.Recheck.Fate, x.Recheck.IsUnseen(); {
		case fate == report.FateSuppressed:
			dropped = append(dropped, i)
		case fate != report.FatePassed && fate != report.FateElsewhere && f.isSymptomNow(x.Incident):
			x.Until = f.report.StartedAt
		case isUnseen && x.State == report.IncidentOpen:
			x.State, x.Change = report.IncidentUnseen, report.Unseen
		case !x.Recheck.HasEnded():
		default:
			if x.State != report.IncidentAccepted {
				x.Change = report.Gone
			}
			x.State, x.Until = report.IncidentEnded, f.report.StartedAt
		}
	}
	for _, i := range slices.Backward(dropped) {
		f.all = slices.Delete(f.all, i, i+1)
	}
	return f.all
}

// isSymptomNow reports whether an incident goes on as a symptom of another problem.
func (f *follower) isSymptomNow(x report.Incident) bool {
	return slices.ContainsFunc(present(f.report), func(p sighting) bool { return intersect(x.Parts, p.Effects) })
}
