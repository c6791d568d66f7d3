package functions

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// A dnsMatch is the best evidence that a Service is the one that pods query. A greater value is stronger.
type dnsMatch int

const (
	unrelated dnsMatch = iota
	bySimilarName
	byLabel // or by the name that CoreDNS's chart gives it
	byStandardName
	byClusterDNS // the kubelets give its address to pods
)

func matchOf(o *corev1.Service) dnsMatch {
	switch {
	case o.Name == "kube-dns", o.Name == "dns-default":
		return byStandardName
	case o.Labels["k8s-app"] == "kube-dns", o.Name == "coredns":
		return byLabel
	case strings.Contains(o.Name, "coredns"), strings.HasPrefix(o.Name, "kube-dns"):
		return bySimilarName
	}
	return unrelated
}

// chooseResolver returns the Service of cluster DNS, or the zero value. Readiness only breaks a tie, since a healthy server
// of other zones must not stand in for a broken cluster DNS.
func chooseResolver(candidates []Resolver, clusterDNS []string) (best Resolver) {
	for _, r := range candidates {
		if slices.Contains(clusterDNS, r.IP) {
			r.match = byClusterDNS
		}
		winsTie := r.match == best.match && r.match != unrelated && len(best.Ready) == 0 && len(r.Ready) > 0
		if r.match > best.match || winsTie {
			best = r
		}
	}
	if best.Name == "" || len(best.Ready) > 0 {
		return best
	}
	mayBeLeftOver := best.match != byClusterDNS && len(best.Unready) == 0
	for _, r := range candidates {
		isUpstreamOfCache := r.Name == best.Name+"-upstream" // NodeLocal DNSCache answers at the address of best
		if len(r.Ready) > 0 && (isUpstreamOfCache || (mayBeLeftOver && r.match == byLabel)) {
			return r
		}
	}
	return best
}
