// Package fix carries out the actions of package edit. It connects to the cluster or the nodes, checks that they are the
// right ones, and hands each action to the engine that makes it. A subcommand of ktriage fix and a step of a plan both end
// in [Fixer.Apply].
package fix

import (
	"cmp"
	"context"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/remediate/exercise"
	"github.com/ktriage/ktriage/remediate/gate"
	"github.com/ktriage/ktriage/remediate/remoteedit"
	"github.com/ktriage/ktriage/remediate/txn"
)

// Options are what an operator sets for a run, apart from the change itself.
type Options struct {
	Source run.Options
	// ClusterNamed is that of [run.NodeOptions].
	ClusterNamed   bool
	StateDirectory string
	// Baseline is the file from which a revert takes its good values, in place of the last healthy run.
	Baseline             string
	DryRun, Yes, Verbose bool
	IsOnTerminal         bool
	// Brief is set for a step of a plan, unless that is verbose.
	Brief bool

	// Timeout limits the verification of an edit. Zero selects the action's default.
	Timeout            time.Duration
	AllowSingleMember  bool
	ContinueUnverified bool
	// TrustOldKeys is [edit.TrustOldKeysFlag], and AllowUnproven is [edit.UnprovenFlag].
	TrustOldKeys, AllowUnproven bool
	SkippedExercises            []exercise.Name
	// EditID is the ID that a plan has chosen for the edit.
	EditID string
	// Peer is set on the far end of --ssh. It is this host, as the near end names it.
	Peer string
	// HasSuccessor is set on the far end of --ssh if a plan gives another node the same edit next.
	HasSuccessor bool
}

// A Fixer makes one change.
type Fixer struct {
	*run.Env
	Options
	// Gate has the cluster's lock. The caller gives that back.
	Gate *gate.Gate
	// ScreenOf returns an empty screen for standard output.
	ScreenOf func(*run.Env) *layout.Screen
	// Wanted, unless it is zero, is the only cluster that may be changed.
	Wanted clusterid.Identity

	// isInUnattendedPlan is set for a step of a plan that --yes has confirmed.
	isInUnattendedPlan bool
	// namesEdit is set for an undo that lists the edits or has the ID of one, which only the right node has.
	namesEdit bool
	// appliesRecipe is set unless a recipe is only planned, or its saved plan is applied.
	appliesRecipe bool

	hosts   []string  // of --ssh
	api     *gate.API // see cluster.go
	nearEnd *remoteedit.NearEnd
	step    sequence.Call // set for a step of a plan
	// planChanged is when the latest step of the plan has ended that may have changed something.
	planChanged time.Time
}

// Apply previews an action, asks, makes the change and verifies it. With hosts, it does so on each of them.
// [ResultOf] says what state an error has left.
func (x *Fixer) Apply(ctx context.Context, action edit.Action, hosts []string) error {
	x.hosts = hosts
	x.IsDangerous = isDangerous(action)
	switch a := action.(type) {
	case *edit.File:
		return x.editOnNodes(ctx, a)
	case *edit.Recipe:
		return x.runRecipe(ctx, a)
	case *edit.Resumption:
		return x.ApplyPlanFile(ctx, a.File, true)
	case *edit.TakeBack:
		return x.takeBack(ctx, a.ID)
	case *run.PlannedRevert:
		return x.takeBackPlanned(ctx, a)
	case *edit.Undo:
		return x.undo(ctx, a)
	case *edit.AdminRenewal:
		return x.renewAdminCertificate(ctx, a)
	case *edit.KubeletRenewal:
		return x.renewKubeletCertificate(ctx, a)
	case *edit.SnapshotRestore:
		return x.restoreSnapshot(ctx, a)
	}
	return x.changeObjects(ctx, action)
}

// isDangerous reports whether an action gives up an etcd member or its data.
func isDangerous(action edit.Action) bool {
	_, isRestore := action.(*edit.SnapshotRestore)
	recipe := command.RecipeOf(action)
	return isRestore || recipe == edit.RemoveMember || recipe == edit.ReplaceMember
}

func (x *Fixer) isStep() bool { return x.step.Operator != nil }

func (x *Fixer) operator() txn.Operator {
	switch {
	case x.isStep():
		return x.step.Operator
	case x.nearEnd != nil:
		return x.nearEnd
	}
	return txn.Terminal{Console: &x.Console}
}

func (x *Fixer) timeout() time.Duration { return cmp.Or(x.Timeout, txn.DefaultTimeout) }

func (x *Fixer) runner(dir journal.Dir) txn.Runner {
	r := txn.Runner{
		Gate: admission{Fixer: x}, Console: x.Console, Journal: dir, Show: x.operator().Show, DryRun: x.DryRun, Timeout: x.timeout(), ID: x.EditID,
		OnUnverified: x.step.OnUnverified, OnOutage: x.step.OnOutage, Brief: x.Brief,
	}
	if !x.Yes {
		r.Confirm = x.operator().Confirm
	}
	if x.nearEnd != nil {
		r.OnVerified = x.nearEnd.Verified
		r.OnOutage = x.nearEnd.Outage
		r.IsTogether = x.nearEnd.IsTogether
		r.UndoFlags = " --ssh=" + command.Quote(x.Peer)
	} else if x.Source.HostRoot != "" {
		r.UndoFlags = " --host-root " + command.Quote(x.Source.HostRoot)
	}
	return r
}
