package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/entity"
)

// ControlPlane lists the components that have a status of their own.
func ControlPlane() []collectors.Component {
	return []collectors.Component{collectors.APIServer, collectors.Etcd, collectors.Scheduler, collectors.Controllers}
}

// A ComponentStatus is the state of one control-plane component.
type ComponentStatus struct {
	Component collectors.Component `json:"component"`
	// Status is that of the worst finding that counts for it, or of the worst problem that it
	// causes. It is not ok while an instance is down, or if only logs were read.
	Status checks.Status `json:"status"`
	// Instances has each known process once. A run on a node may know only the local one.
	Instances []Instance `json:"instances,omitempty"`
	// Endpoint is the state of a shared address, if the instances could not be queried individually.
	Endpoint InstanceState `json:"endpoint,omitempty"`
	Totals   Totals        `json:"totals"`
}

// An Instance is one process of a component.
type Instance struct {
	Target collectors.Target `json:"target"`
	Node   string            `json:"node,omitempty"`
	// State is "responding", "down" or "unreached".
	State InstanceState `json:"state"`
}

// An InstanceState says whether a process answered.
type InstanceState string

// The states.
const (
	Responding InstanceState = "responding" // it answered, healthy or not
	Down       InstanceState = "down"       // it did not, and there is evidence that it does not serve
	Unreached  InstanceState = "unreached"  // it did not, which may be due to the network path or to permissions
)

// CountsFor returns the control-plane components whose status includes the finding.
func (f Finding) CountsFor() []collectors.Component {
	return slices.DeleteFunc(ControlPlane(), func(c collectors.Component) bool {
		return c != ownComponent(f.Component, f.Target) && !slices.Contains(f.Affects, c)
	})
}

// ownComponent returns the component of a finding's check, unless its target is another control-plane component:
// one check covers the API clients of both the controller manager and the scheduler.
func ownComponent(ofCheck collectors.Component, target collectors.Target) collectors.Component {
	if slices.Contains(ControlPlane(), ofCheck) && slices.Contains(ControlPlane(), target.Component) {
		return target.Component
	}
	return ofCheck
}

// A Group is the findings that count for one component.
type Group struct {
	Component collectors.Component
	Findings  []Finding
	Totals    Totals
}

// ByComponent groups the findings, in order of first appearance. One that counts for
// several control-plane components is in the group of each.
func (r *Report) ByComponent() (out []Group) {
	for _, f := range r.Findings {
		components := f.CountsFor()
		if len(components) == 0 {
			components = append(components, f.Component)
		}
		for _, c := range components {
			i := slices.IndexFunc(out, func(g Group) bool { return g.Component == c })
			if i < 0 {
				i, out = len(out), append(out, Group{Component: c})
			}
			out[i].Findings = append(out[i].Findings, f)
			out[i].Totals.add(f.Status)
		}
	}
	return out
}

func summarize(findings []Finding, r roster) (out []ComponentStatus) {
	for _, c := range ControlPlane() {
		s := ComponentStatus{Component: c, Endpoint: InstanceState(r.Shared[c])}
		down := s.Endpoint == Down
		for _, p := range r.Of(c) {
			s.Instances = append(s.Instances, Instance{p.Target, p.Node, InstanceState(p.State())})
			down = down || p.State() == entity.Down
		}
		s.tally(findings, func(f Finding) bool { return slices.Contains(f.CountsFor(), c) }, down)
		if s.Status != checks.OutOfScope {
			out = append(out, s)
		}
	}
	return out
}

// raiseCauses gives each component the status of the problems that it causes.
func (r *Report) raiseCauses() {
	for i := range r.Components {
		s := &r.Components[i]
		r.raise(s, func(f Finding) bool { return slices.Contains(f.CountsFor(), s.Component) })
	}
}

func (r *Report) raise(s *ComponentStatus, match func(Finding) bool) {
	for _, p := range r.Problems {
		heads := func(f Finding) bool { return f.Check == p.Check && f.Target.Is(p.Target) && match(f) }
		if s.Status != checks.Critical && p.Status.Bad() && slices.ContainsFunc(r.Findings, heads) {
			s.Status = p.Status
		}
	}
}

// tally sets the totals and the status, which is OutOfScope if nothing shows how the component is.
func (s *ComponentStatus) tally(findings []Finding, match func(Finding) bool, down bool) {
	seenWorking := false
	for _, f := range findings {
		if match(f) {
			s.Totals.add(f.Status)
			seenWorking = seenWorking || f.Status == checks.OK && !f.Logged
		}
	}
	switch n := s.Totals; {
	case n.Critical > 0:
		s.Status = checks.Critical
	case n.Warning > 0:
		s.Status = checks.Warning
	case n.Unknown > 0, down && n.Suppressed == 0:
		s.Status = checks.Unknown
	case seenWorking && !down:
		s.Status = checks.OK
	case n.Suppressed > 0:
		s.Status = checks.Suppressed
	default:
		s.Status = checks.OutOfScope
	}
}

// Responding says which instances of a component answered: "2/3 responding". It is
// empty if none was asked.
func (r *Report) Responding(s ComponentStatus) string {
	if r.FromFiles() {
		return ""
	}
	named := map[InstanceState][]string{}
	for _, i := range s.Instances {
		named[i.State] = append(named[i.State], i.Target.Name)
	}
	var out []string
	switch x, counted := r.ReachedOf(s.Component); {
	case counted:
		out = append(out, fmt.Sprintf("%d/%d responding", x.Answered, x.Known))
	case len(named[Responding]) > 0:
		out = append(out, checks.List(named[Responding], 3)+" responding")
	case s.Endpoint == Responding:
		out = append(out, "responding")
	case s.Endpoint == Down && len(named[Down]) == 0:
		out = append(out, "not responding")
	}
	if down := named[Down]; len(down) > 0 {
		slices.Sort(down)
		out = append(out, checks.List(down, 2)+" down")
	}
	if n := len(named[Unreached]); n > 0 {
		out = append(out, fmt.Sprintf("%d not reached", n))
	}
	return strings.Join(out, ", ")
}

// ReachedOf returns the count of a component's instances, if it is known.
func (r *Report) ReachedOf(c collectors.Component) (Reached, bool) {
	for _, x := range r.Cluster.Reached {
		if x.Component == c {
			return x, true
		}
	}
	return Reached{}, false
}

// Responded reports whether any control-plane component answered.
func (r *Report) Responded() bool {
	return slices.ContainsFunc(r.Components, func(s ComponentStatus) bool {
		return s.Endpoint == Responding || slices.ContainsFunc(s.Instances, func(i Instance) bool { return i.State == Responding })
	})
}

// Counts lists the totals that matter: "1 critical, 36 ok".
func (t Totals) Counts() string {
	var out []string
	for _, x := range []struct {
		n int
		checks.Status
	}{{t.Critical, checks.Critical}, {t.Warning, checks.Warning}, {t.Unknown, checks.Unknown}, {t.Suppressed, checks.Suppressed}, {t.OK, checks.OK}} {
		if x.n > 0 {
			out = append(out, fmt.Sprintf("%d %s", x.n, x.Status))
		}
	}
	if len(out) == 0 {
		return "nothing to check"
	}
	return strings.Join(out, ", ")
}

// addComponents derives the status of the components for a report of an earlier release.
func (r *Report) addComponents() {
	var none roster
	for i := range r.Findings {
		f := &r.Findings[i]
		seen := checks.Finding{Target: f.Target, Status: f.Status}
		seen.Observation.Logged = f.Logged || slices.ContainsFunc(f.Evidence, func(e checks.Evidence) bool { return e.Fact == logs.Seen.ID })
		none.attribute(f, seen, r.Problems)
	}
	r.Components = summarize(r.Findings, none)
}
