package entity

import (
	"cmp"
	"maps"
	"net"
	"slices"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/model/subject"
)

// A List has each entity once. It is made from facts, never from the targets of findings.
type List struct {
	Nodes     Nodes
	Instances []*Instance
	// Shared is the state of an address behind which a component has an unknown number of instances.
	Shared map[collectors.Component]State
}

// Read combines viewpoints. The first one names the instances.
func Read(views ...*collectors.Snapshot) *List {
	l := replicasIn(views[0])
	for _, s := range views[1:] {
		l.join(replicasIn(s))
	}
	for _, s := range slices.Concat(views[1:], views[:1]) {
		l.addHost(s)
	}
	for _, s := range views {
		l.addPods(s)
	}
	l.addNodes(views)
	return l
}

// Of returns the replicas of a component.
func (l *List) Of(component collectors.Component) []*Instance {
	return slices.DeleteFunc(slices.Clone(l.Instances), func(i *Instance) bool { return i.aside || i.Component != component })
}

func (l *List) find(match func(*Instance) bool) *Instance {
	if n := slices.IndexFunc(l.Instances, match); n >= 0 {
		return l.Instances[n]
	}
	return nil
}

// add returns the replica of that name, which it lists if it is new.
func (l *List) add(t collectors.Target) *Instance {
	if i := l.find(func(i *Instance) bool { return i.Is(t) }); i != nil {
		return i
	}
	return l.append(t, subject.Programs[t.Component], false)
}

func (l *List) append(t collectors.Target, p c.Program, aside bool) *Instance {
	t.Addr = ""
	l.Instances = append(l.Instances, &Instance{Target: t, Program: p, state: Unreached, aside: aside})
	return l.Instances[len(l.Instances)-1]
}

// addHost adds what a node shows of its own processes.
func (l *List) addHost(s *collectors.Snapshot) {
	n, gap := host.Nodes.One(s)
	if gap != nil {
		return
	}
	h := &Host{n, s}
	health, _ := host.Health.One(s)
	for _, role := range host.Components {
		x := program.Of(n, role)
		if !x.Expected && !x.Runs() {
			continue
		}
		t := cluster.Process(cluster.Role(role), n.ProcessName(role), n.Name)
		i := cmp.Or(l.find(func(i *Instance) bool { return i.Is(t) }), l.find(func(i *Instance) bool {
			ip := net.ParseIP(i.ip)
			return i.Component == t.Component && (i.Node == n.Name || ip != nil && !ip.IsLoopback() && slices.Contains(n.Addresses, i.ip))
		}))
		if i == nil {
			i = l.add(t)
			i.Unlisted = true
		}
		i.Node, i.Host = cmp.Or(i.Node, n.Name), h
		if x.Supervisor == host.AsStaticPod {
			i.Manifest = &x.Manifest
		}
		answered, failed := false, x.State == program.Down
		for _, e := range health {
			if e.Role == x.RunsIn {
				answered = answered || e.Healthy() || (x.Runs() && e.Status != 0)
				failed = failed || e.Refused || e.Silent
			}
		}
		i.Observe(stateOf(answered, failed && n.InItsNetwork()))
	}
	for _, p := range []c.Program{c.Kubelet, c.Runtime} {
		i := l.find(func(i *Instance) bool { return i.Program == p && i.Node == n.Name })
		if i == nil {
			i = l.append(cluster.Process(cluster.Role(p), n.Name, n.Name), p, true)
		}
		i.Host, i.Unlisted = h, true
	}
}

// addPods gives each instance its pod. A pod that is no replica's is an instance of its own.
func (l *List) addPods(s *collectors.Snapshot) {
	pods, _ := cluster.Instances.One(s)
	for _, p := range pods {
		role := c.Program(p.Role)
		i := cmp.Or(l.find(func(i *Instance) bool { return i.Program == role && i.Pod == p.Pod }), l.find(func(i *Instance) bool {
			return i.Program == role && i.Pod == "" && (i.Is(p.Process()) || i.Manifest != nil && i.StaticPod()+"-"+i.Node == p.Pod)
		}))
		if i == nil {
			i = l.append(p.Process(), role, true)
		}
		i.Pod, i.Listed = p.Pod, append(i.Listed, Listed{p, s})
	}
}

// addNodes leaves out the addresses that only a Host shows: all nodes can have the same one on a bridge or as a virtual IP.
func (l *List) addNodes(views []*collectors.Snapshot) {
	for _, s := range views {
		nodes, _ := cluster.NodeSummary.One(s)
		for _, ip := range slices.Sorted(maps.Keys(nodes.Addresses)) {
			l.Nodes.add(nodes.Addresses[ip], ip)
		}
	}
	for _, i := range l.Instances {
		switch {
		case slices.ContainsFunc(i.Listed, func(p Listed) bool { return p.MadeUp }): // its node is a guess
		case i.Host == nil:
			l.Nodes.add(i.Node, i.Name, i.Pod, i.ip)
		case i.aside:
			l.Nodes.add(cmp.Or(l.Nodes.NameOf(i.Node), i.Node))
		default:
			l.Nodes.add(i.Node, i.Name, i.Pod, i.ip, i.Host.Name)
		}
	}
}
