// Package link decides whether a drift has to do with a failure, and says why.
//
// How much evidence that takes depends on the purpose. For example, a report can name a change for less than it takes
// to revert it. rules.go has the rows for each purpose. The first row whose tests all hold decides.
//
// # When a changed setting is blamed
//
// ktriage blames a changed setting for one of these reasons:
//
//   - An error names the setting or its value.
//   - A file or an address that it names does not resolve.
//   - The limit that it sets is reached.
//   - The failing function depends on it, and it is not routine. Log levels, audit logs, TLS versions, quotas, moderate
//     timings and newer images are routine. For example, --request-timeout=2m is, and --request-timeout=1ms is not.
//   - It belongs to the failing component and was made recently, and it is a file, an address or a setting whose effect
//     ktriage does not know.
package link

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/judge/place"
)

// A Purpose is what a link is needed for.
type Purpose int

// The purposes.
const (
	// Blame makes a setting a possible cause in the diagnosis. Its failure needs a [Search].
	Blame Purpose = iota
	// RevertChange takes back a setting or a file that the diagnosis does not blame.
	RevertChange
	// RevertTracedObject takes back the last change of an object that the problem was traced to.
	RevertTracedObject
	// RevertDifference takes back one difference of an API object, which may be deliberate.
	// Its failure has all findings of the run, and no root.
	RevertDifference
	// RevertServiceEdit takes back the edit of a systemd service's file.
	RevertServiceEdit
	// RepairCredential issues or restores a credential.
	RepairCredential
	// Mention names a change in the report, and offers no step.
	Mention
)

// A Failure is a problem, or a finding with its effects whose cause the diagnosis has not chosen yet.
type Failure struct {
	Root checks.Finding
	// Findings are the root and all that belongs to it.
	Findings []checks.Finding
	// Condition is that of the root, or the cause that the root's evidence names.
	Condition   condition.Kind
	Status      checks.Status
	IsConfirmed bool
	// Onset is zero if nothing says when the failure began.
	Onset time.Time
	// Search is set while the diagnosis looks for the cause.
	Search *Search
}

// A Strength is how closely a drift is tied to a failure.
type Strength int

// The strengths, from the weakest.
const (
	None Strength = iota
	// Circumstantial means that its time, its place or the function that it serves fits the failure.
	Circumstantial
	// Named means that a finding of the failure refers to it.
	Named
)

// An Objection says why there is no link.
type Objection int

// The objections.
const (
	OffPath          Objection = iota // the drift cannot act on what fails
	Untimely                          // it can, but its time does not fit
	Irrelevant                        // it is not worth naming as a rival cause
	SettingDiagnosed                  // the root already says what is wrong with the setting
	FileDiagnosed                     // the root already says what is wrong with the file
)

// A Link ties a drift to a failure. The zero Link ties nothing.
type Link struct {
	Strength Strength
	// Reason is a clause about the drift, such as "an error names it".
	Reason string
	// Objection is set if there is no link.
	Objection Objection
	// Evidence is set for the purpose Blame.
	Evidence Evidence
}

// Exists reports whether the drift is tied to the failure at all.
func (l Link) Exists() bool { return l.Strength != None }

// Of returns the link between a drift and a failure. now is the time of the run.
func Of(purpose Purpose, d drift.Drift, f *Failure, now time.Time) Link {
	rule := rules[purpose]
	if !slices.Contains(rule.kinds, d.Kind) {
		return Link{}
	}
	x := &pair{drift: d, failure: f, root: place.Of(&f.Root), now: now}
	if purpose == Blame {
		x.evidence = x.weigh()
	}
	for _, r := range rule.rows {
		if r.matches(x) {
			return r.link(x)
		}
	}
	return Link{Evidence: x.evidence}
}

// A pair is a drift and a failure that it may have to do with.
type pair struct {
	drift    drift.Drift
	failure  *Failure
	root     place.Place
	now      time.Time
	evidence Evidence
}

// A test says whether something holds for a pair.
type test func(*pair) bool

// A rule has the rows for one purpose, and the kinds of drift that they apply to.
type rule struct {
	kinds []drift.Kind
	rows  []row
}

// A row decides the link of a pair if all of its tests hold.
type row struct {
	tests []test
	link  func(*pair) Link
}

func (r row) matches(x *pair) bool { return allOf(r.tests...)(x) }

func fixed(l Link, tests []test) row {
	return row{tests: tests, link: func(x *pair) Link {
		result := l
		result.Evidence = x.evidence
		return result
	}}
}

func named(reason string, tests ...test) row {
	return fixed(Link{Strength: Named, Reason: reason}, tests)
}

func circumstantial(reason string, tests ...test) row {
	return fixed(Link{Strength: Circumstantial, Reason: reason}, tests)
}

// refuse excludes a pair from the rows below it.
func refuse(o Objection, tests ...test) row { return fixed(Link{Objection: o}, tests) }

func never(tests ...test) row { return refuse(OffPath, tests...) }

// within links a pair by its evidence, if the change was made within a window before the failure.
func within(w drift.Window, tests ...test) row {
	return row{tests: tests, link: func(x *pair) Link {
		if !x.fitsInTime(w) {
			return Link{Objection: Untimely, Evidence: x.evidence}
		}
		return x.evidence.link()
	}}
}

// atAnyTime links a pair by its evidence.
func atAnyTime(tests ...test) row {
	return row{tests: tests, link: func(x *pair) Link { return x.evidence.link() }}
}

func not(t test) test {
	return func(x *pair) bool { return !t(x) }
}

func anyOf(tests ...test) test {
	return func(x *pair) bool { return slices.ContainsFunc(tests, func(holds test) bool { return holds(x) }) }
}

func allOf(tests ...test) test {
	return func(x *pair) bool { return !slices.ContainsFunc(tests, func(holds test) bool { return !holds(x) }) }
}
