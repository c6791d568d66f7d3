package upgrade

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

// stored takes the place of a node for a setting in kubeadm's ConfigMaps. It sorts first.
const stored = ""

func (p *pass) settings() {
	if p.kind.Managed() {
		p.skip("%s sets the flags of the control plane and of the kubelets; those of your own node images are not checked", p.kind.Keeper())
		return
	}
	var found groups[refusal]
	var unseen groups[string]
	doubled := p.doubledFlags()
	programs := append(slices.Clone(controlPlane), lifecycle.Kubelet)
	if p.kubeadmRunsEtcd() {
		programs = append(programs, lifecycle.Etcd)
	}
	for _, program := range programs {
		for _, r := range p.refusedFlags(program, p.Stored.Config.ExtraArgs(string(program))) {
			if !slices.ContainsFunc(doubled, func(d refusal) bool { return d.setting == r.setting }) {
				found.add(r, stored)
			}
		}
		for _, i := range p.of(program) {
			for _, r := range append(p.refusedFlags(program, p.lasting(i)), p.refusedFields(i.config)...) {
				found.add(r, i.node)
			}
			for _, flag := range []string{"config-dir", "config-file"} {
				if i.flags[flag] != "" {
					found.add(refusal{program: program, name: flag, setting: "--" + flag, why: "ktriage does not read its settings"}, i.node)
				}
			}
		}
		if nodes := p.without(program, instance.seen); len(nodes) > 0 {
			unseen.add(strings.Join(nodes, ","), string(program))
		}
	}
	for _, r := range slices.Concat(p.refusedFields(p.Stored.Kubelet), doubled, p.proxyGates()) {
		found.add(r, stored)
	}
	for r, nodes := range found.all {
		p.refuse(r, nodes)
	}
	for nodes, programs := range unseen.all {
		p.unseen(now, strings.Join(programs, ","), "the settings of "+some(programs), p.notSeenOn(strings.Split(nodes, ",")))
	}
	if p.byKubeadm {
		p.kubeadmConfig()
	}
}

func (i instance) seen() bool {
	return len(i.flags) > 0 && (i.program != lifecycle.Kubelet || i.flags["config"] == "" || i.config != nil)
}

// lasting returns the flags of an instance, less those that kubeadm wrote and will rewrite.
func (p *pass) lasting(i instance) map[string]string {
	if !p.byKubeadm {
		return i.flags
	}
	flags := maps.Clone(i.flags)
	for minor := lifecycle.Oldest; minor <= lifecycle.Newest; minor++ {
		own, _ := kubeadm.Expected(string(i.program), minor, kubeadm.Config{}, kubeadm.Node{})
		maps.DeleteFunc(flags, func(name, value string) bool { return value != "" && own.Flags[name] == value })
	}
	// kubeadm writes this flag to kubeadm-flags.env, and 1.35 removes it from that file alone. A second one is from elsewhere.
	const sandbox = "pod-infra-container-image"
	if i.program == lifecycle.Kubelet && i.Host != nil {
		if all := cmdline.Parse(i.Host.Args(host.Kubelet)); len(slices.DeleteFunc(all, func(f cmdline.Flag) bool { return f.Name != sandbox })) == 1 {
			delete(flags, sandbox)
		}
	}
	return flags
}

// doubledFlags lists etcd's extraArgs beside which kubeadm will write their successors. etcd exits on such a pair.
func (p *pass) doubledFlags() (out []refusal) {
	for _, name := range slices.Sorted(maps.Keys(p.Stored.Config.ExtraArgs(string(lifecycle.Etcd)))) {
		f, _ := lifecycle.LookupFlag(lifecycle.Etcd, name)
		hop, doubled := p.firstHop(func(hop int) bool {
			pod, _ := kubeadm.Expected(string(lifecycle.Etcd), hop, p.Stored.Config, kubeadm.Node{})
			return pod.Flags[f.RenamedTo] != "" || f.Gate != "" && strings.Contains(pod.Flags["feature-gates"], f.Gate+"=")
		})
		if doubled {
			out = append(out, refusal{
				program: lifecycle.Etcd, name: name + "/doubled", setting: "--" + name, hop: hop, change: "remove --" + name,
				why: fmt.Sprintf("kubeadm 1.%d also writes its successor, and etcd does not start with both", hop),
			})
		}
	}
	return out
}

// refuse reports a setting once, with every place that has it.
func (p *pass) refuse(r refusal, nodes []string) {
	var places []string
	var steps []checks.Remedy
	name := string(r.program) + "/" + r.name
	if nodes[0] == stored {
		nodes, places = nodes[1:], []string{"in " + storeOf(r.program)}
		steps = append(steps, editStored(r.program, r.change+" in "+storeOf(r.program)))
	}
	if len(nodes) > 0 {
		places = slices.Insert(places, 0, "on "+some(nodes))
		step := repair.Edit(p.entities, condition.Program(r.program), nodes, r.change, r.edit)
		if step.Then = len(steps) > 0; slices.Contains(nodes, unknownNode) {
			step.On = ""
		}
		steps = append(steps, step)
	}
	what := fmt.Sprintf("%s has %s %s", r.program, r.setting, strings.Join(places, " and "))
	switch {
	case r.hop == 0:
		p.unseen(now, name, what, lack("compare it with the release notes", "%s", r.why))
	case p.Stored.Elsewhere: // the distribution drops what it has set itself
		p.unseen(r.hop, name, what, lack(fmt.Sprintf("look for it in your configuration of %s; if it is there, %s", p.kind.Distribution, r.change), "%s", r.why))
	default:
		steps[0].If = r.provided
		p.add(checks.Critical, r.hop, name, "%s: %s", what, r.why).first(steps...)
	}
}

// ownConfigMaps has the ConfigMap of each program whose settings are not in kubeadm-config.
var ownConfigMaps = map[lifecycle.Program]string{lifecycle.Kubelet: "kubelet-config", lifecycle.Proxy: "kube-proxy"}

func storeOf(program lifecycle.Program) string {
	if name := ownConfigMaps[program]; name != "" {
		return "the ConfigMap " + name
	}
	return "kubeadm's extraArgs"
}

func editStored(program lifecycle.Program, title string) checks.Remedy {
	return checks.Remedy{Title: title, Command: "kubectl -n kube-system edit configmap " + cmp.Or(ownConfigMaps[program], "kubeadm-config"), Risk: checks.Safe}
}

// kubeadmConfig looks only at the first hop, since each upgrade stores the configuration in kubeadm's newest version.
func (p *pass) kubeadmConfig() {
	config, gap := one(p, kubeadm.Stored)
	if _, kubeletGap := one(p, kubeadm.StoredKubelet); gap != nil {
		p.unseen(now, "kubeadm", "kubeadm's stored configuration", gap)
	} else if kubeletGap != nil {
		p.unseen(now, "kubeadm", "the kubelet configuration that kubeadm stores", kubeletGap)
	}
	if span, _ := lifecycle.LookupConfig(lifecycle.Kubeadm, config.APIVersion); span.RemovedBy(p.Hops[0]) {
		p.add(checks.Critical, now, "kubeadm/apiVersion", "the ConfigMap kubeadm-config has %s, which kubeadm 1.%d no longer reads", config.APIVersion, span.Removed).
			first(editStored(lifecycle.Kubeadm, "convert its ClusterConfiguration with the installed kubeadm config migrate, and store the resulting ClusterConfiguration"))
	}
}
