package upgrade

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/kube/distro"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

var controlPlane = []lifecycle.Program{lifecycle.APIServer, lifecycle.ControllerManager, lifecycle.Scheduler}

// An instance is a program with the settings that it would restart with. What was not seen is empty.
type instance struct {
	*entity.Instance
	program   lifecycle.Program
	node, tag string
	minor     int               // of a control-plane component's binary
	flags     map[string]string // with the empty ones, which the comparison of siblings leaves out
	config    map[string]string // of a kubelet
	mounts    []string
}

func (p *pass) read() {
	p.entities, p.machines = entity.Read(p.Views...), list(p, nodeVersions)
	p.kind, _ = one(p, cluster.WhatKind)
	if n, _ := one(p, host.Nodes); p.kind.Distribution == "" && n.Distribution != "" {
		p.kind.Distribution = n.Distribution
		p.Stored.Elsewhere = n.Distribution != cluster.Kubeadm && !distro.Named(string(n.Distribution)).Signs.UsesKubeadm
	}
	_, gap := one(p, kubeadm.Stored)
	p.byKubeadm = !p.Stored.Elsewhere && !p.kind.Managed() && (gap == nil || gap.Reason != collectors.Absent)

	served, _ := one(p, cluster.Version)
	p.From = served.Minor
	processes, _ := each(p, apiserver.Processes)
	for _, e := range p.entities.Instances {
		i := instanceOf(e)
		if slices.Contains(controlPlane, i.program) {
			i.minor = MinorOf(i.tag)
		} else if i.program != lifecycle.Etcd && i.program != lifecycle.Kubelet {
			continue
		}
		for _, a := range processes {
			if a.Target.Is(e.Target) {
				i.minor = cmp.Or(i.minor, a.Value.Minor)
			}
		}
		if p.instances = append(p.instances, i); i.minor != 0 {
			p.From = min(cmp.Or(p.From, i.minor), i.minor)
		}
	}
}

const unknownNode = "its node"

func instanceOf(e *entity.Instance) instance {
	i := instance{Instance: e, program: lifecycle.Program(e.Program), node: cmp.Or(e.Node, e.Name)}
	if i.node == "" || i.node == string(e.Program) { // a bare manifest
		i.node = unknownNode
	}
	for _, pod := range e.Listed {
		if !pod.MadeUp {
			i.tag, i.flags, i.mounts = kube.ImageTag(pod.Image), pod.Flags, pod.MountPaths
		}
	}
	if e.Host == nil {
		return i
	}
	args := e.Host.Args(host.Role(e.Program))
	if m := e.Manifest; m != nil && len(m.Args) > 0 {
		args, i.mounts, i.tag = m.Args, m.MountPaths, cmp.Or(kube.ImageTag(m.Image), i.tag)
	}
	if len(args) > 0 {
		i.flags = cmdline.Values(args)
	}
	files, _ := host.Named.One(e.Host.View)
	for _, f := range files.Configs {
		if i.program == lifecycle.Kubelet && f.Settings != nil {
			i.config = f.Settings
		}
	}
	return i
}

func (p *pass) of(programs ...lifecycle.Program) []instance {
	return slices.DeleteFunc(slices.Clone(p.instances), func(i instance) bool { return !slices.Contains(programs, i.program) })
}

// without lists the nodes on which no instance of a program satisfies seen, although one is known or expected there.
func (p *pass) without(program lifecycle.Program, seen func(instance) bool) (nodes []string) {
	all := p.of(program)
	for _, i := range all {
		if program != lifecycle.Kubelet || i.Host == nil || i.Host.Kubelet || len(i.Host.Manifests) > 0 { // an etcd host has no kubelet
			nodes = append(nodes, i.node)
		}
	}
	for _, m := range p.machines.all {
		if program == lifecycle.Kubelet || m.controlPlane && p.byKubeadm {
			nodes = append(nodes, m.name)
		}
	}
	if len(nodes)+len(all) == 0 {
		return []string{"any node"}
	}
	slices.Sort(nodes)
	return slices.DeleteFunc(slices.Compact(nodes), func(node string) bool {
		return slices.ContainsFunc(all, func(i instance) bool { return i.node == node && seen(i) })
	})
}

// notSeenOn is the gap of what only the nodes show. Plain --ssh leaves out healthy workers.
func (p *pass) notSeenOn(nodes []string) *collectors.Gap {
	var all []string
	for _, m := range p.machines.all {
		all = append(all, m.name)
	}
	remedy := liveRun
	switch {
	case p.Stored.Elsewhere && slices.ContainsFunc(p.instances, func(i instance) bool { return i.Host != nil && i.node == nodes[0] }):
		remedy = "compare what you have set in the configuration of " + string(p.kind.Distribution) + " with its release notes"
	case !slices.ContainsFunc(p.machines.all, func(m listed) bool { return !m.controlPlane }):
	case len(all) <= 8:
		remedy += "=" + command.Quote(strings.Join(all, ","))
	default:
		remedy += "=HOST,... naming the control-plane nodes and the workers"
	}
	return lack(remedy, "not seen on %s", some(nodes))
}
