package report

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// attribute sets the process that a finding is about, and the components whose status it counts for.
func (r *roster) attribute(out *Finding, f checks.Finding, problems []Problem) {
	out.Logged = f.Observation.Logged
	if all := r.concerned(f); len(all) == 1 {
		out.Instance = all[0].Target
	}
	// A valid certificate or a quiet log does not show that a process works.
	isCause := slices.ContainsFunc(problems, func(p Problem) bool { return p.Check == f.Check && p.Target.Is(f.Target) })
	trouble := f.Status.Bad() || f.Status == checks.Suppressed || (f.Status == checks.Info && isCause)
	if !trouble && f.Target.Component != collectors.Host {
		return
	}
	out.Affects = slices.DeleteFunc(r.components(f), func(c collectors.Component) bool {
		return c == out.Component && c == ownComponent(out.Component, out.Target)
	})
	if len(out.Affects) == 0 {
		out.Affects = nil
	}
}

// components returns the control-plane components that a finding is about.
func (r *roster) components(f checks.Finding) []collectors.Component {
	t := f.Target
	programs, _ := diagnose.Locate(f)
	switch id := entity.Of(t); {
	case id.Kind == entity.EtcdVolume && f.Status.Bad():
		programs = append(programs, condition.Etcd)
	case id.Kind == entity.Part && len(programs) == 0:
		programs = []condition.Program{condition.Program(cmp.Or(id.Scope, id.Name))}
	case id.Kind == entity.Pod && !f.Observation.Logged && !slices.ContainsFunc(r.Instances, func(p *entity.Instance) bool { return p.RunsIn(id) }):
		programs = nil // a workload may be called etcd-0
	}
	if len(programs) == 0 && f.Subject.Kind == condition.RefProcess {
		programs = append(programs, f.Subject.Program)
	}
	embeds := slices.ContainsFunc(programs, func(p condition.Program) bool {
		return p.Embeds() && host.Role(p).Whole()
	})
	return slices.DeleteFunc(ControlPlane(), func(c collectors.Component) bool {
		runs := func(p condition.Program) bool { return cluster.Role(p).Component() == c }
		embedded := embeds && (c != collectors.Etcd || len(r.Of(c)) > 0)
		return c != t.Component && !embedded && !slices.ContainsFunc(programs, runs)
	})
}

// concerned returns the processes that a finding is about.
func (r *roster) concerned(f checks.Finding) (out []*entity.Instance) {
	t := f.Target
	if etcd.MarkedStore(f.Marks) != "" { // the roster has only the main etcd
		return nil
	}
	all, id := r.replicas(ControlPlane()), entity.Of(t)
	if i := slices.IndexFunc(all, func(p *entity.Instance) bool { return p.Is(t) || p.RunsIn(id) }); i >= 0 {
		return all[i : i+1]
	}
	_, node := diagnose.Locate(f)
	for _, p := range r.replicas(r.components(f)) {
		if node != "" && (p.Node == node || p.Name == node) || t.Component == collectors.Host && p.Host != nil && (!r.several || p.Node == t.Node) {
			out = append(out, p)
		}
	}
	return out
}
