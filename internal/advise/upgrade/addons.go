package upgrade

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/analysis/graph"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

// addonPhasesSince is the first kubeadm whose upgrade has add-on phases, and obeys dns.disabled and proxy.disabled.
// An earlier one leaves out an add-on whose ConfigMap is missing.
const addonPhasesSince = 32

// An addon is a workload that kubeadm replaces with its own at each upgrade.
type addon struct {
	workload objects.Ref // its name is also that of the ConfigMap and the phase
	pod      corev1.PodSpec
	field    string // of the ClusterConfiguration

	disabled, hasConfigMap bool
}

func (a addon) isAppliedAt(hop int) bool {
	if hop < addonPhasesSince {
		return a.hasConfigMap
	}
	return !a.disabled
}

func (p *pass) addons() {
	if !p.byKubeadm {
		p.skip("add-ons are not checked, as kubeadm does not upgrade them")
		return
	}
	have, gap := one(p, defaults.Addons)
	config, configGap := one(p, kubeadm.Stored)
	if gap = cmp.Or(gap, configGap, have.Gap("Deployment", "DaemonSet", "ConfigMap")); gap != nil {
		// An unknown would change the verdict for roles and captures that do not include the add-ons.
		p.add(checks.Warning, now, "", "CoreDNS and kube-proxy were not compared with what kubeadm will install: %s", gap.Detail).first(checks.Remedy{
			Title: "note any edits of them, which kubeadm will reset", Risk: checks.ReadOnly,
			Command: "kubectl -n kube-system get deployment/coredns daemonset/kube-proxy --ignore-not-found -o yaml",
		})
		return
	}
	hasConfigMap := func(name string) bool { return have.Get(defaults.InSystem("ConfigMap", name)) != nil }
	workloads := graph.Objects{Addons: have, HasNodes: len(p.machines.all) > 0}.Workloads()
	p.replacedAddon(addon{
		workload: defaults.InSystem("DaemonSet", "kube-proxy"), pod: defaults.KubeProxyPod(), field: "proxy",
		disabled: config.Proxy.Disabled, hasConfigMap: hasConfigMap("kube-proxy"),
	}, workloads)
	if p.kind.Distribution == cluster.Kubespray {
		p.skip("CoreDNS is not checked, as Kubespray installs its own")
		return
	}
	dns := addon{
		workload: defaults.InSystem("Deployment", "coredns"), pod: defaults.CoreDNSPod(), field: "dns",
		disabled: config.DNS.Disabled, hasConfigMap: hasConfigMap("coredns"),
	}
	p.replacedAddon(dns, workloads)
	p.coreDNSPreflight(dns, have, config.DNS.ImageTag)
}

// replacedAddon warns if kubeadm's workload differs from the one that is there.
func (p *pass) replacedAddon(a addon, workloads []graph.Workload) {
	hop, applied := p.firstHop(a.isAppliedAt)
	if !applied {
		return
	}
	name := a.workload.Name
	disable := editStored(lifecycle.Kubeadm, fmt.Sprintf("set %s.disabled: true in the ClusterConfiguration, so that kubeadm leaves %s to you", a.field, name))
	disable.Unless = "you pass --skip-phases=addon/" + name + " on every control-plane node"
	if hop < addonPhasesSince {
		disable = byHand("after the upgrade, remove or disable kubeadm's %s again", name)
	}
	i := slices.IndexFunc(workloads, func(w graph.Workload) bool { return w.Ref == a.workload })
	if i < 0 {
		p.add(checks.Warning, hop, name, "kubeadm will create %s, which the cluster does not have, unless that add-on is disabled", a.workload).first(disable)
		return
	}
	edited := phrase.And(editedFields(workloads[i].Spec, a.pod))
	switch {
	case edited == "":
	case workloads[i].Idle && a.workload.Kind == "DaemonSet": // kubeadm keeps a Deployment's replicas
		p.add(checks.Warning, hop, name, "kubeadm will turn %s on again, unless that add-on is disabled: it resets the %s of %s, which now selects no node",
			name, edited, a.workload).first(disable)
	default:
		p.add(checks.Warning, hop, name, "kubeadm will reset the %s of %s, unless that add-on is disabled or patched", edited, a.workload).first(checks.Remedy{
			Title: "note the present values, and set them again after the upgrade", Risk: checks.ReadOnly,
			Command: fmt.Sprintf("kubectl -n kube-system get %s %s -o yaml", strings.ToLower(a.workload.Kind), name),
		})
	}
}

// editedFields names the fields of a pod template that differ from kubeadm's. Captures keep no arguments or environment.
func editedFields(have, want corev1.PodSpec) (names []string) {
	note := func(name string, same bool) {
		if !same {
			names = append(names, name)
		}
	}
	equal := equality.Semantic.DeepEqual
	affinity := cmp.Or(have.Affinity, &corev1.Affinity{})
	requiresSpread := affinity.PodAntiAffinity != nil && len(affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution) > 0
	note("nodeSelector", equal(have.NodeSelector, want.NodeSelector))
	note("affinity", affinity.NodeAffinity == nil && affinity.PodAffinity == nil && !requiresSpread)
	note("tolerations", equal(have.Tolerations, want.Tolerations))
	note("topologySpreadConstraints", len(have.TopologySpreadConstraints) == 0)
	note("priorityClassName", have.PriorityClassName == want.PriorityClassName)
	note("serviceAccountName", have.ServiceAccountName == want.ServiceAccountName)
	note("hostNetwork", have.HostNetwork == want.HostNetwork)
	note("dnsPolicy", have.DNSPolicy == want.DNSPolicy)
	note("containers", len(have.Containers)+len(have.InitContainers) == len(want.Containers))
	note("resources", len(have.Containers) == 0 || equal(have.Containers[0].Resources, want.Containers[0].Resources))
	note("volumes", slices.EqualFunc(have.Volumes, want.Volumes, func(a, b corev1.Volume) bool { return a.Name == b.Name }))
	return names
}
