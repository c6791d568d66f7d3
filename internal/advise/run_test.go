package advise

import (
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
)

func TestReadsFailWhileNoInstanceReachesEtcd(t *testing.T) {
	readyz := func(s checks.Status, marks ...string) checks.Finding {
		return checks.Finding{Status: s, Marks: marks, Observation: condition.Observation{Kind: condition.APINotReady}}
	}
	lostEtcd := readyz(checks.Warning, string(condition.HealthCheck)+"=etcd")
	for name, tt := range map[string]struct {
		findings []checks.Finding
		want     bool
	}{
		"the only instance that responded": {[]checks.Finding{lostEtcd}, true},
		"another instance is ready":        {[]checks.Finding{lostEtcd, readyz(checks.OK)}, false},
		"another health check fails":       {[]checks.Finding{readyz(checks.Warning, string(condition.HealthCheck)+"=shutdown")}, false},
	} {
		if got := (Run{Findings: tt.findings}).readsFail(); got != tt.want {
			t.Errorf("%s: got %t, want %t", name, got, tt.want)
		}
	}
}
