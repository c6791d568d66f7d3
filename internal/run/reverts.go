package run

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise"
	"github.com/ktriage/ktriage/internal/analysis/filecopy"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/report"
)

// A Revert is a change that a diagnosis found, with the edit that takes it back.
type Revert = advise.Revert

// A RevertNode is a node that has a changed file.
type RevertNode = advise.RevertNode

// A PlannedRevert is the action of a plan's step whose command has only the ID of a revert.
type PlannedRevert struct {
	edit.TakeBack
	// Found is the revert as a diagnosis has found it at the time Seen. It is nil if none has seen all its nodes yet.
	Found *Revert
	Seen  time.Time
}

// planReverts gives the steps of a report their reverts, so that applying one needs no second diagnosis.
func planReverts(rep *report.Report, list func() []Revert) {
	list = sync.OnceValue(list)
	for _, p := range rep.Problems {
		for i, step := range p.Chosen {
			p.Chosen[i].Fixes = slices.Clone(step.Fixes) // other steps may share them
			for n, fix := range step.Fixes {
				if byID, isRevert := fix.Action.(*edit.TakeBack); isRevert && byID.ID != "" {
					p.Chosen[i].Fixes[n].Action = &PlannedRevert{TakeBack: *byID, Found: findSeenRevert(list(), byID.ID), Seen: rep.StartedAt}
				}
			}
		}
	}
}

// findSeenRevert returns nil for a revert with a node whose files the diagnosis has not read.
func findSeenRevert(all []Revert, id string) *Revert {
	isUnseen := func(node RevertNode) bool { return node.Login == "" && !node.IsLocal }
	for _, r := range all {
		if r.ID == id && !slices.ContainsFunc(r.Nodes, isUnseen) {
			return &r
		}
	}
	return nil
}

// revertWindow is short, because settings are not sampled.
const revertWindow = time.Second

// Reverts repeats a diagnosis, and returns each change that it can take back or refuses to.
// seeksID says that the caller looks for an ID which a report has printed.
func (env *Env) Reverts(ctx context.Context, d DoctorOptions, seeksID bool) ([]Revert, Outcome, error) {
	d.seeksRevert = seeksID
	d.listsReverts = true
	d.RecallOnly = true
	d.Passes = func(Outcome) bool { return true }
	d.Source.Window = revertWindow
	d.Source.WindowSet = true
	d.Source.Timeout = time.Minute
	d.Source.IsLook = true // a request that is left out would hide the change
	outcome, err := env.Doctor(ctx, d)
	return outcome.reverts, outcome, err
}

// listReverts asks the planner for the reverts of a result. own is the part of it from where ktriage runs.
func (env *Env) listReverts(result, own Result, logins map[string]string) []Revert {
	options := advise.RevertOptions{Dropped: result.Dropped}
	for _, view := range own.Viewpoints() {
		if node, gap := host.Nodes.One(view); gap == nil {
			options.LocalNode = cmp.Or(options.LocalNode, node.Name)
		}
	}
	nodes := filecopy.Read(result.Viewpoints())
	options.TextOf = func(digest string) string {
		sent, _ := nodes.Text(digest)
		recorded, _ := env.texts().read(digest)
		return cmp.Or(sent, recorded)
	}
	run := advise.Run{
		Snapshot:  result.Snapshot,
		Views:     result.Snapshots(),
		Checks:    result.Checks,
		Findings:  result.Findings,
		Diagnosis: result.Diagnosis,
		Origins:   result.Origins,
		Drifts:    result.Drifts,
		Logins:    logins,
	}
	return advise.Reverts(run, options)
}
