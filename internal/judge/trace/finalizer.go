package trace

import (
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/analysis/origin"
)

// finalizer names the webhooks that see the update with which a stopped pod loses its finalizer. One that adds to the
// pod's spec makes that update invalid. Only the audit log records whether one did.
func (t *Tracer) finalizer(f checks.Finding) (found []origin.Origin) {
	if f.Observation.Kind != c.FinalizerStuck || f.Subject.Kind != c.RefPod {
		return nil
	}
	pod, exists := t.get(podKind, f.Subject.Namespace, f.Subject.Name).(*corev1.Pod)
	if !exists {
		return nil
	}
	p := &admitted{Pod: pod, t: t}
	seesUpdate := func(h webhooks.Hook) bool {
		return h.Takes("", "pods", admissionv1.Update) && p.selectedBy(h.Namespaces, h.Objects)
	}
	for _, k := range []kind{mutatingWebhooks, validatingWebhooks} {
		verb := "refuse"
		if k == mutatingWebhooks {
			verb = "change"
		}
		for _, o := range t.list(k, "", "").items {
			hooks := webhooks.Of(o)
			if i := slices.IndexFunc(hooks, seesUpdate); i >= 0 {
				x := webhook(k, o, hooks[i].Name, "")
				x.Possible = true
				x.Effect = "may " + verb + " the update that removes the finalizer " + strings.Join(pod.Finalizers, ", ") + " from " + p.id()
				found = append(found, x)
			}
		}
	}
	return newestFirst(found)[:min(len(found), maxMutators)]
}
