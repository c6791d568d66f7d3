package controllers

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/pods"
)

// A Preemptor is a scheduled pod whose PriorityClass lets it evict others.
type Preemptor struct {
	ID                 string // "namespace/name"
	Workload           string // "Deployment namespace/name"; empty if it has no controller
	Class              string
	Priority           int32
	Created, Scheduled time.Time
}

// Preemptors lists those pods. It shares its list with Deleted.
var Preemptors = &collectors.Fact[[]Preemptor]{
	ID: "controllers.preemptors", Doc: "when each pod with a PriorityClass was created and scheduled",
	Needs: Deleted.Needs, Targets: Deleted.Targets, Ask: Deleted.Ask,
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[[]Preemptor] {
		var out []Preemptor
		return collectors.Folder[[]Preemptor]{
			Add: func(_ int, o objects.Object) {
				if x, ok := preemptor(o.(*corev1.Pod)); ok {
					out = append(out, x)
				}
			},
			Done: func([]collectors.Answered) ([]Preemptor, error) { return out, nil },
		}
	},
}

// preemptor leaves out system pods, which every new node gets.
func preemptor(p *corev1.Pod) (Preemptor, bool) {
	s := p.Spec
	if s.Priority == nil || s.PriorityClassName == "" || strings.HasPrefix(s.PriorityClassName, "system-") ||
		s.PreemptionPolicy != nil && *s.PreemptionPolicy == corev1.PreemptNever {
		return Preemptor{}, false
	}
	for _, c := range p.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionTrue {
			workload := ""
			if o := pods.OwnerOf(p); o.Kind != "" {
				workload = o.Kind + " " + p.Namespace + "/" + o.Name
			}
			return Preemptor{
				Workload: workload,
				ID:       p.Namespace + "/" + p.Name, Class: strings.Clone(s.PriorityClassName), Priority: *s.Priority,
				Created: p.CreationTimestamp.Time, Scheduled: c.LastTransitionTime.Time,
			}, true
		}
	}
	return Preemptor{}, false
}
