package apiserver

import (
	_ "embed"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/extremes"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/model/access"
	"github.com/ktriage/ktriage/internal/model/function"
)

//go:embed stalled.md
var stalledDoc string

// Stalled compares the latency of ktriage's own requests with the API server's
// histograms, which start timing a request only once the process runs.
var Stalled = &checks.Check{
	ID:        "apiserver-stalled",
	Component: collectors.APIServer,
	Title:     "the API server responds as fast as its own metrics say",
	Doc:       stalledDoc,
	Observes:  condition.APIStalled,
	Needs:     []collectors.Any{apiserver.Latency, apiserver.Fairness, apiserver.Pings, apiserver.CPUWaits, apiserver.Attempts, access.Via, cluster.Version},
	Remedies: []checks.Remedy{
		checkNode,
		{Title: "time a request that needs no storage, also from another network", Command: "kubectl get --raw /livez/ping -v=6", Risk: checks.ReadOnly},
	},
	Run: stalled,
}

var checkNode = checks.Remedy{
	Title: "check CPU load, throttling and steal time", Command: "{ktriage doctor --node}", Risk: checks.ReadOnly, Where: effect.ControlPlaneNode,
}

const (
	// stallPause is counted on top of the fastest request, which stands for the network.
	stallPause  = time.Second
	stallCount  = 2 // one pause can be a retransmission
	stallSource = "heuristic"
	// longPause is a quarter of the SLO for writes, in seconds.
	longPause = writeSLO / 4
)

// ownRequests summarizes the response times of ktriage's requests, other than its pings.
type ownRequests struct {
	count, slow, pauses int
	fastest, slowest    time.Duration
}

func summarizeTimings(timings []collectors.Timing) ownRequests {
	own := ownRequests{count: len(timings), fastest: timings[0].Elapsed}
	for _, x := range timings {
		own.fastest, own.slowest = min(own.fastest, x.Elapsed), max(own.slowest, x.Elapsed)
	}
	own.slow, own.pauses = countPauses(timings, own.fastest+stallPause)
	return own
}

func (o ownRequests) took() string { return extremes.Durations(o.fastest, o.slowest) }

func stalled(p *checks.Pass) {
	t, _, _, metricsGap := recordedSlow(p)
	if len(p.APITimings()) == 0 {
		p.Nothing(t, "no request to the API server was timed")
		return
	}
	own := summarizeTimings(p.APITimings())
	pings, _ := checks.All(p, apiserver.Pings)       // older captures and short runs have none
	cpuWaits, _ := checks.All(p, apiserver.CPUWaits) // likewise
	longest := 0.0
	for _, pause := range budget.Pauses(pings, cpuWaits) {
		reportPause(p, pause)
		longest = max(longest, pause.Seconds)
	}
	attempts, _ := checks.One(p, apiserver.Attempts) // without them, no health check was seen
	hasHealthReport := len(attempts) > 0 && attempts[0].Gap == nil
	switch _, versionGap := checks.One(p, cluster.Version); {
	case !hasHealthReport && (hangs(versionGap) || (versionGap != nil && versionGap.Hop != "")): // apiserver-unreachable judges that
		p.Unknown(t, versionGap)
	case hangs(versionGap) && hangs(metricsGap) && own.slowest < stallPause:
		reportHang(p, t, attempts[0], versionGap)
	case own.pauses >= stallCount && longest < longPause: // a longer pause is a warning already, and names its instance
		compareWithHistograms(p, own, budget.StarvedShare(cpuWaits, t))
	case longest == 0:
		reportNoPauses(p, t, own, pings)
	}
}

func reportHang(p *checks.Pass, t collectors.Target, front apiserver.Attempt, versionGap *collectors.Gap) {
	health := "passes its health check"
	if !front.IsReady {
		health = "responds to its health check with a failure"
	}
	p.Critical(t, "API server %s, but even /version and /metrics time out", health).
		Quote(checks.Quote{Text: versionGap.Detail, Paraphrased: true}).Flag(condition.TimedOut).
		Note(checks.NoteReason, "requests probably wait for an APF seat or an authorization webhook").
		Remedy(checks.Remedy{
			Title: "run ktriage again with a kubeconfig for the group system:masters; that group bypasses APF and authorization webhooks",
			Risk:  checks.ReadOnly,
		}).
		Saw(cluster.Version, "attempt", versionGap.Detail, "a response", "").Flag(condition.Inferred)
}

// compareWithHistograms warns of slow requests that the API servers did not measure as slow.
func compareWithHistograms(p *checks.Pass, own ownRequests, starved float64) {
	t, recorded, all, gap := recordedSlow(p)
	switch slow := float64(own.slow); {
	case gap != nil:
		p.Unknown(t, gap)
	case recorded >= slow || 2*recorded*float64(own.count) > slow*all:
		p.Info(t, "ktriage's own requests took %s", own.took()).Note(checks.NoteDetail, "the server's metrics show slow requests too")
	case starved > 0:
		v := p.Warn(t, "the server is short of CPU, and %d of ktriage's %d reads took over 1s", own.slow, own.count).
			SawAmount(apiserver.Latency, "separate pauses", checks.CountOf(own.pauses), checks.CountOf(stallCount), stallSource).
			Measure(condition.Latency, own.slowest.Seconds())
		adviseMoreCPU(noteStarved(v, starved))
	case delayingPath(p) != "":
		reportPathDelay(p, t, "%d of ktriage's %d reads took over 1s", own.slow, own.count)
	default:
		measured := "no slow read"
		if recorded >= 1 {
			measured = "only " + checks.Count(recorded, "slow read")
		}
		v := p.Warn(t, "the API server or the path to it stalls: %d of ktriage's %d reads took over 1s (the slowest took %s)",
			own.slow, own.count, checks.Seconds(own.slowest.Seconds())).
			Note(checks.NoteReason, "the API server's own metrics show %s, so the delay probably occurs before it handles a request", measured).
			SawAmount(apiserver.Latency, "separate pauses", checks.CountOf(own.pauses), checks.CountOf(stallCount), stallSource).
			Measure(condition.Latency, own.slowest.Seconds()).Flag(condition.Inferred)
		if recorded < 1 {
			v.Flag(function.Mild) // nothing shows that other clients wait
		}
	}
}

// delayingPath names the proxy or tunnel that explains ktriage's slow requests. It is empty if there is none, or if the API
// servers may have measured slow reads themselves.
func delayingPath(p *checks.Pass) string {
	path, _ := checks.One(p, access.Via)
	if _, recorded, _, gap := recordedSlow(p); gap != nil || recorded >= 1 {
		return ""
	}
	return path.Intermediary()
}

// reportPathDelay is advice without a measurement, so that the diagnosis takes it for no delay of the API server.
func reportPathDelay(p *checks.Pass, t collectors.Target, format string, a ...any) {
	via := delayingPath(p)
	p.Info(t, "%s probably delays requests", via).WithEffect(format, a...).
		Note(checks.NoteReason, "the API server's own metrics show no slow read").
		Saw(access.Via, "intermediary", via, "", "").Flag(function.Mild).
		OnlyRemedy(checks.Remedy{Title: "repeat the run without " + via + ", for example on a node", Risk: checks.ReadOnly})
}

// reportNoPauses gives an OK, unless a single ping has waited.
func reportNoPauses(p *checks.Pass, t collectors.Target, own ownRequests, pings []collectors.Answer[apiserver.ResponseTimes]) {
	for _, server := range pings {
		if len(server.Value) > 0 && slices.Max(server.Value) >= (own.fastest+stallPause).Seconds() {
			p.Info(server.Target, "a trivial HTTP request waited %s", checks.Seconds(slices.Max(server.Value))).
				Note(checks.NoteExcuse, "too few pauses were seen to tell their cause")
			return
		}
	}
	p.OK(t, "no repeated pauses: ktriage's own requests took %s", own.took())
}

// reportPause leaves a short pause as advice. It becomes a problem if it makes requests slow.
func reportPause(p *checks.Pass, pause budget.Pause) {
	if !pause.IsAtServer() && delayingPath(p) != "" {
		reportPathDelay(p, pause.Target, "a trivial HTTP request waits %s on average", checks.Seconds(pause.Seconds))
		return
	}
	status := checks.Info
	if pause.Seconds >= longPause {
		status = checks.Warning
	}
	v := p.Judge(pause.Target, status, "the server pauses, probably for lack of CPU, so that even a trivial HTTP request waits %s on average", checks.Seconds(pause.Seconds)).
		SawAmount(apiserver.Pings, "mean wait", checks.SecondsOf(pause.Seconds), checks.SecondsOf(longPause), stallSource).
		Measure(condition.Mean, pause.Seconds).Measure(condition.Latency, pause.Seconds).Flag(condition.Inferred)
	if status != checks.Warning {
		v.Flag(function.Mild)
	}
	if !pause.IsAtServer() {
		v.Note(checks.NoteCaveat, "no other API server responded promptly, so the delay may be in ktriage's own network")
		return
	}
	if pause.Starved > 0 {
		noteStarved(v.WithCause("the server is short of CPU, so even a trivial HTTP request waits %s on average", checks.Seconds(pause.Seconds)), pause.Starved)
	}
	if pause.Sibling != "" {
		v.Note(checks.NoteReason, "the same request to the API server on %s waits only %s", pause.Sibling, checks.Seconds(pause.SiblingSeconds))
	}
	adviseMoreCPU(v.Flag(condition.Notable))
}

func noteStarved(v *checks.Verdict, share float64) *checks.Verdict {
	return v.Note(checks.NoteReason, "%s of its goroutines waited over 10ms for a CPU (go_sched_latencies_seconds)", checks.Percent(share))
}

func adviseMoreCPU(v *checks.Verdict) {
	v.OnlyRemedy(checkNode, checks.Remedy{
		Title: "remove any CPU limit from kube-apiserver, or move other work off its node", Risk: checks.Disruptive,
	})
	v.Observation.Says = condition.Suggests
}

func hangs(g *collectors.Gap) bool {
	return g != nil && g.Hop == "" && g.Kind == collectors.ResponseTimeout
}

// countPauses counts the slow requests, and the separate periods they waited in.
func countPauses(timings []collectors.Timing, limit time.Duration) (slow, pauses int) {
	var end time.Time
	for _, x := range timings {
		if x.Elapsed < limit {
			continue
		}
		slow++
		if x.At.Add(-x.Elapsed).After(end) {
			pauses, end = pauses+1, x.At
		}
	}
	return slow, pauses
}

// recordedSlow counts the reads and queue waits that the API servers themselves
// measured as slow, and all reads. The target is the instance, if there is only one.
func recordedSlow(p *checks.Pass) (t collectors.Target, n, all float64, gap *collectors.Gap) {
	add := func(l metrics.Latency) float64 {
		h := l.Window
		if l.Elapsed == 0 {
			h = l.Lifetime
		}
		above, _ := h.Above(stallPause.Seconds())
		n += above
		return h.Count
	}
	t = apiserver.Front
	instances, gap := checks.All(p, apiserver.Latency)
	for _, a := range instances {
		if len(instances) == 1 {
			t = a.Target
		}
		if a.Gap != nil {
			return t, 0, 0, a.Gap
		}
		all += add(a.Value.Single.All) + add(a.Value.Many.All)
		fairness, _ := checks.Of(p, apiserver.Fairness, a.Target)
		for _, level := range fairness.Levels {
			add(level.Wait)
		}
	}
	return t, n, all, gap
}
