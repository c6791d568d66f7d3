package proof

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

// An Observation is what was seen after a repair.
type Observation struct {
	Report *report.Report
	// Repaired is when the repair ended.
	Repaired time.Time
	// Canaries are the latest that have finished: one for each of the proof's nodes, and then those on other nodes.
	Canaries []canary.Result
	// AwaitsCanary says that the first one is still running.
	AwaitsCanary bool
}

func (o Observation) sinceRepair() time.Duration { return o.Report.StartedAt.Sub(o.Repaired) }

// A Kind says what a test is of.
type Kind int

// The kinds, in the order in which they matter to an operator.
const (
	OfLatency Kind = iota
	OfVictims
	OfFunction
	OfState
	OfCause
)

// A State is how a test stands.
type State int

// The states.
const (
	Idle State = iota // there is nothing to test
	Passes
	Unknown // it could not be made, and a test of the stopped work can stand in for it
	Better  // it has not passed, but the value is much closer
	Unseen  // the data that showed the problem was not read again
	Pending // it is too early to tell
	Fails
)

// A Test is the result of one test.
type Test struct {
	Kind  Kind
	State State
	// Text is a clause. A test that passes has none if it has only seen that the trouble is gone.
	Text string

	// isWork says that the test has seen the stopped work go on.
	isWork bool
	// One of these is what a failing test is about.
	finding   *report.Finding
	function  function.Function
	victims   []pending.Victim
	otherNode string
	// latency is set if a latency was measured again.
	latency latencyChange
}

// A Verdict is how a repair has ended.
type Verdict string

// The verdicts.
const (
	Fixed      Verdict = "fixed"
	Improved   Verdict = "improved"
	NotFixed   Verdict = "not fixed"
	CannotTell Verdict = "cannot tell"
)

// A Result is a verdict with its reasons.
type Result struct {
	Verdict Verdict
	// Evidence has the clauses of the tests that decide, the most telling one first.
	Evidence []string
	// Restored says what works again, if the problem is only improved.
	Restored string
	// Remaining is the problem of the report that makes a test fail. It may be nil, or another than the repaired one.
	Remaining *report.Problem
	// IsCauseGone says that the repair has done its part, although a test fails.
	IsCauseGone bool
	// Repaired is when the repair ended, and Took the time from then to the result. They are set if the proof was watched.
	Repaired time.Time
	Took     time.Duration
	// Tests has all results.
	Tests []Test
}

// Judge makes the tests.
func (x Proof) Judge(seen Observation) Result {
	tests := slices.Concat(x.testLatency(seen), x.testVictims(seen), x.testFunctions(seen), x.testFindings(seen),
		x.testStandbys(seen), x.testGrowth(seen))
	slices.SortStableFunc(tests, func(a, b Test) int { return int(a.Kind - b.Kind) })
	restored := x.allowForStopgap(tests)
	nodes := x.countNodes(seen)
	if x.IsOfNodes {
		tests = nodes.allowFor(tests, seen)
	}
	r := Result{Tests: tests}
	if nodes.isPartial() {
		r.Evidence = []string{nodes.String()}
	}
	switch {
	case r.has(Fails):
		r.decide(NotFixed, Fails)
		if !nodes.isPartial() && len(nodes.left) > 1 {
			r.Evidence = append(r.Evidence, nodes.String())
		}
		r.Remaining = x.explain(tests, seen.Report)
		r.IsCauseGone = r.Remaining != nil && r.Remaining.ID != x.ID && !slices.ContainsFunc(tests, isOpenCause)
	case r.has(Pending), r.has(Unseen):
		r.decide(CannotTell, Pending, Unseen)
	case r.has(Better):
		r.decide(Improved, Better)
		r.Restored = restored
		if i := slices.IndexFunc(tests, func(t Test) bool { return t.Kind == OfFunction && t.State == Passes }); i >= 0 && x.IsOutage {
			r.Restored = tests[i].Text
		}
	case r.has(Passes) && isCovered(tests):
		r.decide(Fixed, Passes)
	default:
		r.decide(CannotTell, Unknown)
	}
	return r
}

func (r Result) has(s State) bool {
	return slices.ContainsFunc(r.Tests, func(t Test) bool { return t.State == s })
}

// OtherNode returns a node that was not repaired, and that has the fault too, such as one on which a test pod has failed. It is empty if there is none.
func (r Result) OtherNode() (node string) {
	for _, t := range r.Tests {
		node = cmp.Or(node, t.otherNode)
	}
	return node
}

// IsFinal reports whether every test has had its data and its time, so that a later look is unlikely to tell more.
func (r Result) IsFinal() bool { return len(r.Tests) > 0 && !r.has(Pending) && !r.has(Unseen) }

func (r *Result) decide(v Verdict, by ...State) {
	r.Verdict = v
	for _, t := range r.Tests {
		if slices.Contains(by, t.State) && t.Text != "" && !slices.Contains(r.Evidence, t.Text) {
			r.Evidence = append(r.Evidence, t.Text)
		}
	}
	if len(r.Evidence) == 0 && v == Fixed {
		r.Evidence = []string{"the cause is gone"}
	} else if len(r.Evidence) == 0 {
		r.Evidence = []string{"the problem is no longer reported, but no test shows that it is over"}
	}
}

func isOpenCause(t Test) bool { return t.Kind == OfCause && t.State != Passes && t.State != Idle }

// isCovered reports whether other tests stand in for those that could not be made. For example, a renewed Lease stands
// in for a test pod that a policy refuses, and a scheduled test pod for a check of the scheduler that lacks its metrics.
func isCovered(tests []Test) bool {
	var findingUnknown, workUnknown, workPasses, hasSeenHealth bool
	for _, t := range tests {
		isFinding := t.Kind == OfCause || t.Kind == OfState
		findingUnknown = findingUnknown || (t.State == Unknown && isFinding)
		workUnknown = workUnknown || (t.State == Unknown && !isFinding)
		workPasses = workPasses || (t.State == Passes && t.isWork)
		hasSeenHealth = hasSeenHealth || (t.State == Passes && t.Text != "")
	}
	if findingUnknown {
		return workPasses && !workUnknown
	}
	return !workUnknown || hasSeenHealth
}

// explain returns the problem behind a failing test, the repaired one first.
func (x Proof) explain(tests []Test, rep *report.Report) *report.Problem {
	var found *report.Problem
	for i, p := range rep.Problems {
		if IsAftermath(p) || !slices.ContainsFunc(tests, func(t Test) bool { return t.State == Fails && t.isDueTo(p, rep) }) {
			continue
		}
		if p.ID == x.ID || found == nil {
			found = &rep.Problems[i]
		}
	}
	return found
}

func (t Test) isDueTo(p report.Problem, rep *report.Report) bool {
	switch t.Kind {
	case OfLatency:
		return p.Budget != nil
	case OfVictims:
		return slices.ContainsFunc(t.victims, p.HoldsUp)
	case OfFunction:
		impairs := func(f function.Status) bool { return f.Name == t.function && p.Impairs(f) }
		return p.Status == checks.Critical && slices.ContainsFunc(rep.Functions, impairs)
	}
	return lists(p, *t.finding)
}
