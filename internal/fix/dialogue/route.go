package dialogue

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/parse/phrase"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

// AllowedRoute returns the routes of the command line, and those that the operator has allowed since.
func (l *Loop) AllowedRoute() command.Route { return l.allowed.Join(l.View.Route()) }

// allowRoute asks for the routes of a plan that the operator has not allowed yet. whole is the command that has them all.
func (l *Loop) allowRoute(ctx context.Context, needed command.Route, whole string) error {
	missing := needed.Beyond(l.AllowedRoute())
	if missing.IsZero() {
		return nil
	}
	need := "the plan has to " + describe(missing)
	if !l.Interactive {
		return usererr.Hint(errors.New(need+", so nothing was changed"), "this command allows that:\n  "+whole)
	}
	l.draw(func(s *layout.Screen) { s.Row("Access", layout.Sentence(need)) })
	if !l.Console.Ask(ctx, "Allow that?") {
		return txn.ErrNotConfirmed
	}
	l.allowed = l.allowed.Join(missing)
	return nil
}

// describe says what a route does, after "to".
func describe(route command.Route) string {
	var actions []string
	switch {
	case len(route.Hosts) > 0:
		actions = append(actions, "log in to "+checks.List(route.Hosts, 7)+" with ssh and sudo")
	case route.SSH:
		actions = append(actions, "log in to the nodes with ssh and sudo")
	}
	if route.Exec {
		actions = append(actions, "run etcdctl in etcd's pods")
	}
	return phrase.And(actions)
}

// offerWiderView diagnoses again over SSH, if the report asks for that ahead of any plan, and the operator agrees.
func (l *Loop) offerWiderView(ctx context.Context, p report.Problem) (widened bool, err error) {
	if l.View.Node.SSH.On {
		return l.offerMoreHosts(ctx, p)
	}
	route, isAsked := askedRoute(p)
	if !isAsked {
		return false, nil
	}
	return l.widenView(ctx, route, "To find the cause")
}

// offerMoreHosts is for an outage in which the API server cannot list the nodes. It asks for the nodes if ktriage has found
// none, as behind a load balancer. It also offers any other etcd members that the nodes name, which the quorum may need.
func (l *Loop) offerMoreHosts(ctx context.Context, p report.Problem) (widened bool, err error) {
	if p.Status != checks.Critical || l.hasDeclinedHosts {
		return false, nil
	}
	var more []string
	switch members := l.latest.UnnamedMembers; {
	case l.latest.NoHosts:
		l.draw(func(s *layout.Screen) { s.Row("Access", "ktriage cannot find the nodes while the API server is down.") })
		answer := l.Console.Prompt(ctx, "Which hosts are the control-plane nodes? [HOST,USER@HOST, or Enter to skip]")
		more = strings.FieldsFunc(answer, func(r rune) bool { return r == ',' || r == ' ' })
	case len(members) > 0:
		more = withUserOf(l.View.Node.SSH.Hosts[0], members)
		need := "To see all etcd members, ktriage has to " + describe(command.Route{Hosts: more}) + "."
		l.draw(func(s *layout.Screen) { s.Row("Access", need) })
		if !l.Console.Ask(ctx, "Allow that?") {
			more = nil
		}
	default:
		return false, nil
	}
	if l.hasDeclinedHosts = len(more) == 0; l.hasDeclinedHosts {
		return false, nil
	}
	return l.diagnoseOverSSH(ctx, slices.Concat(l.View.Node.SSH.Hosts, more))
}

// withUserOf gives hosts the user of a login such as ops@cp-1, if that has one.
func withUserOf(login string, hosts []string) (logins []string) {
	user := login[:strings.LastIndex(login, "@")+1]
	for _, host := range hosts {
		logins = append(logins, user+host)
	}
	return logins
}

// widenView asks for the nodes only once.
func (l *Loop) widenView(ctx context.Context, route command.Route, purpose string) (widened bool, err error) {
	if l.View.Node.SSH.On || l.View.Node.Only || l.hasOfferedNodes {
		return false, nil
	}
	l.hasOfferedNodes = true
	l.draw(func(s *layout.Screen) { s.Row("Access", purpose+", ktriage has to "+describe(route)+".") })
	if !l.Console.Ask(ctx, "Allow that?") {
		return false, nil
	}
	return l.diagnoseOverSSH(ctx, route.Hosts)
}

// diagnoseOverSSH gives the view some hosts, or all that ktriage finds, unless the diagnosis with them fails.
func (l *Loop) diagnoseOverSSH(ctx context.Context, hosts []string) (widened bool, err error) {
	wider := l.View.WithRoute(command.Route{SSH: true, Hosts: hosts, Exec: l.View.Route().Exec})
	l.Console.ProgressNote("diagnosing the nodes")
	if err := l.diagnoseUnknown(ctx, wider); err != nil {
		return false, err
	}
	l.View = wider
	return true, nil
}

// askedRoute returns the route of a step that repeats the diagnosis over SSH, unless a plan comes before that step.
func askedRoute(p report.Problem) (command.Route, bool) {
	steps := p.Steps()
	if len(p.Plans) > 0 {
		steps = steps[:p.Plans[0].Steps[0]]
	} else if p.NextCommand != nil {
		steps = append(slices.Clone(steps), *p.NextCommand)
	}
	return routeIn(steps)
}

// helpfulRoute returns the route to the nodes, if a problem whose plans have not helped may have its cause there.
func helpfulRoute(rep *report.Report, p report.Problem) (command.Route, bool) {
	if route, found := routeIn(slices.Concat(p.Steps(), p.Remedies)); found {
		return route, true
	}
	isOfControlPlane := len(p.Affected.Components) > 0 || p.Component == collectors.Etcd
	return command.Route{SSH: true}, isOfControlPlane && !rep.Cluster.IsManaged()
}

// routeIn returns the route of the first step that repeats the diagnosis over SSH.
func routeIn(steps []report.Remedy) (command.Route, bool) {
	for _, step := range steps {
		if step.Diagnosis == nil || !step.Diagnosis.Route.SSH {
			continue
		}
		if len(step.Placeholders) > 0 { // --ssh looks for the hosts itself
			return command.Route{SSH: true}, true
		}
		return command.Route{SSH: true, Hosts: step.Diagnosis.Route.Hosts}, true
	}
	return command.Route{}, false
}
