package dialogue

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/run"
)

// At the usual rate, a look of one second dropped the last requests for three nodes, and so could not list the victims.
func TestTheRateLimitLeavesNothingOutOfAShortLook(t *testing.T) {
	const requestsForThreeNodes = 180
	var view run.DoctorOptions
	view.Source.QPS, view.Source.Window = 20, 10*time.Second
	if got := paced(view).Source; got.Burst != 0 {
		t.Errorf("a diagnosis with the usual window has the burst %d", got.Burst)
	}
	look := watchingView(view, proof.Proof{})
	if got := paced(look).Source; got.Burst < requestsForThreeNodes {
		t.Errorf("a look has the burst %d", got.Burst)
	}
	look.Source.QPS = 15
	if got := paced(look).Source; got.Burst != 0 || got.QPS*got.MinQueueWait.Seconds() < requestsForThreeNodes {
		t.Errorf("at a lowered rate, a look has the burst %d, and %s for its requests", got.Burst, got.MinQueueWait)
	}
}
