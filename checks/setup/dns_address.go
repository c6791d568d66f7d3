package setup

import (
	"fmt"
	"net/netip"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
)

// address records a DNS Service that was created with another address than the one that the kubelets give pods.
// The address of a Service cannot be edited, so the repair replaces the Service.
func (a *addon) address(svc *corev1.Service) {
	r, _ := checks.One(a.p, functions.DNS) // function-dns reports its gap
	if _, err := netip.ParseAddr(r.IP); err != nil || r.Left == "" || r.Name != svc.Name {
		return
	}
	d := a.differs(defaults.InSystem("Service", svc.Name), "clusterIP", "was created without a fixed address, and got %s", r.IP).withValues(r.Left, r.IP)
	d.Source, d.reason = "ConfigMap kube-system/kubelet-config", "the kubelets' clusterDNS is "+r.Left
	d.repair = []checks.Remedy{{
		Title: "replace the Service with one that has the address " + r.Left, Unless: "you have given the kubelets the new address", Risk: checks.Disruptive,
		Command: fmt.Sprintf("kubectl -n kube-system get service %s -o yaml | tee dns-service.yaml | sed 's/ %s$/ %s/' | kubectl replace --force -f -", command.Quote(svc.Name), r.IP, r.Left),
		Cost:    effect.Cost{}.UndoneBy("kubectl replace --force -f dns-service.yaml"),
	}}
}
