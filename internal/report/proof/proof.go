// Package proof says whether a repair has ended a problem. A proof is a set of tests that fail before the repair and
// must pass after it. There are six kinds:
//
//   - A finding ends, such as a Lease that is not renewed or a namespace that is not deleted (findings.go).
//   - A function works, such as scheduling. Where it can, ktriage tries it with a test pod (functions.go).
//     If pods did not start on some nodes, no node may still be stuck, unless it has another fault (stuck_nodes.go).
//     If a fault is gone on only some of its nodes, the result counts the others (left_nodes.go).
//   - The pods that were held up move on (victims.go).
//   - A latency is back near its usual value (latency.go).
//   - The instances that did not take over from a failed leader work too (standbys.go).
//   - The room that was made in etcd lasts (growth.go).
//
// A repair that leaves the cause in place, such as a new etcd leader, needs only make the work faster to count as an improvement (stopgap.go).
//
// The tests alone give the result. Other problems of a later report only explain a test that fails.
package proof

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report"
)

// A Proof has the tests of one problem. The journal of a plan stores it.
type Proof struct {
	ID       string `json:"id"`
	Headline string `json:"headline"`
	// Since is the time of the diagnosis.
	Since time.Time `json:"since,omitzero"`

	// Causes are the problem's root finding, and then those of the same fault on other targets. States are symptoms.
	Causes []Finding `json:"causes"`
	States []Finding `json:"states,omitempty"`
	// Viewpoints are the nodes from within which those findings are tested.
	Viewpoints []string `json:"viewpoints,omitempty"`
	// ReadsLogs is set if nothing but a log shows the problem.
	ReadsLogs bool `json:"readsLogs,omitempty"`

	Functions []function.Function `json:"functions,omitempty"`
	// Nodes are those on which pods did not start, if they did on others.
	Nodes []string `json:"nodes,omitempty"`
	// StuckNodes are those that the report listed as starting no pods. ExcusedNodes have another fault.
	StuckNodes   []string `json:"stuckNodes,omitempty"`
	ExcusedNodes []string `json:"excusedNodes,omitempty"`
	// IsOfNodes says that the problem itself kept pods from starting, on some nodes or on all.
	IsOfNodes bool `json:"isOfNodes,omitempty"`
	// KubeletsReconnect says that the API server was down. Each kubelet then comes back at its own time.
	KubeletsReconnect bool `json:"kubeletsReconnect,omitempty"`
	// Standbys are the instances of a component without a leader whose fault the run has not seen.
	Standbys []Standby `json:"standbys,omitempty"`
	// Began is when the problem was first seen.
	Began time.Time `json:"began,omitzero"`

	Victims []pending.Victim `json:"victims,omitempty"`
	// IsOutage says that a function failed altogether. Its victims may then have faults of their own.
	IsOutage bool `json:"isOutage,omitempty"`

	// Latency is the slow work, without its parts.
	Latency *budget.Budget `json:"latency,omitempty"`
	// IsStopgap says that the repair leaves the cause in place. OtherLatencies are then the same work on other API servers.
	IsStopgap      bool            `json:"isStopgap,omitempty"`
	OtherLatencies []budget.Budget `json:"otherLatencies,omitempty"`
	// NeedsWindow says that a test rests on a rate, which one sample does not show.
	NeedsWindow bool `json:"needsWindow,omitempty"`
	// WatchesGrowth says that the repair makes room in etcd, which a client may fill again.
	WatchesGrowth bool `json:"watchesGrowth,omitempty"`

	earlierFields
}

// earlierFields keep a journal of release ad59c553 whole when it is saved again. Its causes, viewpoints and functions are tested.
type earlierFields struct {
	Status      json.RawMessage `json:"status,omitempty"`
	Summary     json.RawMessage `json:"summary,omitempty"`
	Symptoms    json.RawMessage `json:"symptoms,omitempty"`
	Witnesses   json.RawMessage `json:"witnesses,omitempty"`
	Namespace   json.RawMessage `json:"namespace,omitempty"`
	Others      json.RawMessage `json:"others,omitempty"`
	OtherCauses json.RawMessage `json:"otherCauses,omitempty"`
}

// Of returns the proof of one of a report's problems.
func Of(rep *report.Report, p report.Problem) Proof {
	stopped := rep.StoppedFunctions(p)
	x := Proof{ID: p.ID, Headline: p.Root().Headline(), Since: rep.StartedAt, Victims: p.Victims, IsOutage: len(stopped) > 0}
	x.Began = cmp.Or(p.FirstSeen, rep.StartedAt)
	x.addFunctions(rep, p, stopped)
	x.addLatency(p)
	x.addGrowth(p)
	x.addStandbys(rep, p)
	x.addFindings(rep, p)
	return x
}

// Tests reports whether a finding of a check must end.
func (x Proof) Tests(check checks.ID) bool {
	return slices.ContainsFunc(x.findings(), func(f Finding) bool { return f.Check == check })
}

// IsLeftover reports whether a problem of the report after a passed proof is only an echo of the repair. It then rests on
// the repair's own change, on errors that are still in a log, or on restarts that the repaired problem had caused.
func (x Proof) IsLeftover(before, after *report.Report, p report.Problem, repaired time.Time) bool {
	isOld := slices.ContainsFunc(before.Problems, func(old report.Problem) bool { return old.ID == p.ID })
	if isOld && p.ID != x.ID && !x.hasTestedAllOf(after, p) {
		return false
	}
	hasSettled := endsBefore(after.Find(p.Check, p.Target).Periods, repaired)
	return (hasSettled && x.hasCausedRestarts(before, p)) || x.restsOnThePast(after, p, repaired)
}

func endsBefore(periods []report.Period, t time.Time) bool {
	return len(periods) > 0 && !periods[len(periods)-1].To.After(t)
}

// hasCausedRestarts reports whether a problem is only a count of restarts, of a process that the repaired problem had stopped.
func (x Proof) hasCausedRestarts(before *report.Report, p report.Problem) bool {
	isOfProcess := func(s report.Symptom) bool { return s.Status.Bad() && s.Subject == p.Subject }
	hasStoppedIt := func(old report.Problem) bool { return old.ID == x.ID && slices.ContainsFunc(old.Symptoms, isOfProcess) }
	return p.Status == checks.Warning && p.Condition == condition.ProcessRestarting && slices.ContainsFunc(before.Problems, hasStoppedIt)
}

func (x Proof) restsOnThePast(rep *report.Report, p report.Problem, repaired time.Time) bool {
	basis := rep.BasisOf(p)
	isPresent := func(r report.Reading) bool {
		if !r.Logged {
			return !r.IsChange
		}
		return !endsBefore(rep.Find(r.Check, r.Target).Periods, repaired)
	}
	isCauseOver := p.Condition == condition.ConfigChanged || !slices.ContainsFunc(basis.Causes, isPresent)
	return isCauseOver && (p.ID == x.ID || !slices.ContainsFunc(basis.Symptoms, isPresent))
}

// hasTestedAllOf reports whether a problem is an outage of only such functions as the proof tests.
// For example, the errors of a kubelet that could not start are a problem of their own beside the file that it lacked.
func (x Proof) hasTestedAllOf(rep *report.Report, p report.Problem) bool {
	stopped := rep.StoppedFunctions(p)
	isUntested := func(f function.Function) bool { return !slices.Contains(x.Functions, f) }
	return len(stopped) > 0 && !slices.ContainsFunc(stopped, isUntested)
}

// IsAftermath reports whether a problem is only what an outage has left behind, such as a count of restarts.
func IsAftermath(p report.Problem) bool {
	return p.Status == checks.Warning && p.Dormant && p.CauseEnded
}
