package entity

import (
	"net"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/scheduler"
)

// replicasIn returns the replicas that a viewpoint knows from endpoints, member lists and pods.
func replicasIn(s *collectors.Snapshot) *List {
	l := &List{Shared: map[collectors.Component]State{}}
	l.addAPIServers(s)
	l.addMembers(s)
	l.addElected(s, scheduler.Elected)
	l.addElected(s, controllers.Elected)
	return l
}

// join adds the answers that another viewpoint got. It may have other names for the same processes, so its list counts
// only for a component that has none yet.
func (l *List) join(other *List) {
	mine := *l
	for _, q := range other.Instances {
		known := mine.Of(q.Component)
		i := slices.IndexFunc(known, func(p *Instance) bool { return p.Is(q.Target) || p.Node != "" && p.Node == q.Node })
		if len(known) == 0 {
			l.Instances = append(l.Instances, q)
		} else if i >= 0 {
			known[i].Observe(q.state)
			known[i].scraped = known[i].scraped || q.scraped
		}
	}
}

func (l *List) addAPIServers(s *collectors.Snapshot) {
	fleet, _ := apiserver.Instances.One(s)
	for _, i := range fleet.Known {
		p := l.add(cluster.Process(cluster.RoleAPIServer, i.Name, i.Node))
		p.Pod, p.ip = i.Pod.Pod, i.Host
	}
	ways, _ := apiserver.Ways.One(s)
	for _, w := range ways {
		outcome := apiserver.OutcomeOf(w.Gap)
		if state := stateOf(outcome.Reached(), outcome.Down()); w.Target.Name != "" {
			l.add(w.Target).Observe(state)
		} else if state != Unreached {
			l.Shared[collectors.APIServer] = state
		}
	}
	scrapes, _ := apiserver.Requests.Answers(s)
	for _, a := range scrapes {
		if a.Gap == nil && a.Target.Name != "" {
			l.add(a.Target).scraped = true
		}
	}
}

func (l *List) addMembers(s *collectors.Snapshot) {
	list, _ := etcd.Members.One(s)
	pods, _ := cluster.Instances.One(s)
	for _, m := range list.Members {
		p := l.add(m.Target())
		p.ip, _, _ = net.SplitHostPort(m.Peer)
		if i := slices.IndexFunc(pods, func(i cluster.Instance) bool { return i.Namespace+"/"+i.Pod == m.Pod }); i >= 0 {
			p.Pod = pods[i].Pod
		}
		contact, gap := etcd.Reached.Of(s, p.Target)
		p.Observe(stateOf(contact.By != "", contact.Down != "" || !m.Started))
		if _, silent := etcd.Roles.Of(s, p.Target); gap != nil && silent == nil { // no check asked for the contact
			p.scraped = true
		}
	}
	// The crashing pod of a removed member is still an instance. A second one on a node is a separate etcd.
	stacked := slices.ContainsFunc(list.Members, func(m etcd.Member) bool { return m.Pod != "" })
	for _, i := range pods {
		listed := func(p *Instance) bool { return p.Pod == i.Pod || p.Node == i.Node || p.ip == i.HostIP }
		if stacked && i.Role == cluster.RoleEtcd && i.Store == "" && i.Waiting != "" && !slices.ContainsFunc(l.Of(collectors.Etcd), listed) {
			p := l.add(i.Process())
			p.Pod = i.Pod
			p.Observe(Down)
		}
	}
}

func (l *List) addElected(s *collectors.Snapshot, e *leases.Elected) {
	kind, _ := cluster.WhatKind.One(s)
	if kind.Embedded { // it is part of each API server's process
		for _, server := range l.Of(collectors.APIServer) {
			p := l.add(cluster.Process(e.Role, server.Name, server.Node))
			p.state, p.ip, p.scraped = server.state, server.ip, server.scraped
		}
		if state, ok := l.Shared[collectors.APIServer]; ok {
			l.Shared[e.Component] = state
		}
		return
	}
	pods, _ := cluster.Instances.One(s)
	for _, i := range pods {
		if i.Role == e.Role {
			p := l.add(i.Process())
			p.Pod, p.ip = i.Pod, i.HostIP
			_, gap := e.Health.Of(s, p.Target)
			p.Observe(stateOf(gap == nil, i.Waiting != "" || i.ReportedUnready()))
		}
	}
	claims, _ := e.Claims.Answers(s)
	for _, a := range claims {
		switch {
		case a.Gap != nil:
		case kind.Managed(): // one address serves the metrics of all instances
			l.Shared[e.Component] = Responding
		default:
			l.add(a.Target).scraped = true
		}
	}
}
