package prober

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"

	"github.com/ktriage/ktriage/internal/analysis/canary"
)

func TestTheKubeletConnectsToANewService(t *testing.T) {
	const pod = `{spec: {nodeName: n1, containers: [{name: new-service, readinessProbe: {tcpSocket: {host: %q, port: 8080}}}]},
		status: {containerStatuses: [{name: canary, ready: true}, {name: new-service, ready: %t}]}}`
	for _, tt := range []struct {
		name, host string
		ready      bool
		reject     map[string]string
		want       canary.Outcome
	}{
		{"the probe passes", "127.0.0.1", true, nil, canary.Done},
		{"the probe fails", "127.0.0.1", false, nil, canary.Failed},
		{"admission has rewritten the probe", "", true, nil, canary.Skipped},
		{"the Service gets no endpoints", "127.0.0.1", false, map[string]string{"POST endpointslices": "403 forbidden"}, canary.Skipped},
	} {
		c := &cluster{pod: fmt.Sprintf(pod, tt.host, tt.ready), reject: tt.reject}
		c.add("endpointslices", "{metadata: {name: kubernetes, labels: {kubernetes.io/service-name: kubernetes}}, endpoints: [{}], ports: [{port: 6443}]}", nil)
		r := c.prober(t).RunNetwork(t.Context(), netip.AddrPort{})
		if r.Step(canary.Reached).Outcome != tt.want || r.Step(DNSReached).Outcome != canary.Skipped {
			t.Errorf("%s: got %+v, want %s", tt.name, r.Steps, tt.want)
		}
		if left := c.left(); !slices.Equal(left, []string{"endpointslices/kubernetes"}) {
			t.Errorf("%s: left %v", tt.name, left)
		}
	}
}
