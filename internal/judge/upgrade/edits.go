package upgrade

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/judge/origin/sibling"
	"github.com/ktriage/ktriage/internal/model/kubeadm"
	"github.com/ktriage/ktriage/internal/model/lifecycle"
	"github.com/ktriage/ktriage/internal/model/mountpath"
)

// An overwrite is settings of a program that differ from what kubeadm will write, and what depends on them.
type overwrite struct {
	program              lifecycle.Program
	settings, dependents string
}

func (p *pass) edits() {
	if !p.byKubeadm {
		p.skip("kubeadm does not write this cluster's manifests")
		return
	}
	if _, gap := one(p, kubeadm.Stored); gap != nil {
		p.unseen(now, "", "manual edits that kubeadm will overwrite", gap)
		return
	}
	fleet := sibling.Read(p.entities)
	var stateful, others, patched, moved groups[overwrite]
	var uncompared []string
	for _, i := range p.instances {
		differences, compared := fleet.Overwritten(condition.Program(i.program), i.node, p.Stored)
		if !compared && slices.Contains(controlPlane, i.program) && !slices.Contains(uncompared, i.node) {
			uncompared = append(uncompared, i.node)
		}
		var names, fields []string // that kubeadm's configuration can hold, and that only a patch can
		if names = p.addedMounts(i); i.program == lifecycle.Etcd {
			names, fields = nil, names
		}
		for _, d := range differences {
			if !p.isEdit(i, d) {
				continue
			}
			flag, holdsState := cluster.LookupStatefulFlag(strings.TrimPrefix(d.Name, "--"))
			switch {
			case p.locatesData(i, d):
				moved.add(overwrite{program: i.program, settings: d.String()}, i.node)
			case d.Aspect == sibling.Flags && holdsState && d.Value != "":
				stateful.add(overwrite{i.program, d.Name, flag.Dependents}, i.node)
			case d.Aspect == sibling.PodFields, d.Aspect == sibling.Probes:
				fields = append(fields, d.Name)
			default:
				names = append(names, d.Name)
			}
		}
		if len(fields) > 0 {
			patched.add(overwrite{program: i.program, settings: strings.Join(fields, ", ")}, i.node)
		}
		if len(names) > 0 {
			others.add(overwrite{program: i.program, settings: strings.Join(names, ", ")}, i.node)
		}
	}
	n := 0
	for x, nodes := range moved.all {
		n++
		keep := editStored(x.program, "set etcd.local.dataDir to the data's directory on the host; if the nodes differ, or for a WAL directory, use --patches and suppress this finding")
		if x.program != lifecycle.Etcd {
			keep.Title = "store its present value: --etcd-servers and its TLS files under etcd.external, another flag in extraArgs"
		}
		p.add(checks.Critical, now, fmt.Sprintf("%s/%s/data-%d", x.program, nodes[0], n),
			"kubeadm would start %s on %s on stale or empty data: %s", x.program, some(nodes), x.settings).first(keep)
	}
	for x, nodes := range patched.all {
		p.add(checks.Warning, now, fmt.Sprintf("%s/%s/pod", x.program, nodes[0]), "kubeadm may overwrite these fields of %s on %s: %s", x.program, some(nodes), x.settings).
			first(checks.Remedy{Title: "pass what must stay to kubeadm upgrade with --patches", Unless: "kubeadm's extraEnvs or timeouts set it", Risk: checks.Safe})
	}
	for x, nodes := range stateful.all {
		p.overwritten(x, nodes, "/"+strings.TrimPrefix(x.settings, "--"), "; "+x.dependents+" depend on it, and may become unusable")
	}
	for x, nodes := range others.all {
		p.overwritten(x, nodes, "", "")
	}
	if nodes := p.without(lifecycle.Kubelet, instance.seen); len(nodes) > 0 {
		p.unseen(now, "kubelet", "manual edits of the kubelet's configuration", p.notSeenOn(nodes))
	}
	if len(uncompared) > 0 {
		p.unseen(now, "", "manual edits that kubeadm will overwrite", lack("run kubeadm upgrade diff there", "not compared on %s", some(uncompared)))
	}
}

func (p *pass) overwritten(x overwrite, nodes []string, suffix, harm string) {
	keep := editStored(x.program, "add what must stay to kubeadm's extraArgs, and its files to extraVolumes")
	if x.program == lifecycle.Etcd { // it has no extraVolumes
		keep.Title = "add what must stay to etcd.local.extraArgs"
	}
	if keep.Unless = "you pass it to kubeadm upgrade with --patches"; x.program == lifecycle.Kubelet {
		keep.Title = "add what must stay to " + storeOf(x.program) + ", which all nodes share"
	}
	p.add(checks.Warning, now, fmt.Sprintf("%s/%s%s", x.program, nodes[0], suffix),
		"kubeadm will overwrite what differs from its stored configuration in %s on %s: %s%s", x.program, some(nodes), x.settings, harm).first(keep)
}

// locatesData reports whether a difference would lead to other data, as after a restore to another directory.
func (p *pass) locatesData(i instance, d sibling.Difference) bool {
	switch d.Name {
	case "--etcd-servers":
		kept := func(server string) bool { return strings.Contains(d.Value, server) }
		stacked := p.Stored.Config.Etcd.External == nil && slices.ContainsFunc(p.of(lifecycle.Etcd), func(member instance) bool {
			return slices.ContainsFunc(strings.FieldsFunc(member.flags["advertise-client-urls"], func(r rune) bool { return r == ',' }), kept)
		})
		return !stacked && !kept("//localhost:") && !slices.ContainsFunc(strings.Split(d.Others, ","), kept)
	case "--etcd-prefix":
		return cmp.Or(d.Value, "/registry") != cmp.Or(d.Others, "/registry")
	case "--etcd-servers-overrides":
		return strings.Count(d.Value, "#") > strings.Count(d.Value, "/events#")
	case "--wal-dir":
		return true
	}
	want := cmp.Or(p.Stored.Config.Etcd.Local.DataDir, "/var/lib/etcd")
	return i.program == lifecycle.Etcd && d.Others == want && !p.keepsDataDir(i)
}

// keepsDataDir reports whether etcd's data is where kubeadm expects it on the host, whatever its path in the container.
func (p *pass) keepsDataDir(i instance) bool {
	return i.Manifest != nil && i.Manifest.OnHost(i.flags["data-dir"]) == cmp.Or(p.Stored.Config.Etcd.Local.DataDir, "/var/lib/etcd")
}

// isEdit leaves out what another version of kubeadm wrote into etcd's manifest, and a flag that is already reported as removed.
func (p *pass) isEdit(i instance, d sibling.Difference) bool {
	name := strings.TrimPrefix(d.Name, "--")
	if i.program == lifecycle.Etcd {
		_, added := p.lasting(i)[name]
		sameData := p.keepsDataDir(i) && (name == "data-dir" || d.Name == p.Stored.Config.Etcd.Local.DataDir)
		if sameData || strings.Contains(d.Name, "Probe") || d.Aspect == sibling.Flags && !added && !p.locatesData(i, d) {
			return false
		}
	}
	return d.Aspect != sibling.Flags || !slices.ContainsFunc(p.refusedFlag(i.program, name), func(r refusal) bool { return r.hop == p.Hops[0] })
}

// addedMounts lists the mounts that kubeadm does not know. It adds the CA directories that a host has by itself.
func (p *pass) addedMounts(i instance) (names []string) {
	pod, ok := kubeadm.Expected(string(i.program), p.From, p.Stored.Config, kubeadm.Node{})
	known := append(slices.Collect(maps.Keys(pod.Mounts)), "/etc/pki")
	for _, dir := range i.mounts {
		if ok && dir != i.flags["data-dir"] && !mountpath.Covered(known, dir) && !strings.HasSuffix(dir, "/ca-certificates") {
			names = append(names, "the mount "+dir)
		}
	}
	return names
}
