package setup

import (
	"testing"

	c "github.com/ktriage/ktriage/checks/condition"
)

func TestIsRoutine(t *testing.T) {
	for _, tc := range []struct {
		program           c.Program
		setting, from, to string
		want              bool
	}{
		{c.Scheduler, "--v", "", "2", true},
		{c.Scheduler, "--kube-api-qps", "", "100", true},
		{c.Scheduler, "--kube-api-qps", "", "6", false},
		{c.Scheduler, "--secure-port", "", "10260", false},
		{c.Scheduler, "--unheard-of", "", "100", false},
		{c.Scheduler, "sidecars", "", "shipper", true},
		{c.APIServer, "sidecars", "kms-plugin", "", false},
		{c.Scheduler, "image", "kube-scheduler:v1.34.2", "kube-scheduler:v1.34.3", true},
		{c.Scheduler, "image", "kube-scheduler:v1.34.2", "kube-scheduler:v1.30.0", false},
		{c.Controllers, "--concurrent-deployment-syncs", "", "0", false},
		{c.APIServer, "--audit-policy-file", "", "/etc/audit.yaml", true},
		{c.APIServer, "--request-timeout", "", "2m", true},
		{c.APIServer, "--request-timeout", "", "1ms", false},
		{c.Etcd, "--quota-backend-bytes", "", "201326592", true},
		{c.Etcd, "--peer-auto-tls", "", "false", true},
		{c.Etcd, "--peer-auto-tls", "true", "false", false},
		{c.Kubelet, "kubeReserved.memory", "", "30Gi", false},
	} {
		if got := IsRoutine(tc.program, Change{Setting: tc.setting, From: tc.from, To: tc.to}); got != tc.want {
			t.Errorf("%+v: got %v", tc, got)
		}
	}
}
