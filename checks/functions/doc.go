// Package functions holds one check for each function of a control plane. Each reports the successes that it saw, and the
// failures that no other check measures: the diagnosis also counts an expired lease or a lost member against a function.
// What was not exercised is out of scope, and never unknown.
package functions

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/internal/clock"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/internal/model/function"
)

// All lists the checks of this package.
var All = []*checks.Check{Read, Write, Authenticate, Admit, Schedule, Reconcile, StartPods, Services, DNS, ReachKubelets, Redundancy}

const (
	// recent is for how long a success says something about the present (heuristic).
	recent = 5 * time.Minute
	// settle is how long a pod or an add-on may take to come up. The pod startup SLO of Kubernetes is 5 s.
	settle = 45 * time.Second

	byProbe = "ktriage doctor --probe exercises it"
)

// measure completes a check. Its run gives a verdict, or returns why the function was not exercised.
func measure(c *checks.Check, run func(*checks.Pass, collectors.Target) (unexercised string)) *checks.Check {
	c.Needs = append(c.Needs, cluster.HowReached)
	c.Run = func(p *checks.Pass) {
		t := collectors.Target{Component: c.Component}
		why := "no cluster was asked"
		if a, _ := checks.One(p, cluster.HowReached); a.Server != "" { // files show no success of the present
			why = run(p, t)
		}
		if why != "" {
			p.Nothing(t, "not exercised: %s", why)
		}
	}
	return c
}

// lacking is why a function was not exercised: the first gap, or else what did not happen.
func lacking(otherwise string, gaps ...*collectors.Gap) string {
	for _, g := range gaps {
		if g != nil {
			return collectors.Quotation(g.Detail)
		}
	}
	return otherwise
}

// failureOf returns how a request failed, without the words that name the request.
func failureOf(g *collectors.Gap) string {
	if _, failure, ok := strings.Cut(g.Detail, ": "); ok {
		return failure
	}
	return g.Detail
}

// works reports a success of this run.
func works(p *checks.Pass, t collectors.Target, format string, a ...any) *checks.Verdict {
	return p.OK(t, format, a...).During(p.Now(), p.Now())
}

// lastStart is when a process with one of the roles last started. It needs cluster.Instances.
func lastStart(p *checks.Pass, roles ...cluster.Role) (last time.Time) {
	all, _ := checks.One(p, cluster.Instances)
	for _, i := range all {
		if slices.Contains(roles, i.Role) && i.Started.After(last) {
			last = i.Started
		}
	}
	return last
}

// lately reports what happened to a pod as a success, unless that is too old or a process on its path has restarted since,
// perhaps with other settings.
func lately(p *checks.Pass, t collectors.Target, l functions.Latest, gap *collectors.Gap, done string, path ...cluster.Role) (unexercised string) {
	age := max(0, clock.Server(p).Sub(l.At))
	switch {
	case gap != nil || age > recent:
		return lacking(fmt.Sprintf("no pod was %s in the last %s", done, checks.Span(recent)), gap) + "; " + byProbe
	case l.At.Before(lastStart(p, append(path, cluster.RoleAPIServer)...)):
		return fmt.Sprintf("no pod was %s since the control plane last restarted; %s", done, byProbe)
	}
	p.OK(t, "pod %s was %s %s ago", l.Pod, done, checks.Span(age)).During(l.At, l.At).Flag(function.BeforeRun)
	return ""
}
