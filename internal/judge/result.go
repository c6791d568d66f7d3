package judge

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/offline"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/analysis/operator"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/judge/bottleneck"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/revise"
	"github.com/ktriage/ktriage/internal/model/activity"
)

// A Result is what a run has found so far, and what the judge has made of it.
type Result struct {
	Snapshot  *collectors.Snapshot
	Checks    []*checks.Check // those that ran
	Findings  []checks.Finding
	Dropped   []checks.Finding // trouble that the judge has left out, with the reason in its revisions
	Companion bool             // the companion view was collected
	Views     []View           // of a run with several viewpoints, the one that Snapshot is from first; else nil

	Suppressed    []*SuppressedBy    // by index of Findings
	Suppressions  []Suppression      // with their matches counted
	Diagnosis     diagnose.Diagnosis // of the findings that are not suppressed
	diagnosedFrom []checks.Finding   // Findings when those three were set

	Drifts drift.List // what differs from a good state

	LookBack *LookBack // nil for loose files
	Pending  pending.Table
	Origins  map[diagnose.Hop][]origin.Origin // by the root finding of each problem

	Activities []activity.Activity // that may coincide with a problem

	FinishedEarly bool // the run ended without its window

	Held
	// provisional is what one of several viewpoints measured about latency. It weighs the findings for that viewpoint's diagnosis only.
	provisional *bottleneck.Input
}

// Held is what a run has collected, and only the judge can add to the findings. Each field may be nil.
type Held struct {
	Logs, Proxies  *Result              // the findings in the logs of suspects, and about kube-proxy
	CompanionFacts *collectors.Snapshot // those of the other view of the same cluster
	Contents       *load.Contents       // what takes etcd's space
	Usage          *Usage
	Operators      *operator.Examined // the controllers that run as pods, and that a finding leads to
}

// A Usage is the history of who used a node, and the part of it that is the run's window.
type Usage struct {
	host.History
	Window condition.Interval
}

// Usages returns the history of each node that was sampled.
func (r Result) Usages() (all []Usage) {
	if r.Usage != nil && len(r.Usage.Steps) > 0 {
		all = append(all, *r.Usage)
	}
	for _, v := range r.Views {
		all = append(all, v.Usages()...)
	}
	return all
}

// IndexOf returns the position of a finding of the diagnosis among the run's, or -1.
func (r Result) IndexOf(finding checks.Finding) int {
	return slices.IndexFunc(r.Findings, func(f checks.Finding) bool { return f.Check == finding.Check && f.Target.Is(finding.Target) })
}

// drop leaves out the findings that match.
func (r Result) drop(reason string, match func(checks.Finding) bool) Result {
	kept, dropped := revise.Drop(r.Findings, reason, match)
	r.Findings, r.Dropped = kept, slices.Concat(r.Dropped, dropped)
	return r
}

// Viewpoints returns the facts of each view, the best first.
func (r Result) Viewpoints() (out []*collectors.Snapshot) {
	if r.Views == nil {
		return []*collectors.Snapshot{r.Snapshot}
	}
	for _, v := range r.Views {
		out = append(out, v.Snapshot)
	}
	return out
}

// Collected returns the snapshots of each viewpoint, by node. The first is that of the primary pass.
func (r Result) Collected() map[string][]*collectors.Snapshot {
	all := map[string][]*collectors.Snapshot{}
	views := r.Views
	if views == nil {
		views = []View{{Result: r}}
	}
	for _, v := range views {
		own := []*collectors.Snapshot{v.Snapshot, v.CompanionFacts}
		for _, followUp := range []*Result{v.Logs, v.Proxies} {
			if followUp != nil {
				own = append(own, followUp.Snapshot)
			}
		}
		all[v.Node] = slices.DeleteFunc(own, func(s *collectors.Snapshot) bool { return s == nil })
	}
	return all
}

// Entities lists the nodes, instances and members that any view has seen.
func (r Result) Entities() *entity.List { return entity.Read(r.Viewpoints()...) }

// ActivitiesIn returns those in the logs and files that a pass read. The snapshot may be nil.
func ActivitiesIn(snap *collectors.Snapshot) (out []activity.Activity) {
	if snap == nil {
		return nil
	}
	tally, _ := logs.Seen.One(snap)
	for _, l := range tally.Logs {
		out = append(out, l.Activities...)
	}
	audited, _ := offline.Audit.One(snap)
	return append(out, audited.Clients...)
}
