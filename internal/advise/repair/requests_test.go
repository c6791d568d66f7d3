package repair

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
)

func TestRepairsOfRequests(t *testing.T) {
	const kcm, flag = "kube-controller-manager", string(condition.FlagName) + "="
	throttled, untrusted := of(condition.ClientThrottled), of(condition.CertUntrusted)
	untrusted.Observation.Logged = true
	full := of(condition.SeatsExhausted, flag+"max-requests-inflight", flag+"max-mutating-requests-inflight")
	for _, tt := range []struct {
		component, flags string
		finding          checks.Finding
		want             string // the end of the command, or else of the title
	}{
		{kcm, "--v=2", throttled, "--set-flag kube-api-qps=40 --set-flag kube-api-burst=60"},
		{kcm, "--kube-api-qps=100", throttled, "--set-flag kube-api-qps=200 --set-flag kube-api-burst=200"},
		{kcm, "", throttled, ""},
		{"kube-scheduler", "--v=2", throttled, ""},
		{"kube-apiserver", "--max-requests-inflight=10 --max-mutating-requests-inflight=500", full, "kube-apiserver --remove-flag max-requests-inflight"},
		{"kube-apiserver", "--max-requests-inflight=0", full, ""},
		{kcm, "--kubeconfig=/etc/kcm.conf", untrusted, "/etc/kcm.conf with the cluster's current CA, and restart " + kcm},
		{"kube-scheduler", "--kubeconfig=/etc/s.conf --config=/etc/s.yaml", untrusted, ""},
	} {
		r := faultyPod{pod: pod{component: tt.component, name: tt.component, flags: cmdline.Values(strings.Fields(tt.flags))}}.repair(tt.finding)
		got := r.Title
		if r.Action != nil {
			got = strings.Join(r.Action.Args(), " ")
		}
		if !strings.HasSuffix(got, tt.want) || (got == "") != (tt.want == "") || (got != "" && (r.If == "" && r.When == "")) {
			t.Errorf("%s %s: got %q if %q, want %q with a precondition", tt.component, tt.flags, got, r.If, tt.want)
		}
	}
}
