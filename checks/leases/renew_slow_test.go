package leases

import (
	"os"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks/checktest"
)

// A stall that has just ended explains only what is known to have begun with it.
func TestASlowRenewalDatesFromTheLastRenewal(t *testing.T) {
	text, err := os.ReadFile("testdata/lease-renew-slow/slow.txtar")
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, f := range checktest.Findings(t, string(text), RenewSlow) {
		got[f.Target.Name] = f.Observation.During.From.UTC().Format(time.TimeOnly)
	}
	want := map[string]string{"kube-system/kube-scheduler": "03:03:57", "kube-system/kube-controller-manager": "03:04:03"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
