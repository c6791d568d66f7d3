package run

import "testing"

// At the usual rate, a look of one second dropped the last requests for three nodes, and so could not list the victims.
func TestTheRateLimitLeavesNothingOutOfALook(t *testing.T) {
	const requestsForThreeNodes = 180
	opts := Options{QPS: 20}
	if burst, _ := opts.pace(); burst != 0 {
		t.Errorf("a diagnosis has the burst %d", burst)
	}
	opts.IsLook = true
	if burst, _ := opts.pace(); burst < requestsForThreeNodes {
		t.Errorf("a look has the burst %d", burst)
	}
	opts.QPS = 15
	if burst, wait := opts.pace(); burst != 0 || opts.QPS*wait.Seconds() < requestsForThreeNodes {
		t.Errorf("at a lowered rate, a look has the burst %d, and %s for its requests", burst, wait)
	}
}
