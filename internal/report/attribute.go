package report

import (
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// attribute sets the process that a finding is about, and the components whose status it counts for.
func (r *roster) attribute(out *Finding, f checks.Finding) {
	out.Logged = f.Observation.Logged
	if all := r.concerned(f); len(all) == 1 {
		out.Instance = all[0].Target
	}
	// A valid certificate or a quiet log does not show that a process works.
	trouble := f.Status.Bad() || f.Status == checks.Suppressed
	if !trouble && f.Target.Component != collectors.Host {
		return
	}
	out.Affects = slices.DeleteFunc(r.components(f), func(c collectors.Component) bool { return c == out.Component })
	if len(out.Affects) == 0 {
		out.Affects = nil
	}
}

// components returns the control-plane components that a finding is about.
func (r *roster) components(f checks.Finding) []collectors.Component {
	t := f.Target
	programs, _ := diagnose.Locate(f)
	switch program, _, _ := strings.Cut(t.Name, "/"); {
	case t.Component == collectors.Host && strings.HasPrefix(program, "etcd-") && f.Status.Bad(): // its directories
		programs = append(programs, condition.Etcd)
	case t.Component == collectors.Host && len(programs) == 0:
		programs = []condition.Program{condition.Program(program)}
	case t.Component == collectors.Pods && !f.Observation.Logged && !r.hasPod(t):
		programs = nil // a workload may be called etcd-0
	}
	embeds := slices.ContainsFunc(programs, func(p condition.Program) bool {
		return p.Embeds() && host.Role(p).Whole()
	})
	return slices.DeleteFunc(ControlPlane(), func(c collectors.Component) bool {
		runs := func(p condition.Program) bool { return cluster.Role(p).Component() == c }
		embedded := embeds && (c != collectors.Etcd || len(r.of(c)) > 0)
		return c != t.Component && !embedded && !slices.ContainsFunc(programs, runs)
	})
}

func (r *roster) hasPod(t collectors.Target) bool {
	return slices.ContainsFunc(r.processes, func(p *process) bool { return p.runsIn(t) })
}

func (p *process) runsIn(pod collectors.Target) bool {
	return pod.Component == collectors.Pods && p.pod != "" && p.pod == path.Base(pod.Name)
}

// concerned returns the processes that a finding is about.
func (r *roster) concerned(f checks.Finding) (out []*process) {
	t := f.Target
	if etcd.MarkedStore(f.Marks) != "" { // the roster has only the main etcd
		return nil
	}
	if i := slices.IndexFunc(r.processes, func(p *process) bool { return p.Is(t) || p.runsIn(t) }); i >= 0 {
		return r.processes[i : i+1]
	}
	components := r.components(f)
	_, node := diagnose.Locate(f)
	for _, p := range r.processes {
		here := node != "" && (p.Node == node || p.Name == node) || t.Component == collectors.Host && p.local && (!r.several || p.Node == t.Node)
		if here && slices.Contains(components, p.Component) {
			out = append(out, p)
		}
	}
	return out
}
