package command

import (
	"slices"
	"strings"
)

// A Route is a way into a cluster besides its API. ktriage takes one only if the operator allows it.
type Route struct {
	// SSH logs in to Hosts or, without any, to the nodes that the run finds.
	SSH   bool
	Hosts []string
	// Exec runs etcdctl in etcd's pods.
	Exec bool
}

// OverSSH returns the route to one host.
func OverSSH(hosts ...string) Route { return Route{SSH: true, Hosts: hosts} }

var viaExec = Flag{Name: "etcd-via", Value: "exec"}

// Route returns the route that a command takes.
func (a Args) Route() Route {
	route := Route{SSH: a.Has("ssh"), Exec: len(a.without(viaExec)) < len(a)}
	for _, arg := range a {
		if hosts, found := strings.CutPrefix(arg, "--ssh="); found {
			route.Hosts = append(route.Hosts, strings.Split(hosts, ",")...)
		}
	}
	return route
}

// WithoutRoute removes the flags of the route.
func (a Args) WithoutRoute() Args {
	return slices.DeleteFunc(a.without(viaExec), func(arg string) bool { return isFlag(arg, "ssh") })
}

// Flags returns the flags that select the route.
func (r Route) Flags() (flags Args) {
	switch {
	case len(r.Hosts) > 0:
		flags = append(flags, "--ssh="+strings.Join(r.Hosts, ","))
	case r.SSH:
		flags = append(flags, "--ssh")
	}
	if r.Exec {
		flags = append(flags, "--"+viaExec.Name, viaExec.Value)
	}
	return flags
}

// IsZero reports whether the route uses nothing but the API.
func (r Route) IsZero() bool { return !r.SSH && !r.Exec }

// Overlaps reports whether both routes use SSH, to whichever hosts, or both use exec.
func (r Route) Overlaps(other Route) bool { return (r.SSH && other.SSH) || (r.Exec && other.Exec) }

// Join returns a route that covers both.
func (r Route) Join(other Route) Route {
	joined := Route{SSH: r.SSH || other.SSH, Exec: r.Exec || other.Exec}
	if r.reachesAnyHost() || other.reachesAnyHost() {
		return joined
	}
	for _, host := range slices.Concat(r.Hosts, other.Hosts) {
		if !slices.Contains(joined.Hosts, host) {
			joined.Hosts = append(joined.Hosts, host)
		}
	}
	return joined
}

// Beyond returns the part of the route that another does not cover.
func (r Route) Beyond(allowed Route) Route {
	rest := Route{Exec: r.Exec && !allowed.Exec}
	if allowed.reachesAnyHost() {
		return rest
	}
	for _, host := range r.Hosts {
		if !slices.Contains(allowed.Hosts, host) {
			rest.Hosts = append(rest.Hosts, host)
		}
	}
	rest.SSH = len(rest.Hosts) > 0 || r.reachesAnyHost()
	return rest
}

func (r Route) reachesAnyHost() bool { return r.SSH && len(r.Hosts) == 0 }
