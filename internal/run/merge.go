package run

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/load"
)

// A policy says how the findings of a pass join the earlier ones.
type policy struct {
	gaps     gapPolicy
	replaces scope
}

// secondView adds what was observed and no unknown: permissions that suffice without the pass still do.
var secondView = policy{dropGaps, milder}

// A gapPolicy says what becomes of a finding that the pass could not decide.
type gapPolicy int

const (
	dropGaps gapPolicy = iota
	keepGaps
	excuseNotAsked // what the source was not set up to record is out of scope
)

// A scope says which earlier findings of its check a new one replaces.
type scope int

const (
	milder     scope = iota // those out of scope, and a milder one on its target; it yields to any other result there
	sameTarget              // the one on its target
	sameCheck               // all of them, in their place; the pass's facts replace earlier ones too
)

// held is what passes observed and only a step can add to the findings. Each field may be nil.
type held struct {
	logs, proxies *Result
	contents      *load.Contents
	users         *usage
	steps         []lent
	unweighed     []checks.Finding // see [View.beforeWeighing]
}

// merge adds what a pass observed. Its Snapshot is nil if later passes must not read its facts.
func (r Result) merge(more Result, p policy) Result {
	switch {
	case more.Snapshot != nil && p.replaces == sameCheck:
		r.Snapshot = more.Snapshot.With(r.Snapshot)
	case more.Snapshot != nil:
		r.Snapshot = r.Snapshot.With(more.Snapshot)
	}
	r.Activities = slices.Concat(r.Activities, more.Activities, activitiesIn(more.Snapshot))
	r.LookBack, r.steps = cmp.Or(more.LookBack, r.LookBack), slices.Concat(r.steps, more.steps)
	r.logs, r.proxies, r.contents, r.users = cmp.Or(more.logs, r.logs), cmp.Or(more.proxies, r.proxies), cmp.Or(more.contents, r.contents), cmp.Or(more.users, r.users)
	if more.Origins != nil {
		r.Origins, r.Pending = more.Origins, more.Pending
	}
	if len(more.Findings) == 0 { // as of most passes
		r.Findings = slices.Clip(r.Findings)
		return r
	}
	r.Checks, r.Findings = slices.Clone(r.Checks), append(make([]checks.Finding, 0, len(r.Findings)+len(more.Findings)), r.Findings...)
	added := map[checks.ID][]checks.Finding{}
	for _, f := range more.Findings {
		if p.gaps == excuseNotAsked && f.Status == checks.Unknown && f.Gap.Reason == collectors.NotAsked {
			f.Status, f.Gap = checks.OutOfScope, collectors.Gapf(collectors.OutOfScope, "%s", f.Gap.Detail)
		}
		known := p.replaces == milder && reconcile(r.Findings, &f)
		if !known && (f.Gap == nil || p.gaps != dropGaps) {
			added[f.Check] = append(added[f.Check], f)
		}
	}
	for _, c := range more.Checks {
		found := added[c.ID]
		if len(found) == 0 {
			continue
		}
		at := slices.IndexFunc(r.Findings, func(f checks.Finding) bool { return f.Check == c.ID })
		r.Findings = slices.DeleteFunc(r.Findings, func(old checks.Finding) bool {
			return old.Check == c.ID && slices.ContainsFunc(found, func(f checks.Finding) bool { return p.replaces.includes(old, f) })
		})
		if at < 0 || p.replaces != sameCheck {
			at = len(r.Findings)
		}
		r.Findings = slices.Insert(r.Findings, at, found...)
		if !slices.Contains(r.Checks, c) {
			r.Checks = append(r.Checks, c)
		}
	}
	return r
}

func (s scope) includes(old, f checks.Finding) bool {
	if s == milder {
		return old.Status == checks.OutOfScope || old.Gap == nil && old.Target.Is(f.Target)
	}
	return s == sameCheck || old.Target.Is(f.Target)
}

// reconcile reports whether an earlier finding says the same as f, or worse. Two readings
// of one log get each other's former targets, since only one is kept.
func reconcile(earlier []checks.Finding, f *checks.Finding) (known bool) {
	for i := range earlier {
		old := &earlier[i]
		if old.Check != f.Check || !old.Target.Is(f.Target) {
			continue
		}
		if old.Has(condition.Previous) == f.Has(condition.Previous) {
			old.Formerly = slices.Concat(old.Formerly, f.Formerly)
			f.Formerly = old.Formerly
		}
		known = known || old.Gap == nil && old.Status.Severity() >= f.Status.Severity()
	}
	return known
}
