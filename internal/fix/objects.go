package fix

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/objectedit"
	"github.com/ktriage/ktriage/remediate/txn"
)

// pruningTime is enough for the tens of thousands of objects that fill a database.
const pruningTime = 30 * time.Minute

// changeObjects carries out an action that needs only the API server.
func (x *Fixer) changeObjects(ctx context.Context, action edit.Action) error {
	c, namespace, err := x.openCluster(ctx)
	if err != nil {
		return err
	}
	var e *objectedit.Edit // for a change with a journal
	var performed txn.Action
	switch a := action.(type) {
	case *edit.Object:
		own := *a
		if a.Revert == nil { // a diagnosis names the namespace, if the object has one
			own.Namespace = cmp.Or(a.Namespace, namespace)
		}
		e, err = c.Plan(ctx, &own)
	case *edit.Nodes:
		e, err = c.PlanNodes(ctx, a)
	case *edit.Rollout:
		e, err = c.PlanRollout(ctx, &edit.Rollout{Resource: a.Resource, Namespace: cmp.Or(a.Namespace, namespace), Name: a.Name})
	case *edit.Throttle:
		e, err = c.PlanThrottle(ctx, a)
	case *edit.RBACDefaults:
		e, err = c.PlanRBACDefaults(ctx, a)
	case *edit.CABundle:
		e, err = c.PlanCABundle(ctx, &edit.CABundle{Namespace: cmp.Or(a.Namespace, namespace), Service: a.Service, Renew: a.Renew})
	case *edit.Finalizers:
		e, err = c.PlanFinalizers(ctx, &edit.Finalizers{Namespace: cmp.Or(a.Namespace, namespace), Names: a.Names})
	case *edit.Eviction:
		own := *a
		own.Namespace = cmp.Or(a.Namespace, namespace)
		performed, err = c.PlanEviction(ctx, &own)
	case *edit.Retry:
		performed, err = c.PlanRetry(ctx)
	case *edit.HelmHistory:
		own := *a
		own.Namespace = x.preparePruning(c, a.Namespace, namespace)
		performed, err = c.PlanHelmPruning(ctx, &own)
	case *edit.Pruning:
		own := *a
		own.Namespace = x.preparePruning(c, a.Namespace, namespace)
		performed, err = c.PlanPruning(ctx, &own)
	default:
		err = fmt.Errorf("this version of ktriage cannot run %s as a step", command.Args(action.Args()))
	}
	if err != nil {
		return err
	}
	r := x.runner(c.Journal)
	if e == nil {
		return r.Perform(ctx, performed)
	}
	if err := x.acceptRisk(ctx, e.Risk); err != nil {
		return err
	}
	if err := x.acceptExcess(ctx, e.Excess); err != nil {
		return err
	}
	e.Detail, e.IsDryRun = x.objectDetail(), x.DryRun
	if x.isStep() {
		e.Pace = objectedit.BeforeProof
	}
	if x.step.PrecedesObjectEdit {
		e.Pace = objectedit.BeforeEdit
	}
	_, r.UndoFlags, _ = strings.Cut(x.Connection.Command("ktriage fix undo"), "fix undo")
	return r.Run(ctx, e.Entry, e)
}

// objectDetail says how much a preview shows of the objects that are created or deleted.
func (x *Fixer) objectDetail() objectedit.Detail {
	switch {
	case x.Brief:
		return objectedit.Brief
	case x.isStep():
		return objectedit.Whole
	}
	return objectedit.WholeIfFew
}

// preparePruning sets the time limit and the archive of a deletion of many objects, and returns its namespace.
func (x *Fixer) preparePruning(c *objectedit.Cluster, selected, current string) string {
	c.Connection = x.Connection
	c.Archive = txn.Archive{Dir: filepath.Join(filepath.Dir(string(c.Journal)), "deleted")}
	node, _ := machine.Describe(machine.Config{Root: x.Source.HostRoot})
	if dir := node.EtcdDataDir().Hint(); dir != "" {
		c.Archive.EtcdDataDir = filepath.Join(x.Source.HostRoot, dir)
	}
	x.Timeout = cmp.Or(x.Timeout, pruningTime)
	if selected == edit.CurrentNamespace {
		return cmp.Or(current, metav1.NamespaceDefault)
	}
	return selected
}

// isUnattended reports whether nobody can be asked.
func (x *Fixer) isUnattended() bool { return x.Yes || x.isInUnattendedPlan }

// acceptRisk makes sure that a person decides on the risk of a rollback. A single edit asks after its preview, which names it.
// An unattended plan is refused in its preview, so that it does not stop after its first steps.
func (x *Fixer) acceptRisk(ctx context.Context, risk string) error {
	if risk == "" || (x.DryRun && !x.isInUnattendedPlan) {
		return nil
	}
	if x.isUnattended() || (x.isStep() && !x.operator().Decide(ctx, risk+"; roll back all the same?")) {
		return usererr.Hint(errors.New("it was not rolled back: "+risk),
			"read the log of its pods; if the older image can use the data, run the command on a terminal and without --yes")
	}
	return nil
}

// acceptExcess is acceptRisk for a revert that takes back more than the mistake may be.
func (x *Fixer) acceptExcess(ctx context.Context, excess string) error {
	if excess == "" || (x.DryRun && !x.isInUnattendedPlan) || x.AllowUnproven {
		return nil
	}
	if x.isUnattended() || (x.isStep() && !x.operator().Decide(ctx, excess+"; take them all back?")) {
		return usererr.Hint(errors.New("it was not taken back: "+excess), "correct one field with ktriage fix object --set; or "+edit.UnprovenHint)
	}
	return nil
}
