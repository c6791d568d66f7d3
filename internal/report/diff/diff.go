// Package diff tells what a report says otherwise than an earlier one.
//
// The law holds here too: trouble that was not looked for again, or of which
// nothing can be known now, is not gone.
//
// The changes are:
//
//   - new: not in the earlier report.
//   - worse, better: moved between warning and critical.
//   - unseen: checked before but not now; counts as unknown.
//   - gone: checked again and resolved.
//   - seen: unknown before, ok now.
//
// Only a newer run of the same cluster shows that something is gone or better. All trouble of another cluster is new.
//
// Problems are matched by their identity, and other findings by check and target.
// A symptom that changed with its problem is grouped under it (of in JSON); -v lists each.
package diff

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/incident"
)

// key is what a verdict is on. Checks and targets keep their names.
type key struct {
	check  checks.ID
	target string
}

func keyOf(f report.Finding) key { return key{f.Check, f.Target.String()} }

// side is one report, by what its verdicts are on.
type side struct {
	by      map[key]report.Finding
	ran     map[checks.ID]bool // gave a verdict on something
	unknown map[checks.ID]bool // could not judge something
}

func read(r *report.Report) side {
	s := side{map[key]report.Finding{}, map[checks.ID]bool{}, map[checks.ID]bool{}}
	for _, f := range r.Findings {
		k := keyOf(f)
		if have, ok := s.by[k]; !ok || f.Status.Severity() > have.Status.Severity() {
			s.by[k] = f
		}
		s.ran[f.Check] = true
		s.unknown[f.Check] = s.unknown[f.Check] || f.Status == checks.Unknown
	}
	// Advice heads a problem if it explains a symptom.
	for _, p := range r.Problems {
		if k := (key{p.Check, p.Target.String()}); s.by[k].Status == checks.Info {
			f := s.by[k]
			f.Status = p.Status
			s.by[k] = f
		}
	}
	return s
}

// Compare tells what the report to says otherwise than from, which is older.
func Compare(from, to *report.Report) *report.Changes {
	out := &report.Changes{SchemaVersion: report.SchemaVersion, From: from.Side(), To: to.Side(), Differs: from.Stamp().Objection(to.Stamp()), Changes: []report.Change{}}
	a, b := read(from), read(to)
	isOther := from.Stamp().Cluster.IsOther(to.Stamp().Cluster)
	for k, was := range a.by {
		is, isListed := b.by[k]
		c, ok := vanished(was)
		if isListed {
			c, ok = changed(was, is)
		}
		if isOther && was.Status.Bad() && is.Status.Bad() {
			c.Kind, c.Before, c.Note, ok = report.NewTrouble, nil, "the first report has it too, but for another cluster", true
		}
		if c.Kind == report.Better && out.Differs != "" {
			c.Kind, c.Note = report.Unseen, "it was critical, and may still be; "+out.Differs
		}
		if ok && c.Kind == report.Gone {
			if recheck := recheck(was, from, to); recheck.IsUnseen() {
				c.Kind, c.Note = report.Unseen, "it was failing, and may still be; "+recheck.Why
			}
		}
		switch {
		case ok:
			out.Changes = append(out.Changes, c)
		case is.Status.Bad():
			out.Same++
		}
	}
	for k, is := range b.by {
		if _, ok := a.by[k]; ok {
			continue
		}
		if c, ok := appeared(is, a); ok {
			out.Changes = append(out.Changes, c)
		}
	}
	byIdentity(out, from, to)
	slices.SortStableFunc(out.Changes, compare)
	fold(out.Changes, from, to)
	out.Status, out.Settings = status(to, out.Changes), from.Record().Changes(to.Record())
	return out
}

// changed compares two verdicts on one thing.
func changed(was, is report.Finding) (report.Change, bool) {
	c := report.Change{Check: is.Check, Component: is.Component, Target: is.Target, Before: verdict(was), After: verdict(is)}
	switch {
	case is.Status.Bad() && was.Status.Bad():
		switch {
		case is.Status.Severity() > was.Status.Severity():
			c.Kind = report.Worse
		case is.Status.Severity() < was.Status.Severity():
			c.Kind = report.Better
		default:
			return c, false
		}
	case is.Status == checks.Suppressed:
		return c, false // it is as known as before, whatever it is
	case is.Status.Bad():
		c.Kind = report.NewTrouble
		if was.Status == checks.Suppressed {
			c.Note = "it is no longer suppressed"
		}
		if was.Status == checks.Unknown {
			c.Note = "this could not be checked before, so it may be older"
		}
	case is.Status == checks.Unknown:
		if was.Status == checks.Unknown {
			return c, false
		}
		c.Kind = report.Unseen
		if was.Status.Bad() {
			c.Note = "it was failing, and may still be"
		}
	case was.Status.Bad():
		c.Kind = report.Gone
		if is.Status == checks.OutOfScope {
			c.Note = "what was checked no longer exists"
		}
	case was.Status == checks.Unknown:
		c.Kind = report.Seen
	default:
		return c, false
	}
	return c, true
}

// vanished is of a verdict of which the later report holds nothing. What was well or unknown, such as a pod that has ended, is no change.
func vanished(was report.Finding) (report.Change, bool) {
	return report.Change{
		Kind: report.Gone, Check: was.Check, Component: was.Component, Target: was.Target, Before: verdict(was),
		Note: "the check ran and no longer reports it",
	}, was.Status.Bad()
}

// recheck judges a finding with the symptoms of its problem. A symptom that the later run did not look for, such as
// a line in a log, ends with its problem.
func recheck(was report.Finding, from, to *report.Report) report.Recheck {
	basis := was.Basis()
	basis.From = from.Stamp()
	isOwn := func(s report.Symptom) bool { return keyOf(was) == key{s.Check, s.Target.String()} }
	for _, p := range from.Problems {
		if incident.IsCauseOf(p, was.Check, was.Target) {
			basis.Symptoms = append(basis.Symptoms, from.BasisOf(p).Symptoms...)
		}
	}
	own := to.Recheck(basis)
	for _, p := range from.Problems {
		if own.Fate == report.FateSkipped && was.Logged && slices.ContainsFunc(p.Symptoms, isOwn) {
			return to.Recheck(from.BasisOf(p))
		}
	}
	return own
}

// appeared is of a verdict of which the earlier report holds nothing.
func appeared(is report.Finding, from side) (report.Change, bool) {
	c := report.Change{Kind: report.NewTrouble, Check: is.Check, Component: is.Component, Target: is.Target, After: verdict(is)}
	switch {
	case is.Status == checks.Unknown && !from.ran[is.Check]:
		return c, false // it was asked for the first time
	case is.Status == checks.Unknown:
		c.Kind = report.Unseen
	case !is.Status.Bad():
		return c, false
	case !from.ran[is.Check]:
		c.Note = "this check was not run before, so it may be older"
	case from.unknown[is.Check]:
		c.Note = "this check was incomplete before, so it may be older"
	}
	return c, true
}

func verdict(f report.Finding) *report.Verdict {
	return &report.Verdict{Status: f.Status, Summary: f.Summary, Headline: f.Headline()}
}

// Kinds are the kinds of change in the order in which they are told.
var Kinds = []report.ChangeKind{report.NewTrouble, report.Worse, report.Unseen, report.Better, report.Gone, report.Seen}

func compare(a, b report.Change) int {
	return cmp.Or(
		cmp.Compare(slices.Index(Kinds, a.Kind), slices.Index(Kinds, b.Kind)),
		cmp.Compare(severity(b), severity(a)),
		cmp.Compare(a.Check, b.Check),
		cmp.Compare(a.Target.String(), b.Target.String()),
	)
}

// severity is that of the worse side of a change.
func severity(c report.Change) int {
	n := -1
	for _, v := range []*report.Verdict{c.Before, c.After} {
		if v != nil {
			n = max(n, v.Status.Severity())
		}
	}
	return n
}

// fold puts symptoms behind the problem that explains them, where that has
// changed in the same way: a disk that became slow is one piece of news.
func fold(cs []report.Change, from, to *report.Report) {
	places := map[*report.Report]map[key]int{from: {}, to: {}} // 1 is the first
	for i, c := range cs {
		r := to
		if c.Kind == report.Gone || c.Kind == report.Better || c.Kind == report.Seen {
			r = from
		}
		places[r][key{c.Check, c.Target.String()}] = i + 1
	}
	// What is gone or better is explained by what was; the rest by what is.
	for _, r := range []*report.Report{from, to} {
		at := places[r]
		for _, p := range r.Problems {
			root := at[key{p.Check, p.Target.String()}]
			if root == 0 {
				continue
			}
			under := func(check checks.ID, target collectors.Target) {
				i := at[key{check, target.String()}]
				if i == 0 || i == root || cs[i-1].Of != 0 || cs[root-1].Of != 0 {
					return
				}
				if kin(cs[root-1].Kind, cs[i-1].Kind) {
					cs[i-1].Of = root
				}
			}
			for _, a := range p.Also {
				under(a.Check, a.Target)
			}
			for _, s := range p.Symptoms {
				under(s.Check, s.Target)
			}
		}
	}
}

// kin reports whether a symptom's change goes without saying after its problem's.
func kin(problem, symptom report.ChangeKind) bool {
	switch problem {
	case report.NewTrouble, report.Worse:
		return symptom == report.NewTrouble || symptom == report.Worse || symptom == report.Unseen
	case report.Gone, report.Better:
		return symptom == report.Gone || symptom == report.Better || symptom == report.Seen
	}
	return symptom == problem
}

// status is what an exit code is made of: the worst of what is new, worse, or
// out of sight. A gap that the later report explains does not count, as in it.
func status(to *report.Report, cs []report.Change) checks.Status {
	explained := map[key]bool{}
	for _, f := range to.Findings {
		explained[keyOf(f)] = f.Explained
	}
	worst := checks.OK
	if len(to.Findings) == 0 || to.ReachedNothing() {
		worst = checks.Unknown
	}
	for _, c := range cs {
		s := checks.OK
		switch c.Kind {
		case report.NewTrouble, report.Worse:
			s = c.After.Status
		case report.Unseen:
			if !explained[key{c.Check, c.Target.String()}] {
				s = checks.Unknown
			}
		}
		if s.Severity() > worst.Severity() {
			worst = s
		}
	}
	return worst
}
