package budget

import (
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
)

const (
	// InStage is the attribute of a finding that names the stage of the API server which it is about.
	InStage condition.Key = "server-stage"
	// AtBackend flags a finding about a stage whose time is spent in another process, and so not on the API server's CPUs.
	AtBackend condition.Flag = "at-backend"
)

// A ServerStage describes one part of the API server's own time.
type ServerStage struct {
	Stage Stage
	// WebhookFlag names the kubeconfig of the stage's webhook. ConfigFlag names a file that may configure a backend.
	WebhookFlag, ConfigFlag string

	// Either filter is the stage's name among the request filters, or byName returns its histograms.
	filter string
	byName func(apiserver.OwnStages) map[string]metrics.Latency
	// isRemote is set if each name in byName stands for another process.
	isRemote   bool
	onlyWrites bool
}

// ServerStages begins with audit, because the number of audit events identifies its webhook better than time does the others.
var ServerStages = []ServerStage{
	{Stage: Audit, filter: "audit", WebhookFlag: "audit-webhook-config-file"},
	{Stage: Authentication, filter: "authentication", WebhookFlag: "authentication-token-webhook-config-file"},
	{Stage: Authorization, filter: "authorization", WebhookFlag: "authorization-webhook-config-file", ConfigFlag: "authorization-config"},
	{Stage: Plugins, byName: func(s apiserver.OwnStages) map[string]metrics.Latency { return s.Plugins }, onlyWrites: true},
	{Stage: KMS, byName: func(s apiserver.OwnStages) map[string]metrics.Latency { return s.KMS }, isRemote: true, ConfigFlag: "encryption-provider-config"},
	{Stage: Conversion, byName: func(s apiserver.OwnStages) map[string]metrics.Latency { return s.Conversions }, isRemote: true},
}

// Flags are an API server's flags. They are nil if they are not visible.
type Flags map[string]string

// FlagsOf returns the flags of an API server. For one that is known only by the kubeconfig's address, any instance's will do.
func FlagsOf(all []collectors.Answer[apiserver.Flags], t collectors.Target) Flags {
	for _, a := range all {
		if a.Gap == nil && (t.Name == "" || a.Target.Is(t)) {
			return a.Value.Set
		}
	}
	return nil
}

// Flag returns the flag that gives the stage a backend for which requests wait, or "" if none is set.
func (s ServerStage) Flag(flags Flags) string {
	switch {
	case s.Stage == Audit && !strings.HasPrefix(flags["audit-webhook-mode"], "blocking"): // the default is batch
		return ""
	case flags[s.WebhookFlag] != "":
		return s.WebhookFlag
	case flags[s.ConfigFlag] != "":
		return s.ConfigFlag
	}
	return ""
}

// A Wait is what an API server measured of one stage in the window.
type Wait struct {
	ServerStage
	// Seconds is the sum over all requests.
	Seconds float64
	// Where is the webhook's host, or the plugin, KMS provider or CustomResourceDefinition with most of the time. It may be empty.
	Where string
	// Calls are those of Where or, if that is empty, the requests that passed through the stage.
	Calls metrics.Histogram
}

// HasBackend reports whether the time is known to be spent in another process.
func (w Wait) HasBackend() bool { return w.Where != "" && (w.isRemote || w.filter != "") }

// Waits returns the stages that were measured in the window.
func Waits(own apiserver.OwnStages, requests apiserver.Stages, flags Flags) (waits []Wait) {
	hosts := maps.Clone(own.Webhooks)
	maps.DeleteFunc(hosts, func(_ string, h apiserver.WebhookHost) bool { return isAPIWebhook(h.Calls.Window, own, requests) })
	for _, s := range ServerStages {
		w := Wait{ServerStage: s}
		if s.byName != nil {
			w.addLongest(s.byName(own))
		} else {
			w.Calls = own.Filters[s.filter].Window
			w.Seconds = w.Calls.Sum
		}
		if mayHaveWebhook := flags == nil || s.Flag(flags) != ""; s.filter != "" && mayHaveWebhook {
			if host := w.webhookAmong(hosts, own.AuditEvents); host != "" {
				w.Where, w.Calls = host, hosts[host].Calls.Window
				delete(hosts, host)
			}
		}
		if w.Calls.Count > 0 {
			waits = append(waits, w)
		}
	}
	return waits
}

func (w *Wait) addLongest(byName map[string]metrics.Latency) {
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		h := byName[name].Window
		if w.Seconds += h.Sum; h.Sum > w.Calls.Sum {
			w.Where, w.Calls = name, h
		}
	}
}

// Heuristics for matching the client's metrics, which name only a host, with a stage.
const (
	// sameCalls is the factor by which two measurements of the same calls can differ, as some are in flight during a scrape.
	sameCalls = 1.25
	// sameTime is the factor by which a filter's time can differ from its webhook's. Requests with the same token share a
	// call, and a request has up to three audit events.
	sameTime = 4
)

// factor is how many times the larger of two numbers exceeds the smaller. It is infinite if either is zero.
func factor(a, b float64) float64 {
	if a <= 0 || b <= 0 {
		return math.Inf(1)
	}
	return max(a/b, b/a)
}

// isAPIWebhook reports whether the calls to a host are those of admission or conversion webhooks, which have their own metrics.
func isAPIWebhook(calls metrics.Histogram, own apiserver.OwnStages, requests apiserver.Stages) bool {
	known := slices.AppendSeq(slices.Collect(maps.Values(requests.Webhooks)), maps.Values(own.Conversions))
	return slices.ContainsFunc(known, func(l metrics.Latency) bool {
		return l.Window.Count > 0 && factor(l.Window.Mean(), calls.Mean()) <= sameCalls
	})
}

// webhookAmong returns the host whose calls took about as long as the filter, or "". A blocking audit webhook is also known
// by its one call for each event. That finds it if the audit policy omits RequestReceived, the only event that the filter times.
func (w Wait) webhookAmong(hosts map[string]apiserver.WebhookHost, auditEvents float64) (found string) {
	closest := float64(sameTime)
	for _, host := range slices.Sorted(maps.Keys(hosts)) {
		calls := hosts[host].Calls.Window
		if w.Stage == Audit && factor(calls.Count, auditEvents) <= sameCalls {
			return host
		}
		if f := factor(calls.Sum, w.Seconds); f < closest {
			found, closest = host, f
		}
	}
	return found
}

// notableStage is the mean time from which a stage of the API server is shown by itself, in seconds (heuristic).
const notableStage = 0.025

// WithWaits splits the API server's own time in a write or a read. Most stages have no verb in their metrics, so their time
// is divided among all requests in proportion to the time that those spend in the API server. For example, if only writes
// are audited, then reads have hardly any such time and get hardly any of the audit's.
func (b Budget) WithWaits(waits []Wait, requests apiserver.Stages) Budget {
	i := slices.IndexFunc(b.Parts, func(p StageTime) bool { return p.Stage == Server })
	if i < 0 || b.Parts[i].Seconds <= 0 {
		return b
	}
	sum := func(x Budget) float64 { return x.Count * x.Find(Server).Seconds }
	writes, reads := sum(OfRequests(b.Target, requests, Write)), sum(OfRequests(b.Target, requests, Read))
	all := max(writes+reads, sum(OfAllRequests(b.Target, requests)))
	var parts []StageTime
	for _, w := range waits {
		among := all
		if w.onlyWrites {
			among = writes
		}
		if among <= 0 || (w.onlyWrites && b.Work != Write) {
			continue
		}
		if seconds := b.Parts[i].Seconds * min(1, w.Seconds/among); seconds >= notableStage {
			parts = append(parts, StageTime{Stage: w.Stage, Seconds: seconds, Where: w.Where})
		}
	}
	if len(parts) > 0 {
		b.Parts = slices.Clone(b.Parts)
		b.Parts[i].Parts = fitted(b.Parts[i].Seconds, Handling, parts...)
	}
	return b
}

// IsMostOfServer reports whether a stage takes at least half of the API server's own time.
func (b Budget) IsMostOfServer(stage Stage) bool {
	seconds := b.Find(stage).Seconds
	return seconds > 0 && 2*seconds >= b.Find(Server).Seconds
}

// writeCost is how many times more CPU a write can take than a read of one object (heuristic).
const writeCost = 10

// OnlyWritesWait reports whether writes spend far more time in an API server than its reads take in all. A lack of CPU would delay both.
func OnlyWritesWait(writes, reads Budget) bool {
	return reads.Count > 0 && writes.Find(Server).Seconds > writeCost*reads.Seconds
}
