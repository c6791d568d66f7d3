package load

import "testing"

func TestABuiltInResourceGetsItsGroupWithoutTheAPIServer(t *testing.T) {
	for stored, want := range map[string]string{"jobs": "jobs.batch", "ingress": "ingresses.networking.k8s.io", "pods": "pods"} {
		if got := apiName(stored, nil); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
