package operator

import (
	"testing"

	"github.com/ktriage/ktriage/checks/condition"
)

func TestALeaseLeadsToItsWorkload(t *testing.T) {
	const long = "a-very-long-name-of-an-operator-with-controller-manager"
	found := map[condition.Ref]Workload{}
	for name, kind := range map[string]condition.RefKind{
		"certs": Deployment, "certs-injector": Deployment, long: Deployment, "broker": StatefulSet, "aws-cloud-controller-manager": DaemonSet,
	} {
		ref := condition.Ref{Kind: kind, Namespace: "tools", Name: name}
		found[ref] = Workload{Ref: ref, Want: 1}
	}
	for _, tt := range []struct {
		lease, holder, want string
		guessed             bool
	}{
		{"x", "certs-5d4c9b7c6d-x2x7z-external-controller", "certs", false},
		{"x", "certs-injector-5d4c9b7c6d-x2x7z", "certs-injector", false},
		{"x", (long + "-5d4c9b7c6d-")[:longestPrefix] + "x2x7z", long, false},
		{"x", "broker-2", "broker", false},
		{"certs-injector-leader-election", "", "certs-injector", true},
		{"cloud-controller-manager", "node-1", "aws-cloud-controller-manager", true},
		{"certs-lock", "uninstalled-5d4c9b7c6d-x2x7z", "", false},
		{"broker-operator-lock", "", "", false},
		{"80807133.example.com", "", "", false},
	} {
		got := Lead{Namespace: "tools", Lease: tt.lease, Holder: tt.holder}.choose(found)
		if got.Name != tt.want || got.Guessed != tt.guessed {
			t.Errorf("Lease %s held by %q: got %q (guessed: %t), want %q (%t)", tt.lease, tt.holder, got.Name, got.Guessed, tt.want, tt.guessed)
		}
	}
}
