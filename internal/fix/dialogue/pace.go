package dialogue

import (
	"time"

	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/internal/run"
)

const (
	// wholeDiagnosis is more than the requests of a diagnosis of three nodes. The usual limit would spread those over six seconds.
	wholeDiagnosis = 300
	// usualQueueWait is how long a request may wait for its turn under the default window.
	usualQueueWait = 15 * time.Second
)

// paced keeps ktriage's own rate limit from delaying a short look, or from leaving requests out of it.
// The limit on requests in flight still protects the server, and a rate that the operator has lowered stays.
func paced(view run.DoctorOptions) run.DoctorOptions {
	if !view.Source.WindowSet || view.Source.Window > rateWindow {
		return view
	}
	view.Source.MinQueueWait = max(view.Source.MinQueueWait, usualQueueWait)
	if view.Source.QPS >= live.DefaultQPS {
		view.Source.Burst = wholeDiagnosis
	}
	return view
}
