package fix

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/ktriage/ktriage/internal/analysis/clusterid"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/fix/sequence"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/console"
	"github.com/ktriage/ktriage/remediate"
	"github.com/ktriage/ktriage/remediate/session"
)

// Limits are the options of recipes that an operator sets for a whole plan. None of them changes what a step does to the cluster.
// A zero value leaves the step's own.
type Limits struct {
	MaxStall, SettleLimit edit.Duration
	Settle                *edit.Duration
	Quota                 int64
	AllowDown             bool
}

// Engine returns the engine of a plan. Each step gets a copy of the Fixer, so it runs as its own command would.
// configured is the source that a command without connection flags would have.
// routes chooses for a recipe that has no route, if this machine cannot reach etcd.
func (x *Fixer) Engine(limits Limits, configured run.Options, routes *RouteChooser) sequence.Engine {
	var changed time.Time
	return func(ctx context.Context, call sequence.Call) (sequence.Result, error) {
		defer x.EraseProgress()
		step, err := x.forStep(call)
		if err != nil {
			return sequence.Refused, err
		}
		step.planChanged = changed
		action := call.Action
		switch a := action.(type) {
		case *edit.Recipe:
			action = step.withLimits(*a, limits, x.Yes || call.IsUnseen)
			if a.ID == edit.ReplaceMember && !call.Route.SSH { // the node's own files select the cluster
				step.Source.Kube = configured.Kube
				step.Source.Etcd = configured.Etcd
				step.Source.Etcd.Password = x.Source.Etcd.Password
				step.Connection = command.Connection{Plugin: x.Connection.Plugin}
			}
			step.reach(a.Access)
			x.Gate.Unlock() // a recipe takes the Lease itself
		case *edit.Resumption:
			step.reach(a.Access)
			x.Gate.Unlock()
		}
		err = step.applyByRoute(ctx, action, &x.Console, routes)
		result := ResultOf(err)
		if !call.DryRun && result != sequence.Unneeded {
			changed = x.Now()
		}
		return result, err
	}
}

// applyByRoute applies a step by its own route. If it has none and cannot reach etcd, it is repeated by another.
func (x *Fixer) applyByRoute(ctx context.Context, action edit.Action, plan *console.Console, routes *RouteChooser) error {
	if x.step.IsRelayed() {
		hangUp, err := routes.OpenRelay(ctx, &x.Source, x.step.Route)
		if err != nil {
			return err
		}
		defer hangUp()
		return x.applyAsStep(ctx, action, nil, plan)
	}
	err := x.applyAsStep(ctx, action, x.step.Route.Hosts, plan)
	noRoute, isUnreached := errors.AsType[*session.NoRoute](err)
	if !isUnreached {
		return err
	}
	_, hangUp, err := routes.Open(ctx, &x.Source, noRoute, func(other command.Route) string {
		call := x.step
		call.Route = other
		return x.Connection.Command(call.Args().String())
	})
	if err != nil {
		return err
	}
	defer hangUp()
	return x.applyAsStep(ctx, action, nil, plan)
}

// applyAsStep is [Fixer.Apply] for a step of the plan that has a console. The notes of a brief step follow its result.
func (x *Fixer) applyAsStep(ctx context.Context, action edit.Action, hosts []string, plan *console.Console) error {
	if !x.Brief {
		return x.Apply(ctx, action, hosts)
	}
	progress := follow(&x.Console, plan)
	err := x.Apply(ctx, action, hosts)
	switch notes := progress.kept(); {
	case notes == "":
	case err != nil:
		return fmt.Errorf("%w\n%s", err, notes)
	default:
		fmt.Fprintln(x.Stdout, notes)
	}
	return err
}

func (x *Fixer) forStep(call sequence.Call) (step *Fixer, err error) {
	env := *x.Env
	env.Access = nil
	env.Stdout = call.Stdout
	env.StdoutTTY = false
	step = &Fixer{Env: &env, Options: x.Options, Gate: x.Gate, ScreenOf: x.ScreenOf, step: call}
	step.Yes = false // the plan's operator answers
	step.isInUnattendedPlan = x.Yes
	step.DryRun = call.DryRun
	step.Brief = !x.Verbose
	step.EditID = call.EditID
	step.Source.Etcd.ViaExec = x.Source.Etcd.ViaExec || call.Route.Exec
	if call.Route.SSH { // each node has its own root
		step.Source.HostRoot = ""
		env.Connection = env.Connection.Without("host-root")
	}
	if call.ClusterID != "" {
		step.Wanted, err = clusterid.Parse(call.ClusterID)
	}
	return step, err
}

func (x *Fixer) withLimits(r edit.Recipe, limits Limits, isUnattended bool) *edit.Recipe {
	o := &r.Options
	o.MaxStall = cmp.Or(o.MaxStall, limits.MaxStall)
	if isUnattended {
		o.MaxStall = cmp.Or(o.MaxStall, unattendedStall(r.ID))
	}
	if limits.Settle != nil {
		o.Settle = *limits.Settle
	}
	o.SettleLimit = cmp.Or(limits.SettleLimit, o.SettleLimit)
	o.Quota = cmp.Or(o.Quota, limits.Quota)
	o.AllowDown = o.AllowDown || limits.AllowDown
	o.AllowSmall = o.AllowSmall || x.AllowSingleMember
	return &r
}

// unattendedStall limits the pause of a recipe that nobody has previewed.
func unattendedStall(id edit.RecipeID) edit.Duration {
	if id == edit.EndNoSpace { // no Lease can be renewed anyway, and a database of 8 GiB takes 90s
		return edit.Duration(2 * time.Minute)
	}
	return remediate.DefaultMaxStall
}

// reach selects the etcd of a step.
func (x *Fixer) reach(access edit.Access) {
	source := &x.Source
	if access.Kubeconfig != "" {
		source.Kube = run.Kubeconfig{File: access.Kubeconfig, Overrides: clientcmd.ConfigOverrides{
			ClusterDefaults: clientcmd.ClusterDefaults, Timeout: source.Kube.Overrides.Timeout,
		}}
		source.Etcd.Store = ""
		source.Etcd.ViaExec = x.step.Route.Exec
	}
	if access.Endpoints != nil {
		source.Etcd.Endpoints = access.Endpoints
	}
	source.Etcd.CACert = cmp.Or(access.CACert, source.Etcd.CACert)
	source.Etcd.Cert = cmp.Or(access.Cert, source.Etcd.Cert)
	source.Etcd.Key = cmp.Or(access.Key, source.Etcd.Key)
	source.HostRoot = cmp.Or(access.HostRoot, source.HostRoot)
	if access.Store != "" {
		source.Etcd.Store = access.Store
		x.Connection = x.Connection.ForStore(access.Store)
	}
}
