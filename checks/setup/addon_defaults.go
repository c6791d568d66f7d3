package setup

import (
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/collectors/kubeadm"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/rollout"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/analysis/graph"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/edit"
	model "github.com/ktriage/ktriage/internal/model/setup"
)

//go:embed addon_defaults.md
var addonDefaultsDoc string

// AddonDefaults follows the references of the DNS and kube-proxy add-ons, and compares their settings with kubeadm's.
var AddonDefaults = &checks.Check{
	ID:        "setup-addon-defaults",
	Component: collectors.Cluster,
	Title:     "the references of the DNS and kube-proxy add-ons resolve, and their settings are the defaults",
	Doc:       addonDefaultsDoc,
	Observes:  condition.ConfigChanged,
	Needs: []collectors.Any{
		defaults.Addons, defaults.ByKubeadm, defaults.Configs, kubeadm.Stored, cluster.Clock, cluster.Instances, cluster.NodeSummary, cluster.WhatKind,
		cluster.Version, healthy.Since, functions.BuiltIn, functions.DNS, controllers.DeploymentCrashes.Pods, controllers.DaemonSetCrashes.Pods,
	},
	Remedies: []checks.Remedy{{
		Title: "show the add-ons", Risk: checks.ReadOnly,
		Command: "kubectl -n kube-system get deployments,daemonsets,services -l 'k8s-app in (kube-dns,kube-proxy)' -o wide",
	}},
	Run: func(p *checks.Pass) {
		have, gap := checks.One(p, defaults.Addons)
		if gap = cmp.Or(gap, have.Gap("Deployment", "DaemonSet", "Service", "ServiceAccount", "ConfigMap")); gap != nil {
			notCompared(p, "", gap)
			return
		}
		byKubeadm, _ := checks.One(p, defaults.ByKubeadm)
		kind, _ := checks.One(p, cluster.WhatKind)
		nodes, _ := checks.One(p, cluster.NodeSummary)
		builtIn, _ := checks.One(p, functions.BuiltIn)
		for _, a := range []addon{
			{name: "coredns", app: "kube-dns", kind: "Deployment", serves: condition.ClusterDNSFails, builtIn: builtIn.DNS},
			{name: "kube-proxy", app: "kube-proxy", kind: "DaemonSet", serves: condition.ServicesFail, program: condition.KubeProxy, builtIn: builtIn.Proxy},
		} {
			a.p, a.have, a.graph = p, have, graph.Objects{Addons: have, HasNodes: nodes.Count > 0}
			a.history, _ = checks.One(p, healthy.Since)
			a.kubeadm = byKubeadm && (a.name != "coredns" || kind.Distribution != cluster.Kubespray) // it installs its own
			a.compare()
		}
	},
}

// An addon is the comparison of one add-on.
type addon struct {
	name    string // of kubeadm's workload, ServiceAccount, ConfigMap and phase
	app     string // the label k8s-app
	kind    string
	serves  condition.Kind
	program condition.Program
	builtIn bool // the provider does its work on every node

	p       *checks.Pass
	have    defaults.Objects
	graph   graph.Objects
	history healthy.History
	kubeadm bool
	found   []*difference
	// hasChangedOptions is set if a plugin that DNS depends on has other options than in the last healthy run.
	hasChangedOptions bool
	// hasLoopingZone is set if the server block of another zone than the root forwards to CoreDNS itself.
	hasLoopingZone bool
}

func (a *addon) compare() {
	t := collectors.Target{Component: collectors.Cluster, Name: a.name}
	if a.builtIn {
		a.p.Nothing(t, "no node needs the %s add-on, as the provider does its work", a.app)
		return
	}
	svc := a.service()
	all := a.workloads(svc)
	own := defaults.InSystem(a.kind, a.name)
	switch {
	case len(all) > 0:
	case svc != nil:
		a.gone(own, "does not exist, and no other workload serves Service "+svc.Name)
	case a.have.Get(defaults.InSystem("ServiceAccount", a.name)) != nil:
		a.gone(own, "does not exist, but its ServiceAccount remains").Needed = false // as after a move to another implementation
	default:
		a.p.Nothing(t, "kube-system has no %s add-on", a.app)
		return
	}
	active := slices.DeleteFunc(slices.Clone(all), func(w graph.Workload) bool { return w.Idle })
	if len(active) == 0 && len(all) > 0 {
		active = all[:1]
		a.idle(all[0])
	}
	for _, w := range active {
		a.references(w)
		if a.kubeadm && w.Ref == own {
			a.settings(w)
		}
		a.memoryLimits(w)
		a.stalledEdit(w)
	}
	switch {
	case len(active) == 0 || a.name != "coredns":
	case svc == nil:
		a.gone(defaults.InSystem("Service", a.app), "does not exist, but "+active[0].Ref.String()+" does")
	default:
		a.routes(svc, active)
		a.address(svc)
	}
	if slices.ContainsFunc(active, a.mountsConfig) && a.kubeadm {
		a.config()
	}
	a.markCandidates()
	for _, d := range a.found {
		d.report(a.p)
	}
	if len(a.found) == 0 {
		a.p.OK(t, "the references of %s resolve", active[0].Ref)
	}
}

// service is the DNS Service, or nil.
func (a *addon) service() (svc *corev1.Service) {
	if a.name != "coredns" {
		return nil
	}
	labelled := slices.DeleteFunc(a.graph.Workloads(), func(w graph.Workload) bool { return w.Labels["k8s-app"] != a.app })
	for _, r := range a.have.Refs("Service") {
		s := a.have.Get(r).(*corev1.Service)
		servesDNS := s.Spec.ClusterIP != corev1.ClusterIPNone && slices.ContainsFunc(s.Spec.Ports, isDNS)
		selectsOtherPods := len(labelled) > 0 && !slices.ContainsFunc(labelled, func(w graph.Workload) bool { return w.Behind(s) })
		resembles := s.Labels["k8s-app"] == a.app || r.Name == a.name || (strings.Contains(r.Name, a.name) && !selectsOtherPods)
		if r.Name == a.app || (svc == nil && servesDNS && resembles) {
			svc = s
		}
	}
	return svc
}

func isDNS(p corev1.ServicePort) bool {
	return p.Port == 53 && cmp.Or(p.Protocol, corev1.ProtocolUDP) == corev1.ProtocolUDP
}

func (a *addon) workloads(svc *corev1.Service) []graph.Workload {
	return slices.DeleteFunc(a.graph.Workloads(), func(w graph.Workload) bool {
		named := svc != nil && strings.Contains(w.Ref.Name, "dns")
		_, udp := w.Ports()
		lostItsService := named && udp == 53 && !w.Spec.HostNetwork && !a.hasOwnService(w, svc)
		serves := (w.Behind(svc) && (named || udp != 0)) || lostItsService
		return w.Ref.Name != a.name && w.Labels["k8s-app"] != a.app && !serves
	})
}

// hasOwnService reports whether a workload answers queries at a Service other than that of cluster DNS, as a server of other zones does.
func (a *addon) hasOwnService(w graph.Workload, clusterDNS *corev1.Service) bool {
	return slices.ContainsFunc(a.have.Refs("Service"), func(r objects.Ref) bool {
		s := a.have.Get(r).(*corev1.Service)
		return s != clusterDNS && w.Behind(s) && slices.ContainsFunc(s.Spec.Ports, isDNS)
	})
}

// differs records a difference that the add-on cannot work with, unless the caller clears Needed.
func (a *addon) differs(r objects.Ref, field, format string, args ...any) *difference {
	d := &difference{ref: r, object: a.have.Get(r), field: field, text: fmt.Sprintf(format, args...), program: a.program}
	d.Serves, d.Needed = []condition.Kind{a.serves}, true
	if a.kubeadm {
		d.Source = "kubeadm"
	}
	a.found = append(a.found, d)
	return d
}

func (a *addon) gone(r objects.Ref, text string) *difference {
	d := a.differs(r, "", "%s", text)
	d.Words = [][]string{{r.String()}}
	if d.repair = a.recreate(d); d.repair == nil {
		d.repair = a.reinstall(true)
	}
	return d
}

const podSpec = "spec.template.spec."

var onLinux = map[string]string{corev1.LabelOSStable: "linux"}

func (a *addon) idle(w graph.Workload) {
	if w.Ref.Kind == "Deployment" {
		d := a.differs(w.Ref, "replicas", "is scaled to 0 replicas%s", a.whereas("2"))
		if d.New = "0"; a.kubeadm {
			d.Old = "2"
		}
		d.repair = d.edited("scale "+w.Ref.String()+" to 2 replicas", change(edit.Set, "spec.replicas", 2))
		return
	}
	selector := labels.Set(w.Spec.NodeSelector).String() + a.whereas(labels.Set(onLinux).String())
	d := a.differs(w.Ref, "nodeSelector", "selects no node, because it has the nodeSelector %s", selector)
	d.stored = "selects no node with nodeSelector " + selector
	d.repair = d.edited("set the DaemonSet's nodeSelector to "+labels.Set(onLinux).String(), change(edit.Set, podSpec+"nodeSelector", onLinux))
	if len(w.Spec.NodeSelector) == 0 || maps.Equal(w.Spec.NodeSelector, onLinux) {
		d.field, d.text, d.stored, d.repair = "affinity", "selects no node with its affinity and tolerations", "", a.reinstall(false)
	} else {
		d.withValues(labels.Set(onLinux).String(), labels.Set(w.Spec.NodeSelector).String())
	}
}

// whereas gives kubeadm's value, on its clusters.
func (a *addon) whereas(good string) string {
	if !a.kubeadm {
		return ""
	}
	return insteadOfDefault + good
}

func (a *addon) mountsConfig(w graph.Workload) bool {
	return slices.ContainsFunc(w.Spec.Volumes, func(v corev1.Volume) bool { return v.ConfigMap != nil && v.ConfigMap.Name == a.name })
}

func (a *addon) references(w graph.Workload) {
	for _, r := range a.graph.Dangling(w) {
		kind, name := r.To.Kind, r.To.Name
		if slices.ContainsFunc(a.found, func(d *difference) bool { return d.ref == r.To }) {
			continue
		}
		var d *difference
		hasOwnObject := name != a.name && a.have.Get(defaults.InSystem(kind, a.name)) != nil && (kind != "ConfigMap" || !a.mountsConfig(w))
		if hasOwnObject && !rollout.IsRolledOut(a.have.Get(w.Ref)) { // else the reference has worked, and the object was deleted
			d = a.differs(w.Ref, r.Field, "refers to %s %s, which does not exist", kind, name).withValues(a.name, name)
			d.reason = kind + " " + a.name + " exists"
			d.repair = d.edited("make "+w.Ref.String()+" refer to "+kind+" "+a.name, change(edit.Set, podSpec+r.Path, a.name))
		} else if d = a.gone(r.To, "does not exist, but "+w.Ref.String()+" refers to it"); kind == "ServiceAccount" && d.repair[0].Action == nil && command.Usable(name) {
			d.repair = []checks.Remedy{{
				Title: "create ServiceAccount " + name + " again", Command: "kubectl -n kube-system create serviceaccount " + command.Quote(name), Risk: checks.Safe,
				Unless: onPurpose, Cost: effect.Cost{Confined: true, Undo: "delete the ServiceAccount"},
			}, restart(w.Ref, "restart "+w.Ref.String()+", so that its pods get tokens of the new ServiceAccount")}
		}
		d.Words = [][]string{{strings.ToLower(kind), name, "not found"}}
		d.isNeverMeant = !w.Idle
		if d.dangling = !w.Idle; d.dangling && w.Serving {
			d.effect = "the running pods still work, but new ones cannot start"
		}
	}
}

func restart(w objects.Ref, title string) checks.Remedy {
	return checks.Remedy{
		Title: title, Action: &edit.Rollout{Resource: strings.ToLower(w.Kind), Namespace: w.Namespace, Name: w.Name},
		Risk: checks.Disruptive, Then: true, Cost: effect.Harmless,
	}
}

// settings compares a pod template with kubeadm's.
func (a *addon) settings(w graph.Workload) {
	compare := func(field string, have, want any) {
		if asJSON(have) == asJSON(want) || slices.ContainsFunc(a.found, func(d *difference) bool { return d.ref == w.Ref && d.field == field }) {
			return
		}
		d := a.differs(w.Ref, field, "has %s %s%s", field, asJSON(have), a.whereas(asJSON(want))).withValues(asJSON(want), asJSON(have))
		d.Needed = field == "hostNetwork" && a.name == "kube-proxy"
		if rollout.IsRolledOut(a.have.Get(w.Ref)) {
			d.Edit = model.Custom
		}
		d.repair = d.edited("set "+field+" back to kubeadm's default", change(edit.Set, podSpec+field, want))
	}
	good := defaults.KubeProxyPod()
	if a.name == "coredns" {
		good = defaults.CoreDNSPod()
	}
	compare("serviceAccountName", w.Spec.ServiceAccountName, good.ServiceAccountName)
	compare("nodeSelector", w.Spec.NodeSelector, good.NodeSelector)
	compare("hostNetwork", w.Spec.HostNetwork, good.HostNetwork)
	if a.name == "coredns" {
		compare("dnsPolicy", w.Spec.DNSPolicy, good.DNSPolicy)
	}
	tolerated := good.Tolerations[len(good.Tolerations)-1] // it admits the pods to control-plane nodes
	if !slices.ContainsFunc(w.Spec.Tolerations, func(t corev1.Toleration) bool { return t.Key == "" || t.Key == tolerated.Key }) {
		d := a.differs(w.Ref, "tolerations", "lacks the toleration %s, which kubeadm's default has", asJSON(tolerated)).withValues(asJSON(tolerated), "")
		d.Needed = false
		if rollout.IsRolledOut(a.have.Get(w.Ref)) {
			d.Edit = model.Custom
		}
		d.repair = d.edited("add the toleration of kubeadm's default to "+w.Ref.String(), change(edit.Append, podSpec+"tolerations", tolerated))
	}
}

// routes follows the DNS Service to its pods and their ports.
func (a *addon) routes(svc *corev1.Service, all []graph.Workload) {
	r, w := defaults.InSystem("Service", svc.Name), all[0]
	if i := slices.IndexFunc(all, func(w graph.Workload) bool { return w.Behind(svc) }); i >= 0 {
		w = all[i]
	} else {
		good := w.Labels
		if app := good["k8s-app"]; app != "" {
			good = map[string]string{"k8s-app": app}
		}
		d := a.differs(r, "selector", "has the selector %q, which matches no DNS pod", labels.Set(svc.Spec.Selector)).
			withValues(labels.Set(good).String(), labels.Set(svc.Spec.Selector).String())
		d.Source, d.reason = w.Ref.String(), fmt.Sprintf("the pods of %s have %s", w.Ref, d.Old)
		d.isNeverMeant = true
		d.repair = d.edited("set the Service's selector to "+d.Old, change(edit.Set, "spec.selector", good))
	}
	ports, good := w.Ports()
	if good == 0 { // a container need not declare its ports
		return
	}
	if !slices.ContainsFunc(svc.Spec.Ports, isDNS) {
		d := a.differs(r, "ports", "has no port 53/UDP, to which pods send their queries")
		op, path := edit.Append, "spec.ports"
		if slices.ContainsFunc(svc.Spec.Ports, func(p corev1.ServicePort) bool { return p.Name == "dns" }) {
			op, path = edit.Set, "spec.ports[name=dns]"
		}
		d.isNeverMeant = true
		d.repair = d.edited("add port 53/UDP to the Service", change(op, path, map[string]any{"name": "dns", "port": 53, "protocol": "UDP", "targetPort": good}))
	}
	var wrong []string
	var changes []edit.Change
	for i, p := range svc.Spec.Ports {
		target := p.TargetPort.String()
		if p.Port == 53 && !slices.ContainsFunc(ports, func(c corev1.ContainerPort) bool { return target == c.Name || target == fmt.Sprint(c.ContainerPort) }) {
			wrong, changes = append(wrong, target), append(changes, change(edit.Set, fmt.Sprintf("spec.ports[%d].targetPort", i), good))
		}
	}
	if changes != nil {
		d := a.differs(r, "targetPort", "has targetPort %s, which no container of %s has", wrong[0], w.Ref).withValues(fmt.Sprint(good), wrong[0])
		d.Source, d.reason = w.Ref.String(), "the containers serve DNS on "+d.Old
		d.isNeverMeant = true
		d.repair = d.edited("set the Service's targetPort to "+d.Old, changes...)
	}
}
