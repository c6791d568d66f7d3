package fix

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/session"
)

// A RouteChooser picks the route for work that could not reach etcd directly. One command has one, so that the operator is
// asked once about each route, and a plan is applied by the route of its preview.
type RouteChooser struct {
	Env *run.Env
	// MayAsk lets it ask for a route that is not allowed yet.
	MayAsk bool
	// Allowed, if set, returns the routes that need no question.
	Allowed func() command.Route

	taken    command.Route // the last one that was opened
	ruledOut command.Route // declined, or its login has failed
	loginErr error
}

// Open makes a source reach etcd by the best of the routes that can do some work. A route that is allowed comes before one that
// needs a question. If none is left, the error has the command for each.
func (c *RouteChooser) Open(ctx context.Context, source *run.Options, noRoute *session.NoRoute, commandFor func(command.Route) string) (_ command.Route, hangUp func(), _ error) {
	if slices.ContainsFunc(noRoute.Routes, c.taken.Overlaps) {
		hangUp, err := takeRoute(ctx, c.Env, source, c.taken)
		return c.taken, hangUp, err
	}
	allowed := c.allowed()
	unasked := slices.DeleteFunc(slices.Clone(noRoute.Routes), func(route command.Route) bool { return !allowed.Overlaps(route) })
	others := slices.DeleteFunc(slices.Clone(noRoute.Routes), allowed.Overlaps)
	var unsaid error = noRoute // why the next question is asked
	for _, route := range slices.Concat(unasked, others) {
		switch {
		case c.ruledOut.Overlaps(route):
			continue
		case route.SSH && allowed.SSH:
			route.Hosts = allowed.Hosts
		case allowed.Overlaps(route):
		case !c.MayAsk || ctx.Err() != nil:
			continue
		default:
			if unsaid != nil {
				c.Env.Note("%v", unsaid)
				unsaid = nil
			}
			if !c.Env.Ask(ctx, routeQuestion(route)) {
				c.ruledOut = c.ruledOut.Join(route)
				continue
			}
		}
		hangUp, err := takeRoute(ctx, c.Env, source, route)
		if err == nil {
			c.taken = route
			return route, hangUp, nil
		}
		c.ruledOut, c.loginErr, unsaid = c.ruledOut.Join(route), err, err
	}
	return command.Route{}, nil, c.withCommands(noRoute, commandFor)
}

// OpenRelay makes a source reach etcd through the node that a plan names. If that is not allowed or its login fails, it takes
// another node that is allowed.
func (c *RouteChooser) OpenRelay(ctx context.Context, source *run.Options, planned command.Route) (hangUp func(), err error) {
	allowed := c.allowed()
	err = errors.New("the step reaches etcd through a node, which needs --ssh")
	if planned.Beyond(allowed).IsZero() {
		if hangUp, err = takeRoute(ctx, c.Env, source, planned); err == nil {
			return hangUp, nil
		}
	}
	others := command.Route{SSH: allowed.SSH, Hosts: allowed.Hosts}.Beyond(planned)
	if others.IsZero() || ctx.Err() != nil {
		return nil, err
	}
	return takeRoute(ctx, c.Env, source, others)
}

func (c *RouteChooser) allowed() command.Route {
	if c.Allowed == nil {
		return command.Route{}
	}
	return c.Allowed()
}

func routeQuestion(route command.Route) string {
	if route.Exec {
		return "Run etcdctl in etcd's pods instead (--etcd-via exec)?"
	}
	return "Log in to a control-plane node with ssh and sudo instead (--ssh)?"
}

// withCommands returns the error of work that needs another route. Its hint has the command for each route, unless that has failed.
func (c *RouteChooser) withCommands(noRoute *session.NoRoute, commandFor func(command.Route) string) error {
	var err error = &session.NoRoute{Routes: noRoute.Routes}
	var hints []string
	for _, route := range noRoute.Routes {
		switch {
		case route.Exec:
			hints = append(hints, "this runs etcdctl in etcd's pods instead, and needs no certificate:\n  "+commandFor(route))
		case c.loginErr != nil:
			err = errors.Join(err, fmt.Errorf("--ssh: %w", c.loginErr))
			hints = append(hints, usererr.HintOf(c.loginErr))
		default:
			hints = append(hints, "this logs in to a control-plane node with ssh and sudo, and uses its certificate:\n  "+commandFor(route))
		}
	}
	return usererr.Hint(err, strings.TrimSpace(strings.Join(hints, "\n")))
}

// takeRoute makes a source reach etcd by one route.
func takeRoute(ctx context.Context, env *run.Env, source *run.Options, route command.Route) (hangUp func(), _ error) {
	if !route.SSH {
		source.Etcd.ViaExec = true
		return func() {}, nil
	}
	relayed := *source
	relayed.Etcd.ViaExec = false
	relayed.HostRoot = "" // the node has its own
	hangUp, err := env.RelayEtcd(ctx, &relayed, run.SSHOptions{On: true, Hosts: route.Hosts})
	if err == nil {
		*source = relayed
	}
	return hangUp, err
}
