package upgrade

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

// An overwrite is settings of a program that differ from what kubeadm will write.
type overwrite struct {
	program  lifecycle.Program
	settings string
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
	var others, patched groups[overwrite]
	var fatal groups[loss]
	var uncompared []string
	for _, i := range p.instances {
		differences, compared := p.Overwritten(condition.Program(i.program), i.node)
		if !compared && slices.Contains(controlPlane, i.program) && !slices.Contains(uncompared, i.node) {
			uncompared = append(uncompared, i.node)
		}
		var names, fields []string // that kubeadm's configuration can hold, and that only a patch can
		for _, dir := range p.addedMounts(i) {
			switch {
			case isKMSPlugin(i, dir):
				fatal.add(loss{i.program, dir, "without the mount " + dir + ", which seems to serve the KMS plugin that encrypted objects depend on",
					"add the mount to apiServer.extraVolumes"}, i.node)
			case i.program == lifecycle.Etcd:
				fields = append(fields, "the mount "+dir)
			default:
				names = append(names, "the mount "+dir+" (kubeadm removes it)")
			}
		}
		if parts := p.possibleKMSPlugins(i, differences); len(parts) > 0 {
			p.unseen(now, fmt.Sprintf("%s/%s/kms-plugin", i.program, i.node), "whether encrypted objects stay readable on "+i.node, lack(
				"look for a kms provider in "+i.flags["encryption-provider-config"]+"; keep what its endpoint needs with extraVolumes or --patches",
				"kubeadm would drop %s, which a KMS plugin may need", strings.Join(parts, " and ")))
		}
		flags := rewriteOf(i, differences)
		for _, d := range differences {
			if !p.isEdit(i, d) {
				continue
			}
			switch x, isFatal := p.lossOf(i, d, flags); {
			case isFatal:
				fatal.add(x, i.node)
			case d.Aspect == drift.PodFields, d.Aspect == drift.Probes:
				fields = append(fields, d.Setting)
			case d.Present.Text == "" && d.Good.Text == "mounted":
				names = append(names, d.Setting+" is not mounted (kubeadm mounts it)")
			default:
				names = append(names, describe(d))
			}
		}
		if len(fields) > 0 {
			patched.add(overwrite{program: i.program, settings: strings.Join(fields, ", ")}, i.node)
		}
		if len(names) > 0 {
			others.add(overwrite{program: i.program, settings: strings.Join(names, ", ")}, i.node)
		}
	}
	p.unmounted()
	for x, nodes := range fatal.all {
		remedy := x.remedy()
		if slices.ContainsFunc(fatal.keys, x.contradicts) {
			remedy = patchEachNode
		}
		p.add(checks.Critical, now, fmt.Sprintf("%s/%s/%s", x.program, nodes[0], path.Base(strings.TrimLeft(x.setting, "-"))),
			"kubeadm would start %s on %s %s", x.program, some(nodes), x.outcome).first(remedy)
	}
	for x, nodes := range patched.all {
		keep := checks.Remedy{Title: "keep the edits that you need with kubeadm upgrade --patches", Risk: checks.Safe}
		if onlyMounts := strings.Count(x.settings, "the mount ") > strings.Count(x.settings, ", "); !onlyMounts {
			keep.Unless = "kubeadm's configuration already makes these edits with extraEnvs or timeouts"
		}
		p.add(checks.Warning, now, fmt.Sprintf("%s/%s/pod", x.program, nodes[0]),
			"kubeadm may overwrite manual edits to the %s pod on %s: %s", x.program, some(nodes), x.settings).first(keep)
	}
	for x, nodes := range others.all {
		p.overwritten(x, nodes)
	}
	if nodes := p.without(lifecycle.Kubelet, instance.seen); len(nodes) > 0 {
		p.unseen(now, "kubelet", "manual edits of the kubelet's configuration", p.notSeenOn(nodes))
	}
	if len(uncompared) > 0 {
		p.unseen(now, "", "manual edits that kubeadm will overwrite", lack("run kubeadm upgrade diff there", "not compared on %s", some(uncompared)))
	}
}

func (p *pass) overwritten(x overwrite, nodes []string) {
	keep := editStored(x.program, "add the flags of Kubernetes components to their extraArgs to keep them, and add the files to extraVolumes; leave out flags that a later release rejects")
	if x.program == lifecycle.Etcd { // it has no extraVolumes
		keep.Title = "add the flags of etcd to etcd.local.extraArgs to keep them"
	}
	if keep.Unless = patched; x.program == lifecycle.Kubelet {
		keep.Title = "add the values that you need to " + storeOf(x.program) + ", which all nodes share"
	}
	p.add(checks.Warning, now, fmt.Sprintf("%s/%s", x.program, nodes[0]),
		"kubeadm will overwrite these settings of %s on %s, because they differ from its stored configuration: %s", x.program, some(nodes), x.settings).first(keep)
}

// describe says what a setting is, and what kubeadm will write.
func describe(d drift.Drift) string {
	return fmt.Sprintf("%s is %s (%s: %s)", d.Setting, d.Present, checks.List(d.GoodFrom, 3), d.Good)
}

// isEdit leaves out what another version of kubeadm wrote into etcd's manifest, and a flag that is already reported as removed.
func (p *pass) isEdit(i instance, d drift.Drift) bool {
	name := strings.TrimPrefix(d.Setting, "--")
	if i.program == lifecycle.Etcd {
		_, added := p.lasting(i)[name]
		sameData := p.keepsDataDir(i) && (name == "data-dir" || d.Setting == p.Stored.Config.Etcd.Local.DataDir)
		if sameData || strings.Contains(d.Setting, "Probe") || d.Aspect == drift.Flags && !added && !p.locatesData(i, d) {
			return false
		}
	}
	return d.Aspect != drift.Flags || !slices.ContainsFunc(p.refusedFlag(i.program, name), func(r refusal) bool { return r.hop == p.Hops[0] })
}

// addedMounts lists the mounts that kubeadm does not know.
func (p *pass) addedMounts(i instance) (dirs []string) {
	for _, dir := range i.mounts {
		if dir != i.flags["data-dir"] && dir != "/etc/pki" && p.lacksMount(i.program, dir) {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

// lacksMount reports whether the pod that kubeadm will write has no mount for a path.
func (p *pass) lacksMount(program lifecycle.Program, name string) bool {
	pod, ok := kubeadm.Expected(string(program), p.From, p.Stored.Config, kubeadm.Node{})
	mounts := slices.AppendSeq(slices.Clone(kubeadm.CADirectories), maps.Keys(pod.Mounts))
	if p.to <= 30 {
		mounts = append(mounts, "/etc/pki")
	}
	return ok && !kube.IsMounted(mounts, name)
}
