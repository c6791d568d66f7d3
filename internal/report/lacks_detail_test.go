package report

import (
	"testing"

	"github.com/ktriage/ktriage/collectors"
)

func TestASilentPortForwardIsDescribedByItsKind(t *testing.T) {
	gap := &collectors.Gap{Reason: collectors.NoPath, Kind: collectors.ResponseTimeout, URL: "pod+http://kube-system/etcd-a:2381/metrics", Detail: "gave no port-forward"}
	if got, want := detailOf(gap), "the port-forward through the API server timed out"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
