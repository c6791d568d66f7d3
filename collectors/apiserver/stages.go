package apiserver

import (
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// A Class is the writes of an instance, its reads of one object, or all of its requests.
type Class struct {
	// Whole is their duration. Own is that without the wait for webhooks and for a seat, and is empty before 1.23.
	Whole, Own metrics.Latency
	// Store is the duration of the requests to etcd that belong to the class.
	Store metrics.Latency
}

// Stages is how long an instance's requests spent in each stage.
type Stages struct {
	Writes, Reads Class
	// All is every request but the long-running ones, so it includes lists. Its Own is empty, and its Store includes what the
	// instance asks of etcd by itself.
	All Class
	// Queues has the APF wait by priority level, and Webhooks the calls by webhook.
	Queues   map[string]metrics.Latency
	Webhooks map[Hook]metrics.Latency
}

// Admission returns the seconds that requests waited for webhooks in the window, and the webhook with most of them.
// Mutating webhooks are called in series, and validating ones at once.
func (s Stages) Admission() (seconds float64, slowest string) {
	parallel := 0.0
	for hook, l := range s.Webhooks {
		if hook.Type == "validating" {
			parallel = max(parallel, l.Window.Sum)
		} else {
			seconds += l.Window.Sum
		}
	}
	return seconds + parallel, longest(s.Webhooks, func(h Hook) string { return h.Name })
}

// Queued returns the seconds that requests waited for a seat in the window, and the priority level with most of them.
func (s Stages) Queued() (seconds float64, slowest string) {
	for _, l := range s.Queues {
		seconds += l.Window.Sum
	}
	return seconds, longest(s.Queues, func(level string) string { return level })
}

// longest names the key with most time in the window, or returns "" if none has any.
func longest[K comparable](latencies map[K]metrics.Latency, name func(K) string) (slowest string) {
	most := 0.0
	for k, l := range latencies {
		if l.Window.Sum > most || (l.Window.Sum == most && name(k) < slowest) {
			most, slowest = l.Window.Sum, name(k)
		}
	}
	return slowest
}

// RequestStages counts no reviews or aggregated APIs among the writes and reads, because those store nothing.
var RequestStages = windowFact("apiserver.request-stages", "how long each instance's writes and reads spent in APF queues, admission webhooks and etcd",
	func(w metrics.Window) (Stages, error) {
		if !w.Has(durationFamily) && !w.Has(sliFamily) {
			return Stages{}, collectors.AbsentMetric(durationFamily)
		}
		return readStages(w), nil
	},
	stageMetrics...)

var stageMetrics = append(selects([]string{"verb", "group", "subresource"}, durationFamily, sliFamily, sloFamily),
	metrics.Select{Name: waits, By: []string{"priority_level"}}, metrics.Select{Name: storeFamily, By: []string{"operation"}},
	metrics.Select{Name: hookDuration, By: []string{"name", "type"}})

func readStages(w metrics.Window) Stages {
	const writes, reads = true, false
	classOf := func(x metrics.Series) (isWrite, ok bool) {
		o := Operation{Verb: x.Get("verb")}
		if isWrite = o.Write(); !isWrite && o.Verb != "GET" {
			return false, false
		}
		o.Group, o.Subresource = x.Get("group"), x.Get("subresource")
		o.Resource = "any" // the series are not split by it
		return isWrite, o.Stored() && !strings.HasPrefix(o.Subresource, "/")
	}
	own, whole := metrics.Latencies(w, w.Last.First(sliFamily, sloFamily), classOf), metrics.Latencies(w, durationFamily, classOf)
	if !w.Has(durationFamily) {
		whole = own
	}
	store := func(operations ...string) metrics.Latency {
		l, _ := w.Latency(storeFamily, metrics.Eq("operation", operations...))
		return l
	}
	var all Class
	all.Whole, _ = w.Latency(durationFamily, func(x metrics.Series) bool { return !operationOf(x).LongRunning() })
	all.Store, _ = w.Latency(storeFamily)
	return Stages{
		All:      all,
		Writes:   Class{Whole: whole[writes], Own: own[writes], Store: store(writeOps...)},
		Reads:    Class{Whole: whole[reads], Own: own[reads], Store: store(readOps...)},
		Queues:   metrics.Latencies(w, waits, func(x metrics.Series) (string, bool) { return x.Get("priority_level"), true }),
		Webhooks: webhookCalls(w),
	}
}

func webhookCalls(w metrics.Window) map[Hook]metrics.Latency {
	return metrics.Latencies(w, hookDuration, func(x metrics.Series) (Hook, bool) { return hookOf(x), true })
}
