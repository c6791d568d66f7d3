package functions

import (
	"errors"
	"net/netip"
	"testing"
	"time"

	"golang.org/x/tools/txtar"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
)

const ipv6Cluster = `
-- get config:/vantage --
{"node":"cp-1"}
-- get kube:/version --
{}
-- list kube:/api/v1/services --
metadata: {namespace: default, name: kubernetes}
spec: {clusterIP: "fd00::1", ports: [{port: 443}]}
---
metadata: {namespace: kube-system, name: coredns}
spec: {clusterIP: "fd00::a", ports: [{port: 53}]}
-- list kube:/apis/discovery.k8s.io/v1/endpointslices --
metadata: {namespace: kube-system, name: a, labels: {kubernetes.io/service-name: coredns}}
endpoints: [{addresses: ["fd01::2"]}]
-- get dns://[fd00::a]:53/1.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.d.f.ip6.arpa?type=PTR --
{"answers":["kubernetes.default.svc.corp.example."]}
-- get dns://[fd00::a]:53/kubernetes.default.svc.corp.example?type=AAAA --
{"answers":["fd00::1"]}
-- get dns://[fd00::a]:53/kubernetes.default.svc.cluster.local?type=AAAA --
{"code":3}
-- get dns://[fd00::a]:53/web.shop.svc.cluster.local?type=AAAA --
{"code":3}
-- get dns://[fd00::a]:53/web.shop.svc.corp.example?type=AAAA --
{"answers":["fd00::7"]}
-- get dns://[fd00::a]:53/new.shop.svc.corp.example?type=AAAA --
{"code":3}
`

// withDomain is that cluster with kubelets that have a clusterDomain.
func withDomain(domain string) *txtar.Archive {
	return txtar.Parse([]byte(ipv6Cluster + `-- get kube:/api/v1/namespaces/kube-system/configmaps/kubelet-config --
{"data":{"kubelet":"apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\nclusterDomain: ` + domain + `\n"}}
`))
}

func TestAServiceResolvesOnlyInTheKubeletsDomain(t *testing.T) {
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	if s, gap := FindServer(t.Context(), capture.NewScript(at, 0, txtar.Parse([]byte(ipv6Cluster))), at); gap == nil {
		t.Errorf("got a server for %s, although nothing says that the kubelets have that domain", s.domain)
	}
	s, gap := FindServer(t.Context(), capture.NewScript(at, 0, withDomain("cluster.local")), at)
	if gap != nil {
		t.Fatal(gap)
	}
	if err := s.Resolve(t.Context(), "shop", "web", netip.MustParseAddr("fd00::7")); err == nil || err.Error() != "the response is NXDOMAIN" {
		t.Errorf("got %v, want NXDOMAIN", err)
	}
}

func TestTheCertificateSuggestsTheDomain(t *testing.T) {
	for want, domains := range map[string][]string{"cluster.local": {"cluster", "cluster.local"}, "corp.example": {"cluster.local", "corp.example"}} {
		cert := &collectors.Cert{DNSNames: []string{"kubernetes.default.svc", apiName + domains[0], apiName + domains[1]}}
		if got := certifiedName(cert); got != apiName+want {
			t.Errorf("%q: got %s, want the name in %s", domains, got, want)
		}
	}
}

func TestResolveInAnotherDomain(t *testing.T) {
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	if _, gap := FindServer(t.Context(), capture.NewScript(at, 0), at); gap == nil {
		t.Error("found a server in an empty cluster")
	}
	s, gap := FindServer(t.Context(), capture.NewScript(at, 0, withDomain("corp.example")), at)
	if gap != nil {
		t.Fatal(gap)
	}
	for _, tt := range []struct{ service, ip, want string }{
		{"web", "fd00::7", ""},
		{"web", "fd00::8", "the response is fd00::7 instead of fd00::8"},
		{"new", "fd00::8", "the response is NXDOMAIN"},
		{"unanswered", "fd00::8", "gap"},
	} {
		got := ""
		if err := s.Resolve(t.Context(), "shop", tt.service, netip.MustParseAddr(tt.ip)); errors.As(err, new(*collectors.Gap)) {
			got = "gap"
		} else if err != nil {
			got = err.Error()
		}
		if got != tt.want {
			t.Errorf("%s at %s: got %q, want %q", tt.service, tt.ip, got, tt.want)
		}
	}
}
