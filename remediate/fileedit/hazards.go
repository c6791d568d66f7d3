package fileedit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/analysis/restore"
	"github.com/ktriage/ktriage/internal/live/unusedpath"
	"github.com/ktriage/ktriage/internal/model/safety"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// hazards is what a kind adds to the checks of a write. The zero value adds nothing.
type hazards struct {
	// implied has the settings that change although the kind's changes do not list them.
	implied []setup.Change
	// lacksLastRun says that the write replaces a file with which nothing can have run. Its settings are then compared
	// with the program's defaults.
	lacksLastRun bool
	settings     filesettings.Values

	limits []limitCheck
	// guards take the place of those in checkGuard.
	guards guardFuncs
	// checkRestart refuses a restart that loses something whichever setting changes.
	checkRestart func(context.Context) error
}

// guardFuncs has the functions that return why a change is not safe now.
type guardFuncs map[setup.Guard]func(context.Context, setup.Change) error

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

// A hazardCheck looks up what one write changes in the table of settings, and runs the guards that the table names.
type hazardCheck struct {
	*Edit
	direction txn.Direction
	ofKind    hazards
	kubelet   kubeletSetup
}

func (e *Edit) newHazardCheck(d txn.Direction) *hazardCheck {
	return &hazardCheck{Edit: e, direction: d, ofKind: e.kind.hazards(d), kubelet: e.kind.kubeletSetup()}
}

// guardTimeout bounds all that is asked before a write.
const guardTimeout = time.Minute

// byHand is the way round a refusal.
const byHand = "ktriage could not undo that; if you need this change, take a backup and edit the file by hand"

// cannotTell returns the result of a guard that has no answer. It is the only way for a guard to let an edit go on
// without one.
func (e *Edit) cannotTell(u safety.Unknown) error {
	if u.Stops() {
		return usererr.Hint(&u, u.Access)
	}
	if warning := "WARNING: " + u.Note(); !slices.Contains(e.unchecked, warning) {
		e.unchecked = append(e.unchecked, warning)
	}
	return nil
}

// checkHazards refuses a write that can lose data or pods, and returns the warnings for the preview.
func (e *Edit) checkHazards(ctx context.Context, d txn.Direction) (warnings []string, refusal error) {
	ctx, cancel := context.WithTimeout(ctx, guardTimeout)
	defer cancel()
	c := e.newHazardCheck(d)
	if c.kubelet.isEdited() {
		warnings = c.kubelet.evictionWarnings(d)
	}
	if e.restartsKubelet() {
		c.compareWithRunningKubelet(ctx)
	}
	unmeasured, exceeded := c.checkLimits(ctx)
	for _, reason := range unmeasured {
		warnings = append(warnings, "WARNING: "+reason)
	}
	var losesKeys bool
	risks := c.risks()
	e.hasRisks = len(risks) > 0
	for _, r := range risks {
		if r.Guard == setup.FitsUse && r.Harm == setup.EvictsPods && len(unmeasured) > 0 {
			r.Guard = setup.Drained
			r.Effect += " (" + unmeasured[0] + ")"
		}
		if err := c.checkGuard(ctx, r); err != nil {
			refusal = cmp.Or(refusal, usererr.Hint(fmt.Errorf("%s: %w", r, err), cmp.Or(usererr.HintOf(err), byHand)))
			losesKeys = losesKeys || r.Guard == setup.KeepsKeys
		} else if r.needsWarning() {
			warnings = append(warnings, "WARNING: "+r.String())
		}
	}
	refusal = cmp.Or(exceeded, refusal, c.checkRestart(ctx))
	// An edit that was cut short must have a way back, unless its content works and something depends on it by now.
	isDependedOn := (exceeded != nil || losesKeys) && e.readersAreHealthy(e.before)
	if refusal != nil && e.isUnfinished && !isDependedOn {
		return append(warnings, "WARNING: "+refusal.Error()), c.checkWayBack(ctx)
	}
	return warnings, refusal
}

// needsWarning reports whether something can go wrong even though the risk's guard has passed.
func (r risk) needsWarning() bool {
	return r.Guard == setup.Warn || r.Guard == setup.Drained || (r.Guard == setup.TrustsAPIServer && r.From != "")
}

// changes returns what the write alters. The flags of a running kubelet may stand in for those in its files.
func (c *hazardCheck) changes() []setup.Change {
	if c.kubelet.editedArgs != nil {
		return c.kubelet.flagChanges(c.direction)
	}
	return c.kind.changes(c.direction)
}

func (c *hazardCheck) risks() (risks []risk) {
	own := c.changes()
	changes := slices.Concat(own, c.ofKind.implied, c.kubelet.unloadedChanges(c.direction, own))
	for _, reader := range c.kind.readers(c.before) {
		program := condition.Program(c.before.role(reader))
		risks = append(risks, c.risksAgainstDefaults(program)...)
		for _, change := range changes {
			change.Minor = c.kubelet.minor
			if hazard := setup.HazardOf(program, change); hazard.Harm != setup.Harmless {
				risks = append(risks, risk{change, hazard, setup.RowOf(program, change).Dependents})
			}
		}
	}
	return risks
}

// risksAgainstDefaults guards the content that replaces an unloadable file, if nothing shows what last ran.
func (c *hazardCheck) risksAgainstDefaults(program condition.Program) (risks []risk) {
	d := c.direction
	if !c.ofKind.lacksLastRun || len(c.kubelet.loaded[!d]) > 0 {
		return nil
	}
	all := restore.RisksAgainstDefaults(program, c.kubelet.minor, c.ofKind.settings, c.effective(!d), c.effective(d))
	for _, r := range all {
		risks = append(risks, risk{r.Change, r.Hazard, setup.RowOf(program, r.Change).Dependents})
	}
	return risks
}

// checkGuard returns why a risk cannot be taken now.
func (c *hazardCheck) checkGuard(ctx context.Context, r risk) error {
	if check, found := c.ofKind.guards[r.Guard]; found {
		return check(ctx, r.Change)
	}
	switch r.Guard {
	case setup.Warn:
		return nil
	case setup.FitsUse, setup.SameMember: // these settings act together, so checkLimits and checkMember compare files
		return nil
	case setup.SameCluster:
		file := c.kubelet.kubeconfig(c.direction)
		text, _ := c.node.read(file) // a kubelet that cannot read it does not start
		return c.checkSameCluster(ctx, c.direction, file, text)
	case setup.SameStaticPods:
		return c.checkSameStaticPods(c.kubelet.value(c.direction, "staticPodPath"))
	case setup.UnusedPath:
		return withPathHint(unusedpath.CheckLogDirectory(r.To, c.node.kubeletConfig, c.node.resolve))
	case setup.Drained:
		return c.checkDrained(ctx, r)
	case setup.NodesReady:
		return c.checkNodesReady(ctx)
	}
	return errors.New("no check can show that to be safe")
}

// checkRestart refuses a restart that loses something whichever setting changes.
func (c *hazardCheck) checkRestart(ctx context.Context) error {
	if c.ofKind.checkRestart != nil {
		return c.ofKind.checkRestart(ctx)
	}
	if c.restartsKubelet() && c.before[kubelet].ok() {
		return c.checkReadmission(ctx)
	}
	return nil
}

// checkWayBack refuses a rollback that is seen to lead to other data, as that of a repaired --etcd-prefix would.
func (c *hazardCheck) checkWayBack(ctx context.Context) error {
	for _, r := range c.risks() {
		if r.Guard != setup.SameStore && r.Guard != setup.SameCluster {
			continue
		}
		if err := c.checkGuard(ctx, r); errors.Is(err, errOtherData) {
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
