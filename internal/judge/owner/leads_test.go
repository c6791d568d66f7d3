package owner

import (
	"testing"

	"github.com/ktriage/ktriage/collectors/leases"
)

func TestAFinalizerLeadsToTheOnlyLeaseOfItsDomain(t *testing.T) {
	all := []leases.Lease{{Name: "80807133.example.com"}, {Name: "acme-operator-lock"}, {Name: "a.twice.io"}, {Name: "b.twice.io"}, {Name: "c.x-k8s.io"}}
	for finalizer, want := range map[string]string{
		"db.example.com/cleanup":   "80807133.example.com",
		"finalizers.acme.io":       "acme-operator-lock",
		"twice.io/cleanup":         "",
		"cluster.x-k8s.io/machine": "",
		"foregroundDeletion":       "",
	} {
		if got, _ := leaseOfDomain(all, []string{finalizer}); got.Name != want {
			t.Errorf("%s: got Lease %q, want %q", finalizer, got.Name, want)
		}
	}
}
