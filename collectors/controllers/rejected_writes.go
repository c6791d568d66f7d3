package controllers

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/events"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// A RejectedWrite is a write that a controller keeps retrying for one object.
type RejectedWrite struct {
	Controller, Queue string
	Kind, Object      string // "Service", "namespace/name"
	Reason, Message   string // of the latest Event
	By                Refuser
	Name              string // of the webhook, policy or quota; of the user that lacks a permission
	Count             int
	First, Last       time.Time
}

// The refusers that are told apart for writes other than the creation of a pod.
const (
	ByConversion Refuser = "conversion" // a CRD's conversion webhook fails
	ByThrottling Refuser = "throttling" // API Priority and Fairness
)

// eventSources maps the built-in controllers that report failed writes as Events to their workqueues.
var eventSources = map[string]string{
	"deployment-controller": "deployment", "replicaset-controller": "replicaset", "job-controller": "job",
	"statefulset-controller": "statefulset", "daemonset-controller": "daemonset", "cronjob-controller": "cronjob",
	"endpoint-controller": "endpoint", "endpoint-slice-controller": "endpoint_slice",
	"horizontal-pod-autoscaler": "horizontalpodautoscaler", "persistentvolume-controller": "claims",
	"ephemeral_volume": "ephemeral_volume", "resource_claim": "resource_claim",
}

const (
	maxRejectedWrites = 1000
	rejectedAtLeast   = 3
	// maxRetry is a workqueue's longest back-off, 1000 s. An older Event is not mentioned.
	maxRetry = 17 * time.Minute
)

// RejectedWrites reads the warning Events, but only while objects wait for their
// controller: no cache serves that list.
var RejectedWrites = rejectedWrites(func(s *collectors.Snapshot) ([]collectors.Target, error) {
	work, _ := Work.One(s) // what is not known is no reason to list them
	endpoints, _ := Endpoints.One(s)
	cronJobs, _ := CronJobs.One(s)
	if endpoints.Behind+cronJobs.Behind == 0 &&
		!slices.ContainsFunc(work.Generations, func(b Backlog) bool { return b.Behind > 0 }) {
		return nil, collectors.Gapf(collectors.OutOfScope, "Events are read only if a controller lags or its writes fail")
	}
	return []collectors.Target{Controlled}, nil
}, Work, Endpoints, CronJobs)

// RejectedWritesNow is the same fact without that condition, for a follow-up.
var RejectedWritesNow = rejectedWrites(collectors.Single(Controlled))

// WritesFail reports whether a controller manager's requests were rejected in the
// window, other than by conflicts.
func WritesFail(s *collectors.Snapshot) bool {
	clients, _ := Elected.Client.Answers(s)
	for _, a := range clients {
		if n := a.Value.Codes; n["400"]+n["403"]+n["413"]+n["422"] > 0 {
			return true
		}
	}
	return false
}

// FewEvents is how many Events the API server filters without noticeable load.
const FewEvents = 5000

// WritesMayFail reports whether the warning Events are worth reading. A controller
// that backs off is rarely seen in the window, so a short list is always read.
func WritesMayFail(s *collectors.Snapshot) bool {
	servers, _ := apiserver.Requests.Answers(s)
	for _, a := range servers {
		for _, r := range a.Value.Rows {
			if r.Window >= 2 && r.Verb != "GET" && r.Verb != "LIST" && slices.Contains([]string{"400", "403", "422"}, r.Code) {
				return true
			}
		}
	}
	counts, _ := apiserver.ObjectCounts.Answers(s)
	return WritesFail(s) || slices.ContainsFunc(counts, func(a collectors.Answer[apiserver.Objects]) bool {
		n, known := a.Value.Counts["events"]
		return known && n <= FewEvents
	})
}

func rejectedWrites(
	targets func(*collectors.Snapshot) ([]collectors.Target, error), needs ...collectors.Any,
) *collectors.Fact[[]RejectedWrite] {
	return &collectors.Fact[[]RejectedWrite]{
		ID: "controllers.rejected-writes", Doc: "controllers' recurring Events about writes that the API server rejects",
		Needs: append(needs, cluster.Clock), Targets: targets, Fold: foldRejectedWrites,
		Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
			return []collectors.Request{{Verb: collectors.List, URL: "kube:/api/v1/events?fieldSelector=type%3DWarning"}}
		},
	}
}

func foldRejectedWrites(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[[]RejectedWrite] {
	now, gap := cluster.Now(s)
	by := map[string]RejectedWrite{}
	return collectors.Folder[[]RejectedWrite]{
		Add: func(_ int, o objects.Object) {
			e := o.(*corev1.Event)
			key := path.Join(e.Namespace, e.InvolvedObject.Kind, e.InvolvedObject.Name, e.Reason)
			if w, known := by[key]; isRejectedWrite(e) && (known || len(by) < maxRejectedWrites) {
				by[key] = w.add(e)
			}
		},
		Done: func([]collectors.Answered) (out []RejectedWrite, _ error) {
			if gap != nil {
				return nil, gap
			}
			for _, key := range slices.Sorted(maps.Keys(by)) {
				w := by[key]
				if w.Count >= rejectedAtLeast && now.Sub(w.Last) <= maxRetry {
					out = append(out, w)
				}
			}
			return out, nil
		},
	}
}

func sourceOf(e *corev1.Event) string { return cmp.Or(e.Source.Component, e.ReportingController) }

// isRejectedWrite leaves out the creation of pods, which Refused and RefusedPods cover.
func isRejectedWrite(e *corev1.Event) bool {
	says := func(s string) bool { return strings.Contains(e.Message, s) }
	createsPod := e.Reason == "FailedCreate" && e.InvolvedObject.Kind != "CronJob"
	if e.Type != corev1.EventTypeWarning || slices.Contains(notControllers, sourceOf(e)) || createsPod || says("is being terminated") {
		return false
	}
	if strings.HasPrefix(e.Reason, "FailedGet") || e.Reason == "FailedComputeMetricsReplicas" { // an autoscaler's reads
		return false
	}
	by, _ := rejecter(e.Message)
	// Another controller's Events also quote the errors of clouds and registries.
	return by != ByOther || says(" is forbidden: ") || says(" is invalid: ") || says(" too large") && eventSources[sourceOf(e)] != ""
}

// notControllers report on pods, which other checks cover.
var notControllers = []string{"", "kubelet", "default-scheduler"}

// rejecter is Classify for any request. Sources: k8s.io/apiextensions-apiserver, pkg/apiserver/conversion;
// k8s.io/apiserver, pkg/server/filters; k8s.io/apimachinery, pkg/api/errors.
func rejecter(message string) (Refuser, string) {
	if by, name := Classify(message); by != ByOther && by != ByPermission {
		return by, name
	}
	if class, e := interpret.Classify(message, "forbidden", string(ByPermission)); class != "" {
		return ByPermission, e["user"]
	}
	switch lower := strings.ToLower(message); {
	case strings.Contains(lower, "conversion webhook for "):
		return ByConversion, ""
	case strings.Contains(lower, "too many requests, please try again later"), strings.Contains(lower, "the server has received too many requests"):
		return ByThrottling, ""
	}
	return ByOther, ""
}

func (w RejectedWrite) add(e *corev1.Event) RejectedWrite {
	last, count := events.Last(e), e.Count
	if e.Series != nil {
		count = e.Series.Count
	}
	w.Count += max(1, int(count))
	if first := cmp.Or(e.FirstTimestamp.Time, e.EventTime.Time, last); w.First.IsZero() || first.Before(w.First) {
		w.First = first
	}
	if !last.Before(w.Last) {
		w.Controller, w.Queue = sourceOf(e), eventSources[sourceOf(e)]
		w.Kind, w.Object = e.InvolvedObject.Kind, path.Join(e.Namespace, e.InvolvedObject.Name)
		w.Reason, w.Message, w.Last = e.Reason, collectors.Quotation(e.Message), last
		w.By, w.Name = rejecter(e.Message)
	}
	return w
}
