package apiserver

import (
	_ "embed"
	"fmt"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
)

//go:embed aborts.md
var abortsDoc string

// Aborts looks for requests that were cut off, and for handlers that hang on
// after their time or panic.
var Aborts = &checks.Check{
	ID:        "apiserver-aborts",
	Component: collectors.APIServer,
	Title:     "API servers do not abort requests",
	Doc:       abortsDoc,
	Observes:  condition.APITimeouts,
	Needs:     []collectors.Any{apiserver.AbortMetrics},
	Remedies: []checks.Remedy{
		{
			Title:   "find the aborted requests in the logs",
			Command: "{logs kube-apiserver} | grep -E 'Timeout or abort|apiserver panic|post-timeout' | tail -20",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "dump the goroutine stacks",
			Command: "kubectl get --raw '/debug/pprof/goroutine?debug=1' | head -200",
			Risk:    checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{abortsShareAt},
	Run:        aborts,
}

const (
	// No public source: the check ends at warning.
	// One cut-off proves nothing, as a client may cause it.
	abortsShare  = 0.01
	abortsSource = "heuristic"
)

var abortsShareAt = checks.NewThreshold("warn", checks.InRatio, abortsShare, "of the requests that are aborted", abortsSource)

func aborts(p *checks.Pass) {
	for t, a := range checks.Each(p, apiserver.AbortMetrics) {
		pending, panics := a.Late["pending"], a.Late["panic"]
		in := "in " + checks.Span(a.Elapsed)
		var v *checks.Verdict
		switch {
		case a.Elapsed == 0 && panics.Lifetime > 0:
			v = p.Info(t, "%s panicked after timing out since startup", checks.Count(panics.Lifetime, "request")).
				Note(checks.NoteCaveat, rateUnknown, a.Broken)
		case a.Elapsed == 0:
			v = p.OK(t, "%.0f of %s aborted since startup", a.Aborted.Lifetime, checks.Count(a.Requests.Lifetime, "request"))
		case panics.Window > 0:
			v = p.Warn(t, "%s panicked %s", checks.Count(panics.Window, "request"), in).Mark("panic")
		case metrics.Exceeds(a.Requests.Window, a.Aborted.Window, p.At(abortsShareAt)):
			v = p.Warn(t, "%.0f of %s aborted %s", a.Aborted.Window, checks.Count(a.Requests.Window, "request"), in).
				Note(checks.NoteReason, "%s", mostAborted(a)).Mark("aborted")
		case pending.Window > 0:
			v = p.Warn(t, "%s kept running after timing out %s", checks.Count(pending.Window, "request"), in).Mark("pending")
		case a.Aborted.Window > 0:
			v = p.Info(t, "%.0f of %s aborted %s", a.Aborted.Window, checks.Count(a.Requests.Window, "request"), in).
				Note(checks.NoteReason, "%s", mostAborted(a))
		default:
			v = p.OK(t, "no request aborted %s, %.0f since startup", in, a.Aborted.Lifetime)
		}
		aborted := checks.RatioOf(a.Aborted.Window/max(1, a.Requests.Window)).As("%.0f", a.Aborted.Window)
		v.SawAmount(apiserver.AbortMetrics, "cut off", aborted, checks.RatioOf(p.At(abortsShareAt)), abortsSource).
			SawAmount(apiserver.AbortMetrics, "hanging, panicked",
				checks.CountOf(pending.Window+panics.Window).As("%.0f, %.0f", pending.Window, panics.Window), checks.CountOf(0), abortsSource).
			Number("aborted", a.Aborted.Window).Number("pending", pending.Window)
	}
}

// mostAborted names what is cut off the most.
func mostAborted(a apiserver.Aborts) string {
	var top apiserver.Operation
	most := 0.0
	for o, g := range a.By {
		if g.Window > most || g.Window == most && most > 0 && o.String() < top.String() {
			top, most = o, g.Window
		}
	}
	if most == 0 {
		return ""
	}
	return fmt.Sprintf("the request that is aborted most often is %s (%s)", top, checks.Times(most))
}
