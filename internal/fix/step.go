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
	"github.com/ktriage/ktriage/internal/ui/usererr"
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
// allowed returns the routes that a recipe may take if this machine cannot reach etcd.
func (x *Fixer) Engine(limits Limits, configured run.Options, allowed func() command.Route) sequence.Engine {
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
		err = step.applyAsStep(ctx, action, &x.Console)
		if noRoute, ok := errors.AsType[*session.NoRoute](err); ok {
			err = step.applyByOtherRoute(ctx, action, &x.Console, noRoute, allowed())
		}
		result := ResultOf(err)
		if !call.DryRun && result != sequence.Unneeded {
			changed = x.Now()
		}
		return result, err
	}
}

// applyByOtherRoute repeats a step that could not reach etcd. The choice depends only on what is allowed, so the step takes
// the route of its preview. The operator is asked for exec only if SSH was declined or has failed.
func (x *Fixer) applyByOtherRoute(ctx context.Context, action edit.Action, plan *console.Console, noRoute *session.NoRoute, allowed command.Route) error {
	var usable command.Route
	for _, route := range noRoute.Routes {
		usable = usable.Join(route)
	}
	switch {
	case usable.Exec && allowed.Exec:
		x.Source.Etcd.ViaExec = true
	case usable.SSH && allowed.SSH:
		x.Source.HostRoot = "" // the node has its own
		hangUp, err := x.RelayEtcd(ctx, &x.Source, run.SSHOptions{On: true, Hosts: allowed.Hosts})
		if err != nil {
			return usererr.Hint(fmt.Errorf("%w: %w", noRoute, err), usererr.HintOf(err))
		}
		defer hangUp()
	default:
		return HintAtRoutes(noRoute, func(route command.Route) string {
			call := x.step
			call.Route = route
			return x.Connection.Command(call.Args().String())
		})
	}
	return x.applyAsStep(ctx, action, plan)
}

// applyAsStep is [Fixer.Apply] for a step of the plan that has a console. The notes of a brief step follow its result.
func (x *Fixer) applyAsStep(ctx context.Context, action edit.Action, plan *console.Console) error {
	if !x.Brief {
		return x.Apply(ctx, action, x.step.Route.Hosts)
	}
	progress := follow(&x.Console, plan)
	err := x.Apply(ctx, action, x.step.Route.Hosts)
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
