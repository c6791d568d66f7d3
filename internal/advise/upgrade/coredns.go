package upgrade

import (
	"cmp"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/kube"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

const ignoreCoreDNSErrors = "--ignore-preflight-errors=CoreDNSUnsupportedPlugins,CoreDNSMigration"

// coreDNSPreflight follows kubeadm's checks of the Corefile's migration (cmd/kubeadm/app/phases/upgrade/preflight.go). They run
// even if the add-on is disabled, and need one Deployment whose tag is a release no newer than kubeadm's own.
func (p *pass) coreDNSPreflight(dns addon, have defaults.Objects, pinnedTag string) {
	var names []string
	var tag string
	for _, r := range have.Refs("Deployment") {
		if d := have.Get(r).(*appsv1.Deployment); d.Labels["k8s-app"] == "kube-dns" && len(d.Spec.Template.Spec.Containers) > 0 {
			names, tag = append(names, r.Name), kube.ImageTag(d.Spec.Template.Spec.Containers[0].Image)
		}
	}
	for _, hop := range p.Hops {
		own, known := lifecycle.KubeadmCoreDNS(hop)
		if !known {
			continue
		}
		var why string
		change := "run CoreDNS " + own + " or an earlier release, under its plain tag"
		switch running, err := version.ParseSemantic(tag); {
		case len(names) == 0:
			why, change = "no Deployment in kube-system has the label k8s-app=kube-dns", ""
		case !dns.hasConfigMap:
			why, change = "kube-system lacks the ConfigMap coredns", ""
		case len(names) > 1:
			why = "several Deployments have the label k8s-app=kube-dns: " + some(names)
			change = "keep that label in the metadata of only one Deployment; the pods' labels can stay"
		case err != nil || running.PreRelease() != "":
			why = fmt.Sprintf("the image tag %q is not a CoreDNS release", tag)
		case version.MustParseSemantic(own).LessThan(running):
			why = fmt.Sprintf("CoreDNS %s is newer than kubeadm's %s", tag, own)
		default:
			if dns.isAppliedAt(hop) {
				tag = cmp.Or(pinnedTag, own)
			}
			continue
		}
		p.refuseCoreDNS(dns, hop, why, change)
		return
	}
}

// refuseCoreDNS blocks if kubeadm is to upgrade the CoreDNS that it refuses. For a DNS add-on from elsewhere, ignoring the checks is routine.
func (p *pass) refuseCoreDNS(dns addon, hop int, why, change string) {
	status, step := checks.Warning, checks.Remedy{Title: "pass " + ignoreCoreDNSErrors + " to kubeadm upgrade", Risk: checks.Safe}
	if change != "" && dns.isAppliedAt(hop) {
		status, step = checks.Critical, byHand("%s", change)
		if hop >= addonPhasesSince { // the add-on phase fails on the same error
			step = byHand("%s; or, to upgrade CoreDNS yourself, set dns.disabled: true in kubeadm-config and pass %s", change, ignoreCoreDNSErrors)
		}
	}
	p.add(status, hop, "coredns/preflight", "kubeadm 1.%d would fail its CoreDNS preflight checks: %s", hop, why).first(step)
}
