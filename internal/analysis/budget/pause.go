package budget

import (
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/model/access"
)

// Heuristics, in seconds where they are times.
const (
	// notablePause is more than a busy node adds to a request.
	notablePause = 0.03
	// lonePause is more than the jitter of a VPN, which delays the pings of all API servers alike.
	lonePause = 0.25
	// pauseFactor is how many times longer a pause is than what it is compared with.
	pauseFactor = 4
	// fewestPings show that a server responds promptly.
	fewestPings = 5
	// slowRead is Kubernetes' SLO for reading one object.
	slowRead = 1
	// An API server is short of CPU if starvedShare of its goroutines, and at least fewestStarved, wait for over longCPUWait.
	// In the lab, that share is up to 0.3% on a busy node, and 3.5% at a CPU limit.
	longCPUWait   = 0.01
	starvedShare  = 0.015
	fewestStarved = 20
)

// A Pause is the mean time for which an API server leaves a request unread.
type Pause struct {
	Target  collectors.Target
	Seconds float64
	// Sibling is an API server that responds promptly, with its own mean wait. Without one, the delay may be at ktriage's end.
	Sibling        string
	SiblingSeconds float64
	// Starved is the server's [StarvedShare].
	Starved float64
}

// IsAtServer reports whether a measurement rules out ktriage's own network.
func (p Pause) IsAtServer() bool { return p.Sibling != "" || p.Starved > 0 }

// StarvedShare returns the share of an API server's goroutines that waited long for a CPU, or 0 if that shows no shortage.
func StarvedShare(waits []collectors.Answer[metrics.Latency], t collectors.Target) float64 {
	for _, a := range waits {
		h := a.Value.Window
		if long, _ := h.Above(longCPUWait); a.Target.Is(t) && long >= max(fewestStarved, starvedShare*h.Count) {
			return long / h.Count
		}
	}
	return 0
}

// Pauses returns the API servers whose pings wait notably.
func Pauses(pings []collectors.Answer[apiserver.ResponseTimes], cpuWaits []collectors.Answer[metrics.Latency]) (pauses []Pause) {
	pings = slices.DeleteFunc(slices.Clone(pings), func(a collectors.Answer[apiserver.ResponseTimes]) bool { return a.Gap != nil })
	for _, server := range pings {
		p := Pause{Target: server.Target, Seconds: server.Value.MeanWait(), Starved: StarvedShare(cpuWaits, server.Target)}
		for _, other := range pings {
			wait := other.Value.MeanWait()
			if len(other.Value) >= fewestPings && pauseFactor*wait <= p.Seconds && (p.Sibling == "" || wait < p.SiblingSeconds) {
				p.Sibling, p.SiblingSeconds = other.Target.Name, wait
			}
		}
		standsOut := p.Sibling != "" || p.Seconds >= max(lonePause, pauseFactor*server.Value.Fastest())
		isJitter := p.Seconds < server.Value.Fastest() // a slow link delays every ping
		if p.Seconds >= notablePause && (p.Starved > 0 || (standsOut && !isJitter)) {
			pauses = append(pauses, p)
		}
	}
	return pauses
}

// withoutPathDelays drops the pauses that a proxy or tunnel explains. A pause remains if it is known to be at the server,
// or if any API server has measured a slow read itself.
func withoutPathDelays(pauses []Pause, path access.Path, servers []collectors.Answer[apiserver.Stages]) []Pause {
	hasSlowRead := func(a collectors.Answer[apiserver.Stages]) bool {
		slow, _ := a.Value.Reads.Whole.Window.Above(slowRead)
		return slow >= 1
	}
	if path.Intermediary() == "" || slices.ContainsFunc(servers, hasSlowRead) {
		return pauses
	}
	return slices.DeleteFunc(pauses, func(p Pause) bool { return !p.IsAtServer() })
}

// withPause adds what the API server's histograms miss.
func (b Budget) withPause(pauses []Pause) Budget {
	if i := slices.IndexFunc(pauses, func(p Pause) bool { return p.Target.Is(b.Target) }); i >= 0 {
		b.Seconds, b.Parts = b.Seconds+pauses[i].Seconds, slices.Insert(b.Parts, 0, StageTime{Stage: Unread, Seconds: pauses[i].Seconds})
	}
	return b
}
