package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// A risk is a change that has a hazard in the table of settings.
type risk struct {
	setup.Change
	setup.Hazard
	dependents string
}

func (r risk) String() string {
	switch {
	case r.Effect != "":
		return fmt.Sprintf("with this change of %s, %s", r.Setting, r.Effect)
	case r.From == "":
		return fmt.Sprintf("%s may depend on the default that %s replaces", r.dependents, r.Setting)
	}
	return fmt.Sprintf("%s may depend on the present value of %s", r.dependents, r.Setting)
}

// risks looks up what a write in a direction changes.
func (e *Edit) risks(d txn.Direction) (risks []risk) {
	changes := slices.Concat(e.changes(d), e.indirectChanges(d), e.unloadedChanges(d))
	for _, change := range e.changesSinceLastRun(d) {
		if !slices.Contains(changes, change) {
			changes = append(changes, change)
		}
	}
	for _, reader := range e.readers(e.before) {
		program := condition.Program(e.before.role(reader))
		risks = append(risks, e.risksAgainstDefaults(program, d)...)
		for _, change := range changes {
			change.Minor = e.kubeletMinor
			if hazard := setup.HazardOf(program, change); hazard.Harm != setup.Harmless {
				risks = append(risks, risk{change, hazard, setup.RowOf(program, change).Dependents})
			}
		}
	}
	return risks
}

// guardTimeout bounds all that is asked before a write.
const guardTimeout = time.Minute

// byHand is the way round a refusal.
const byHand = "ktriage could not undo that; if you need this change, take a backup and edit the file by hand"

// checkHazards refuses a write that can lose data or pods, and returns the warnings for the preview.
func (e *Edit) checkHazards(ctx context.Context, d txn.Direction) (warnings []string, refusal error) {
	ctx, cancel := context.WithTimeout(ctx, guardTimeout)
	defer cancel()
	if e.setsKubeletFields() {
		warnings = e.evictionWarnings(d)
	}
	if e.restartsKubelet() {
		e = e.withRunningKubelet(ctx, d)
	}
	unmeasured, exceeded := e.checkLimits(ctx, d)
	for _, reason := range unmeasured {
		warnings = append(warnings, "WARNING: "+reason)
	}
	var losesKeys bool
	for _, r := range e.risks(d) {
		if r.Guard == setup.FitsUse && r.Harm == setup.EvictsPods && len(unmeasured) > 0 {
			r.Guard, r.Effect = setup.Drained, r.Effect+" ("+unmeasured[0]+")"
		}
		if err := e.checkGuard(ctx, r, d); err != nil {
			refusal = cmp.Or(refusal, usererr.Hint(fmt.Errorf("%s: %w", r, err), cmp.Or(usererr.HintOf(err), byHand)))
			losesKeys = losesKeys || r.Guard == setup.KeepsKeys
		} else if r.Guard == setup.Warn || r.Guard == setup.Drained || (r.Guard == setup.TrustsAPIServer && r.From != "") {
			warnings = append(warnings, "WARNING: "+r.String())
		}
	}
	refusal = cmp.Or(exceeded, refusal, e.checkRestart(ctx, d))
	// There must be a way back from an edit that was cut short, unless its content works and something depends on it by now.
	isDependedOn := (exceeded != nil || losesKeys) && e.readersAreHealthy(e.before)
	if refusal != nil && e.unfinished && !isDependedOn {
		return append(warnings, "WARNING: "+refusal.Error()), e.checkWayBack(ctx, d)
	}
	return warnings, refusal
}

// checkGuard returns why a risk cannot be taken now.
func (e *Edit) checkGuard(ctx context.Context, r risk, d txn.Direction) error {
	switch r.Guard {
	case setup.Warn:
		return nil
	case setup.FitsUse, setup.SameMember: // checkLimits and checkMember compare whole files, since these settings act together
		return nil
	case setup.SameStore:
		return e.checkSameStore(ctx, d)
	case setup.SameCluster:
		return e.checkSameCluster(ctx, d)
	case setup.SameStaticPods:
		return e.checkSameStaticPods(d)
	case setup.KeepsKeys:
		return e.checkKeepsKeys(ctx, d)
	case setup.UnusedPath:
		return e.checkUnusedPath(r.Change, d)
	case setup.Drained:
		return e.checkDrained(ctx, r)
	case setup.TrustsAPIServer:
		return e.checkTrustsAPIServer(d)
	case setup.NodesReady:
		return e.checkNodesReady(ctx)
	}
	return errors.New("no check can show that to be safe")
}

// checkWayBack refuses a rollback that is seen to lead to other data, as that of a repaired --etcd-prefix would.
func (e *Edit) checkWayBack(ctx context.Context, d txn.Direction) error {
	for _, r := range e.risks(d) {
		if r.Guard != setup.SameStore && r.Guard != setup.SameCluster {
			continue
		}
		if err := e.checkGuard(ctx, r, d); errors.Is(err, errOtherData) {
			return fmt.Errorf("%s: %w", r, err)
		}
	}
	return nil
}

func (e *Edit) checkNodesReady(ctx context.Context) error {
	switch node, err := e.api(ctx).UnreadyNode(ctx); {
	case err != nil:
		return fmt.Errorf("the nodes could not be listed: %w", err)
	case node != "":
		return usererr.Hint(fmt.Errorf("node %s is not Ready", node), "repair or drain that node first")
	}
	return nil
}
