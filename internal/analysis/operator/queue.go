package operator

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/ktriage/ktriage/collectors"
)

// QueueGroup is the API group of Kueue, and the domain of its scheduling gates.
const QueueGroup = "kueue.x-k8s.io"

// A Queued is a Workload of Kueue that has no quota yet.
type Queued struct {
	Namespace, Name string
	// Message is that of its condition QuotaReserved.
	Message string
	// IsInadmissible is set if no wait can admit it, as when its queue does not exist. A stopped queue does not count.
	IsInadmissible bool
	Waited         time.Duration
}

// workloadList has the fields of Workloads that ktriage reads.
type workloadList struct {
	Items []struct {
		Metadata struct {
			Namespace string `json:"namespace"`
			Name      string `json:"name"`
		} `json:"metadata"`
		Status struct {
			Conditions []metav1.Condition `json:"conditions"`
		} `json:"status"`
	} `json:"items"`
}

// QueueFact returns the fact that reads the first Workloads of a namespace.
func QueueFact(namespace string) *collectors.Fact[[]Queued] {
	in := func(version string) string {
		return "kube:/apis/" + QueueGroup + "/" + version + "/namespaces/" + url.PathEscape(namespace) + "/workloads?limit=100"
	}
	return &collectors.Fact[[]Queued]{
		ID:      "operator.queue " + namespace,
		Targets: collectors.Single(everything),
		Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
			return []collectors.Request{{Verb: collectors.Get, URL: in("v1beta2"), Or: []string{in("v1beta1")}}}
		},
		Read: func(rs []collectors.Answered) ([]Queued, error) {
			return readQueued(rs[0].Body, cmp.Or(rs[0].Date, rs[0].At))
		},
	}
}

func readQueued(body []byte, now time.Time) (all []Queued, _ error) {
	var list workloadList
	if err := json.Unmarshal(body, &list); err != nil {
		return nil, fmt.Errorf("read Workloads: %w", err)
	}
	for _, w := range list.Items {
		c := meta.FindStatusCondition(w.Status.Conditions, "QuotaReserved")
		if c == nil || c.Status != metav1.ConditionFalse || meta.IsStatusConditionTrue(w.Status.Conditions, "Finished") {
			continue
		}
		all = append(all, Queued{
			Namespace:      w.Metadata.Namespace,
			Name:           w.Metadata.Name,
			Message:        quotation(c.Message),
			IsInadmissible: c.Reason == "Inadmissible" && !strings.HasSuffix(c.Message, " is stopped"),
			Waited:         max(0, now.Sub(c.LastTransitionTime.Time)),
		})
	}
	return all, nil
}

// IsQueueRequest reports whether a URL is that of [QueueFact].
func IsQueueRequest(url string) bool { return strings.HasPrefix(url, "kube:/apis/"+QueueGroup+"/") }

// ReduceWorkloads drops all that [QueueFact] does not read. A Workload has a copy of a pod template, with its environment.
func ReduceWorkloads(body []byte) []byte {
	var list workloadList
	if json.Unmarshal(body, &list) != nil {
		return nil
	}
	reduced, _ := json.Marshal(list) // it was just decoded
	return reduced
}
