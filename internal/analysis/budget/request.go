package budget

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/model/access"
)

func requestsIn(s *collectors.Snapshot, members Etcd) (all []Budget) {
	servers, _ := apiserver.RequestStages.Answers(s)
	pings, _ := apiserver.Pings.Answers(s)
	path, _ := access.Via.One(s) // without a kubeconfig there is no proxy
	cpuWaits, _ := apiserver.CPUWaits.Answers(s)
	pauses := withoutPathDelays(Pauses(pings, cpuWaits), path, servers)
	lines, _ := apiserver.CommandLines.Answers(s)
	for _, server := range servers {
		flags := FlagsOf(lines, server.Target)
		own, _ := apiserver.ServerStages.Of(s, server.Target)
		latencies, _ := apiserver.Latency.Of(s, server.Target)
		waits := Waits(own, server.Value, flags)
		store, hasSlowStore := FindSlowStore(latencies, server.Value, flags)
		for _, work := range []Work{Write, Read} {
			b := OfRequests(server.Target, server.Value, work)
			if server.Gap != nil || b.Count == 0 {
				continue
			}
			for i, p := range b.Parts {
				if p.Stage != Storage {
					continue
				}
				if hasSlowStore && work == Write { // the members are those of the main etcd
					b.Parts[i].Parts = store.split(p.Seconds)
					continue
				}
				call := min(p.Seconds, ClassOf(server.Value, work).Store.Window.Mean()) // a request may make several
				for _, inner := range members.split(call, work, entries(s, members, server.Target.Node)) {
					inner.Seconds *= p.Seconds / call
					b.Parts[i].Parts = append(b.Parts[i].Parts, inner)
				}
			}
			all = append(all, b.WithWaits(waits, server.Value).withPause(pauses))
		}
	}
	return all
}

// entries returns the members that an API server sends its requests to: the one on its node, as kubeadm has it, or all in turn.
func entries(s *collectors.Snapshot, e Etcd, node string) []Member {
	instances, _ := cluster.Instances.One(s)
	hasSeveral := slices.ContainsFunc(instances, func(i cluster.Instance) bool {
		return i.Role == cluster.RoleAPIServer && i.Node == node && strings.Contains(i.Flags["etcd-servers"], ",")
	})
	if own := e.On(node); own != nil && !hasSeveral {
		return []Member{*own}
	}
	return e.Members
}

// ClassOf returns the requests of a write or a read.
func ClassOf(s apiserver.Stages, work Work) apiserver.Class {
	if work == Write {
		return s.Writes
	}
	return s.Reads
}

// OfRequests splits an API server's writes or reads, without looking into etcd.
func OfRequests(t collectors.Target, s apiserver.Stages, work Work) Budget {
	class := ClassOf(s, work)
	whole := class.Whole.Window
	b := Budget{Work: work, Target: t, Count: whole.Count, Seconds: whole.Mean(), UsualSeconds: usual(class.Whole)}
	if whole.Count == 0 {
		return b
	}
	if median, ok := whole.Quantile(0.5); ok {
		b.MedianSeconds = round(median.Value)
	}
	admission, _ := s.Admission()
	if work == Read {
		admission = 0
	}
	queued, _ := s.Queued()
	if class.Own.Window.Count > 0 { // the histogram of the wait has no verb, and the SLI tells which requests waited
		queued = min(queued, max(0, whole.Sum-whole.Count*class.Own.Window.Mean()-admission))
	} else {
		queued *= whole.Count / max(whole.Count, s.Writes.Whole.Window.Count+s.Reads.Whole.Window.Count)
	}
	// An API server also asks etcd by itself, so only one call is certain to be the request's.
	stored := class.Store.Window.Mean() * min(1, class.Store.Window.Count/whole.Count)
	// A write may also read, or conflict and be repeated. That accounts for an unusual rest of the size of a call or two.
	rest := b.Seconds - stored - (queued+admission)/whole.Count
	isUnusual := b.UsualSeconds > 0 && rest > b.UsualSeconds
	if work == Write && isUnusual && rest <= 2*stored {
		surplus := func(c apiserver.Class) float64 { // one more call per write at most
			return c.Store.Window.Mean() * min(1, max(0, c.Store.Window.Count-c.Whole.Window.Count)/whole.Count)
		}
		stored += min(rest-b.UsualSeconds, surplus(s.Writes)+surplus(s.Reads))
	}
	b.Parts = requestParts(s, b.Seconds, queued/whole.Count, admission/whole.Count, stored)
	return b
}

// OfAllRequests splits the mean of all of an API server's requests but the long-running ones. It has no parts if the window
// has no request, or if the API server does not time its requests to etcd.
func OfAllRequests(t collectors.Target, s apiserver.Stages) Budget {
	whole := s.All.Whole.Window
	b := Budget{Target: t, Count: whole.Count, Seconds: whole.Mean()}
	if whole.Count == 0 || whole.Sum == 0 || s.All.Store.Lifetime.Count == 0 {
		return b
	}
	queued, _ := s.Queued()
	admission, _ := s.Admission()
	b.Parts = requestParts(s, b.Seconds, queued/whole.Count, admission/whole.Count, s.All.Store.Window.Sum/whole.Count)
	return b
}

// requestParts divides the mean time of a request. What the measured stages leave is the API server's own.
func requestParts(s apiserver.Stages, total, queued, admission, stored float64) []StageTime {
	_, level := s.Queued()
	_, webhook := s.Admission()
	return fitted(total, Server,
		StageTime{Stage: Queue, Seconds: queued, Where: level},
		StageTime{Stage: Admission, Seconds: admission, Where: webhook},
		StageTime{Stage: Storage, Seconds: stored})
}

// fewestUsual is how many earlier requests give a usual latency (heuristic).
const fewestUsual = 100

// usual is the median of the process's requests before the window, or 0. The mean would be that of its worst minutes.
func usual(l metrics.Latency) float64 {
	before := l.Lifetime.Sub(l.Window)
	if median, ok := before.Quantile(0.5); ok && before.Count >= fewestUsual {
		return min(median.Value, before.Mean())
	}
	return 0
}

// UsuallyHeld is the wait for webhooks and for a seat before the window. The medians bound it, since an earlier fault raises the means.
func UsuallyHeld(c apiserver.Class) float64 {
	if c.Own.Lifetime.Count == 0 {
		return 0
	}
	held := max(0, c.Whole.Lifetime.Sub(c.Whole.Window).Mean()-c.Own.Lifetime.Sub(c.Own.Window).Mean())
	if whole := usual(c.Whole); whole > 0 {
		return min(held, max(0, whole-usual(c.Own)))
	}
	return held
}
