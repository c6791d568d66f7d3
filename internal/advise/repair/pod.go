// Package repair works out the edit of a static pod manifest that removes a fault, whichever check reported it. It
// takes the right value from healthy replicas or from kubeadm's defaults, and offers nothing if it would have to guess.
//
// An edit is a decision if it restarts the only working API server or etcd member, removes a flag for security, storage
// or networking that no replica does without, changes one that stored data or credentials depend on, enables such a
// flag on one replica, raises a memory, rate or in-flight limit, changes etcd's image, changes a minor version during a possible upgrade,
// or extends a --controllers list that may be deliberate.
package repair

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
)

// A pod is what a run knows of a control-plane static pod, from its node or from its mirror pod.
type pod struct {
	component, node string
	name            string // in its manifest, so without the node
	image           string
	command         string // the first word, if a manifest was read
	flags           map[string]string
	mounts          []string
	memory, cpu     string // limits
	broken          string // why its manifest cannot be parsed
	healthy         bool
	// encryption lists the EncryptionConfigurations on its node that the API server does not use.
	encryption []host.EncryptionFile
}

// pods lists the static pods of the control plane.
func pods(s *collectors.Snapshot) []pod { return podsOf(entity.Read(s)) }

func podsOf(l *entity.List) (out []pod) {
	for _, i := range l.Instances {
		p := pod{component: string(i.Program), node: i.Node, name: i.StaticPod(), healthy: true}
		for _, m := range i.Listed {
			p.node, p.image, p.flags, p.mounts, p.memory, p.cpu = m.Node, m.Image, m.Flags, m.MountPaths, m.MemLimit, m.CPULimit
			p.healthy = m.MadeUp || m.Ready && m.Waiting == ""
		}
		if m := i.Manifest; m != nil { // it is newer than a mirror pod, which a failed API server cannot update
			p.node, p.image, p.flags, p.mounts, p.memory = i.Host.Name, cmp.Or(m.Image, p.image), cmdline.Values(m.Args), m.MountPaths, m.MemoryLimit
			if len(m.Args) > 0 && !strings.HasPrefix(m.Args[0], "-") {
				p.command = m.Args[0]
			}
			p.encryption = i.Host.UnusedEncryption
			p.cpu, p.broken, p.healthy = cmp.Or(m.CPULimit, p.cpu), m.Broken, p.healthy && len(i.Host.Of(m.Role)) > 0
		}
		if p.name != "" {
			out = append(out, p)
		}
	}
	slices.SortStableFunc(out, func(a, b pod) int { return cmp.Compare(a.node, b.node) })
	return out
}

func (p pod) is(q pod) bool { return p.name == q.name && p.node == q.node }

// A faultyPod is a pod with a fault, and the healthy pods to compare it with.
type faultyPod struct {
	pod
	replicas   []pod // of its component, on other nodes
	neighbours []pod // of other components, on its node
}

// A Subject is the instance that a finding is about. Pod is empty if the finding names none.
type Subject struct{ Component, Node, Pod string }

// find returns the pod of a subject. A node can have several of one component, such as etcd and etcd-events; then it
// is the one that is named, or else the only one that fails.
func find(all []pod, of Subject) (p faultyPod, found bool) {
	here := slices.DeleteFunc(slices.Clone(all), func(x pod) bool {
		return x.component != of.Component || x.node != of.Node || of.Pod != "" && of.Pod != x.name+"-"+x.node
	})
	if len(here) > 1 {
		here = slices.DeleteFunc(here, func(x pod) bool { return x.healthy })
	}
	if len(here) != 1 || !plain(here[0].name) {
		return p, false
	}
	p.pod = here[0]
	for _, x := range all {
		switch {
		case !x.healthy || x.is(p.pod):
		case x.name == p.name:
			p.replicas = append(p.replicas, x)
		case x.node == p.node:
			p.neighbours = append(p.neighbours, x)
		}
	}
	return p, true
}

// agreed returns the value that all of some pods have, or "".
func agreed(ps []pod, value func(pod) string) string {
	if len(ps) == 0 || slices.ContainsFunc(ps, func(p pod) bool { return value(p) != value(ps[0]) }) {
		return ""
	}
	return value(ps[0])
}

// flagNames returns the flags of a pod in order.
func (p pod) flagNames() []string { return slices.Sorted(maps.Keys(p.flags)) }
