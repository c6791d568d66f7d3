package upgrade

import (
	"cmp"
	"path"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

const (
	// failCgroupV1 is the release from which that field of the kubelet defaults to true.
	failCgroupV1 = 35
	// containerd's RELEASES.md lists no 1.x for 1.36. A later kubelet will need the CRI call RuntimeConfig, which 1.x lacks.
	// The kubelet 1.38 still starts without it, and announces the end for 1.39 (getCgroupDriverFromCRI in cmd/kubelet/app/server.go).
	containerd1Unsupported, containerd1Refused = 36, 39
)

func (p *pass) nodes() {
	p.runtimes()
	if p.kind.Managed() {
		p.skip("the nodes' cgroup version and static pods are not checked; kubelets from 1.%d need cgroup v2", failCgroupV1)
		return
	}
	if p.to >= failCgroupV1 {
		p.cgroups()
	}
	p.staticPods()
	// Edits is nil without root, and in the captures of earlier releases, whose manifests have no References.
	if nodes := p.without(lifecycle.Kubelet, func(i instance) bool { return i.Host != nil && i.Host.Edits != nil }); len(nodes) > 0 {
		p.unseen(now, "hosts", "the cgroup version and static pods", p.notSeenOn(nodes))
	}
}

func (p *pass) runtimes() {
	if p.to < containerd1Unsupported {
		return
	}
	if p.machines.gap != nil {
		p.unseen(containerd1Unsupported, "runtimes", "the container runtimes", p.machines.gap)
	}
	var all groups[string]
	for _, m := range p.machines.all {
		all.add(m.runtime, m.name)
	}
	for runtime, nodes := range all.all {
		upgrade := byHand("upgrade to a containerd 2 that supports the target version, one drained node at a time")
		switch version, ok := strings.CutPrefix(runtime, "containerd://"); {
		case runtime == "":
			p.unseen(containerd1Unsupported, "runtime", "the container runtime", lack("add the output of kubectl get nodes -o wide", "not seen on %s", some(nodes)))
		case !ok || !strings.HasPrefix(version, "1."):
		case p.to >= containerd1Refused:
			p.add(checks.Critical, containerd1Refused, "containerd-"+version, "containerd is %s on %s, and kubelet 1.%d is announced not to start with 1.x",
				version, some(nodes), containerd1Refused).first(upgrade)
		default:
			p.add(checks.Warning, containerd1Unsupported, "containerd-"+version, "containerd is %s on %s, and supports Kubernetes 1.%d only from version 2",
				version, some(nodes), containerd1Unsupported).first(upgrade)
		}
	}
}

// kubeletField returns the value that a field has after an upgrade. kubeadm replaces the node's file with its ConfigMap.
func (p *pass) kubeletField(i instance, name string) string {
	if p.byKubeadm && p.Stored.Kubelet != nil {
		return p.Stored.Kubelet[name]
	}
	return i.config[name]
}

func (p *pass) cgroups() {
	var by groups[checks.Status]
	for _, i := range p.of(lifecycle.Kubelet) {
		switch {
		case i.Host == nil, i.Host.CgroupVersion == 2, !i.Host.Kubelet && len(i.flags) == 0 && i.Host.Service == nil:
		case i.Host.CgroupVersion == 0:
			by.add(checks.Unknown, i.node)
		case cmp.Or(i.flags["fail-cgroupv1"], p.kubeletField(i, "failCgroupV1")) == "false":
			if p.byKubeadm {
				by.add(checks.Warning, i.node)
			}
		default:
			by.add(checks.Critical, i.node)
		}
	}
	const migrate = "boot those nodes with cgroup v2, one drained node at a time"
	for status, nodes := range by.all {
		switch status {
		case checks.Unknown:
			p.unseen(failCgroupV1, "cgroup", "the cgroup version", p.notSeenOn(nodes))
		case checks.Warning:
			p.add(status, failCgroupV1, "failCgroupV1", "cgroup v1 on %s: failCgroupV1 is false, but the preflight check SystemVerification of kubeadm 1.%d rejects it",
				some(nodes), failCgroupV1).first(byHand(migrate + ", or ignore that preflight error"))
		default:
			where := "the kubelet's configuration"
			if p.byKubeadm {
				where = storeOf(lifecycle.Kubelet)
			}
			p.add(status, failCgroupV1, "cgroup-v1", "cgroup v1 on %s: kubelet 1.%d does not start on it", some(nodes), failCgroupV1).
				first(byHand(migrate+", or set failCgroupV1: false in %s", where))
		}
	}
}

func (p *pass) staticPods() {
	gate, _ := lifecycle.LookupGate(lifecycle.Kubelet, "PreventStaticPodAPIReferences")
	type reference struct {
		file, kind string
		hop        int
	}
	var all groups[reference]
	for _, i := range p.of(lifecycle.Kubelet) {
		off := p.kubeletField(i, "featureGates."+gate.Name) == "false" || strings.Contains(i.flags["feature-gates"], gate.Name+"=false")
		hop, refuses := p.firstHop(func(hop int) bool { return hop >= gate.Added && (!off || gate.Refuses(hop, false)) })
		if !refuses || i.Host == nil {
			continue
		}
		for _, m := range i.Host.Manifests {
			if m.References != "" && !m.Ignored {
				all.add(reference{m.Path, m.References, hop}, i.node)
			}
		}
	}
	for r, nodes := range all.all {
		p.add(checks.Critical, r.hop, path.Base(r.file), "%s on %s refers to %s: kubelet 1.%d rejects such a static pod", r.file, some(nodes), r.kind, r.hop).
			first(byHand("remove the reference, and mount what the pod needs from a hostPath"))
	}
}
