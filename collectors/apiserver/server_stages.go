package apiserver

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/metrics"
)

// OwnStages is the time that an instance measures inside its own handling of requests. A map is empty if its metric is absent.
type OwnStages struct {
	// Filters has the time from the start of a filter to the start of the next, by names such as "authentication". It has no
	// verb, and includes watches. The filter "audit" covers only the event RequestReceived. The request durations include all
	// of this time, but not that of the event ResponseComplete. Source: k8s.io/apiserver, pkg/endpoints/filterlatency.
	Filters map[string]metrics.Latency
	// Plugins has the admission plugins by name, without the two that call webhooks.
	Plugins map[string]metrics.Latency
	// KMS has the encryptions and decryptions of stored objects, by the name of the KMS provider. Unlike the calls to the
	// plugin, these exclude health checks and the key rotation of KMS v2, for which no request waits.
	KMS map[string]metrics.Latency
	// Conversions has the successful calls to conversion webhooks, by CustomResourceDefinition.
	Conversions map[string]metrics.Latency
	// Webhooks has the calls to webhooks of any kind that are given by URL, by host and port.
	Webhooks map[string]WebhookHost
	// AuditEvents is how many audit events the window had.
	AuditEvents float64
	// HasFailedAPIWebhook is set if a call to an admission or conversion webhook has failed since startup.
	HasFailedAPIWebhook bool
}

// A WebhookHost is what an instance's HTTP client measured of one host.
type WebhookHost struct {
	Calls            metrics.Latency
	Answered, Failed metrics.Growth
}

const (
	filterDuration    = "apiserver_request_filter_duration_seconds"
	pluginDuration    = "apiserver_admission_controller_admission_duration_seconds"
	transformDuration = "apiserver_storage_transformation_duration_seconds"
	clientDuration    = "rest_client_request_duration_seconds"
	clientRequests    = "rest_client_requests_total"
	auditEvents       = "apiserver_audit_event_total"
)

// ServerStages keeps at most two labels of each histogram, which leaves a few hundred series.
var ServerStages = windowFact("apiserver.server-stages",
	"how long each instance's requests spent in authentication, authorization, audit, admission plugins, KMS and conversion",
	func(w metrics.Window) (OwnStages, error) { return readOwnStages(w), nil },
	slices.Concat(
		selects([]string{"filter"}, filterDuration),
		selects([]string{"name"}, pluginDuration),
		selects([]string{"transformer_prefix"}, transformDuration),
		selects([]string{"crd_name", "succeeded"}, conversionDuration),
		selects([]string{"host", "verb"}, clientDuration),
		selects([]string{"code", "host"}, clientRequests),
		selects([]string{"error_type"}, HookRejections...),
		selects(nil, hookOpenings...),
		selects(nil, auditEvents),
	)...)

func readOwnStages(w metrics.Window) OwnStages {
	// Each stage stands by itself, so a metric that Prometheus dropped must not hide the others.
	if w.Last = w.Last.OnMiss(nil); w.First != nil {
		w.First = w.First.OnMiss(nil)
	}
	s := OwnStages{
		Filters: metrics.Latencies(w, filterDuration, func(x metrics.Series) (string, bool) { return x.Get("filter"), true }),
		Plugins: metrics.Latencies(w, pluginDuration, func(x metrics.Series) (string, bool) {
			return x.Get("name"), !strings.HasSuffix(x.Get("name"), "AdmissionWebhook")
		}),
		KMS: metrics.Latencies(w, transformDuration, kmsProvider),
		Conversions: metrics.Latencies(w, conversionDuration, func(x metrics.Series) (string, bool) {
			return x.Get("crd_name"), x.Get("succeeded") == "true"
		}),
		Webhooks: webhookHosts(w),
	}
	s.AuditEvents, _ = w.Delta(auditEvents)
	rejected, _ := w.Last.Sum(w.Last.First(HookRejections...), metrics.Eq("error_type", "calling_webhook_error"))
	skipped, _ := w.Last.Sum(w.Last.First(hookOpenings...))
	unconverted, _ := w.Last.Sum(conversionDuration+"_count", metrics.Eq("succeeded", "false"))
	s.HasFailedAPIWebhook = rejected+skipped+unconverted > 0
	return s
}

// kmsProvider reads the name from a prefix such as "k8s:enc:kms:v2:vault:".
func kmsProvider(x metrics.Series) (string, bool) {
	rest, isKMS := strings.CutPrefix(x.Get("transformer_prefix"), "k8s:enc:kms:")
	_, name, _ := strings.Cut(rest, ":")
	return strings.TrimSuffix(name, ":"), isKMS
}

// webhookHosts leaves out Services, which only admission and conversion webhooks can name. It also leaves out the hosts
// that get other requests than POSTs, such as the API server's own loopback address.
func webhookHosts(w metrics.Window) map[string]WebhookHost {
	hosts := map[string]WebhookHost{}
	for host, l := range metrics.Latencies(w, clientDuration, func(x metrics.Series) (string, bool) { return x.Get("host"), true }) {
		others := w.Last.Series(clientDuration+"_count", metrics.Eq("host", host), metrics.Not("verb", "POST"))
		if host != "" && len(others) == 0 && !strings.Contains(host, ".svc:") {
			hosts[host] = WebhookHost{Calls: l}
		}
	}
	type outcome struct {
		host       string
		isAnswered bool
	}
	outcomes := metrics.Growths(w, clientRequests, func(x metrics.Series) (outcome, bool) {
		return outcome{x.Get("host"), strings.HasPrefix(x.Get("code"), "2")}, true // without a response, the code is "<error>"
	})
	for host, h := range hosts {
		h.Answered, h.Failed = outcomes[outcome{host, true}], outcomes[outcome{host, false}]
		hosts[host] = h
	}
	return hosts
}
