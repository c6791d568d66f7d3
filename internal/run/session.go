package run

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
)

// keptFor is the greatest age of a fact that a later run of a session uses.
const keptFor = 2 * time.Minute

// A Session is the one collection of a command that looks at a cluster several times. Its runs add their facts to it, and
// may use those of earlier runs. The zero value is ready for use.
//
// An earlier fact can show that a check passes, but never that it fails. For example, a namespace may have been deleted
// since it was listed as Terminating. So a fact in which a check finds trouble is collected again.
type Session struct{ facts collectors.Kept }

// Reuse says which facts a run takes from its session. With the zero value, it has no session.
type Reuse struct {
	Session *Session
	// For has the checks that may judge earlier facts. Those of all other checks are collected again.
	For []*checks.Check
}

// known returns those of the wanted facts that the run need not collect. It may be nil.
func (r Reuse) known(now time.Time, cs []*checks.Check, wanted []collectors.Any) *collectors.Snapshot {
	if r.Session == nil || len(r.For) == 0 {
		return nil
	}
	reusable := checks.Facts(r.For)
	fresh := slices.DeleteFunc(slices.Clone(wanted), func(f collectors.Any) bool { return slices.Contains(reusable, f) })
	others := slices.DeleteFunc(slices.Clone(cs), func(c *checks.Check) bool { return slices.Contains(r.For, c) })
	return r.Session.facts.Since(now.Add(-keptFor), wanted, append(fresh, checks.Facts(others)...))
}

func (r Reuse) keep(c *collectors.Collection) {
	if r.Session != nil {
		r.Session.facts.Add(c, isLasting)
	}
}

// isLasting leaves out the requests whose answer depends on the options of a run, such as its access or its bounds on logs.
func isLasting(r collectors.Request) bool {
	isLog := strings.HasPrefix(r.URL, "log:") || (r.Verb == collectors.Get && strings.Contains(r.URL, "/log?"))
	return !isLog && !strings.HasPrefix(r.URL, "config:")
}

// confirmTrouble collects the known facts again in which a check has found trouble, and repeats the checks.
func (s Spec) confirmTrouble(ctx context.Context, src collectors.Source, r Result, known *collectors.Snapshot) Result {
	if known == nil {
		return r
	}
	var doubted []collectors.Any
	for _, c := range r.Checks {
		if slices.ContainsFunc(r.Findings, func(f checks.Finding) bool { return f.Check == c.ID && f.Status.Bad() }) {
			doubted = append(doubted, slices.DeleteFunc(collectors.WithNeeds(c.Needs), func(f collectors.Any) bool { return !known.Has(f) })...)
		}
	}
	if len(doubted) == 0 {
		return r
	}
	isDoubted := func(f collectors.Any) bool { return slices.Contains(doubted, f) }
	var again []collectors.Any
	var names []string
	for _, f := range collectors.WithNeeds(checks.Facts(r.Checks)) {
		if isDoubted(f) || (!f.Asks() && slices.ContainsFunc(collectors.WithNeeds(f.Requires()), isDoubted)) {
			again, names = append(again, f), append(names, f.Name())
		}
	}
	trusted := r.Snapshot.Without(names...)
	c := collectors.Collect(ctx, src, s.Started, 0, collectors.Options{Known: trusted}, again...)
	s.Reuse.keep(c)
	r.Snapshot = trusted.With(c.Snapshot)
	r.Findings = s.check(r.Snapshot, r.Checks).Findings
	return r
}
