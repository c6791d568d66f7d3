package diagnose

import (
	"fmt"
	"strings"
	"testing"
)

func TestFunctionsAgreeWithProblems(t *testing.T) {
	const eventsDown = "etcd-quorum-lost /events critical etcd-store=events; seen:read ok; seen:write ok"
	for _, tt := range []struct{ name, findings, want string }{
		{"no spare member", "etcd-quorum-fragile; etcd-quorum-lost ok", "redundancy=fails critical/degraded"},
		{"the only node", "node-notready /n1@n1; etcd-member-unreachable /n1 ok", "start-pods=fails critical/degraded"},
		{
			"only its log", "log:process-restarting nodes/n1@n1 role=kubelet #from=0 #to=600; etcd-member-unreachable /n1 ok",
			"start-pods=impaired warning/degraded",
		},
		{"a moment without quorum", "log:quorum-lost role=etcd #from=0 #to=5", "read=impaired write=impaired redundancy=impaired warning/degraded"},
		{
			"a failed health check beside a success", "probed:reconcile ok; host-component-unhealthy /kube-controller-manager role=kube-controller-manager critical",
			"reconcile=impaired critical/degraded",
		},
		{"pressure on all workers", "node-pressure /n1 cluster-wide; seen:start-pods ok", "start-pods=impaired critical/blocking"},
		{"a separate etcd", eventsDown, "read=impaired:events write=impaired:events redundancy=impaired:events critical/degraded"},
		{
			"and slow writes of pods", eventsDown + "; apiserver-write-latency-slo verb=PUT resource=pods",
			"read=impaired:events write=impaired redundancy=impaired:events critical/degraded warning/degraded",
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			findings := parseAll(t, tt.findings)
			d := Diagnose(findings)
			var got []string
			for _, f := range d.Functions(findings) {
				if f.State.Bad() {
					got = append(got, strings.Join(append([]string{fmt.Sprintf("%s=%s", f.Name, f.State)}, f.SeparateEtcds...), ":"))
				}
			}
			for _, p := range d.Problems {
				got = append(got, fmt.Sprintf("%s/%s", p.Status(), p.Impact.Level))
			}
			if s := strings.Join(got, " "); s != tt.want {
				t.Errorf("got  %s\nwant %s", s, tt.want)
			}
		})
	}
}
