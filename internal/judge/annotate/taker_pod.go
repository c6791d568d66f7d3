package annotate

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/trace"
)

// A TakerWorkload is attached to a finding if its pod takes etcd's disk, and may be stopped.
type TakerWorkload struct{ Workload objects.Object }

// TraceTakers reads the workload whose pod takes etcd's disk. It follows [Problems], which names that pod.
func TraceTakers(j judge.Judge, r judge.Result, t *trace.Tracer) judge.Result {
	r.Findings = slices.Clone(r.Findings)
	for i := range r.Findings {
		f := &r.Findings[i]
		taker, found := checks.Attachment[Taker](*f)
		if !found || taker.StoppablePod() == "" {
			continue
		}
		namespace, name, _ := strings.Cut(taker.StoppablePod(), "/")
		if pod := t.Pod(namespace, name); pod != nil && f.Status.Bad() && isExpendable(pod) && !t.MayServe(pod) {
			f.Revise().Attach(TakerWorkload{t.WorkloadOf(pod)})
			r = j.Diagnose(r)
		}
	}
	return r
}

// isExpendable reports whether a pod runs, declares no port, and has no claim that it could leave half written.
func isExpendable(pod *corev1.Pod) bool {
	hasPort := func(c corev1.Container) bool { return len(c.Ports) > 0 }
	isClaim := func(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil }
	return pod.Status.Phase == corev1.PodRunning && !slices.ContainsFunc(pod.Spec.Volumes, isClaim) &&
		!slices.ContainsFunc(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), hasPort)
}
