package functions

import (
	"cmp"
	"slices"
	"time"

	"github.com/ktriage/ktriage/collectors/pods"
)

const (
	// inFlight is how long an attempt can be under way on a healthy cluster: twice the pod startup SLO of Kubernetes.
	inFlight = 10 * time.Second
	// sharedSettle replaces settle when several workloads fail alike. A kubelet tries a pod three times within it.
	sharedSettle = 30 * time.Second
)

// ofSeveralWorkloads reports whether the pods have different owners, so that no single pod template explains their failure.
func ofSeveralWorkloads(all []pods.Waiter) bool {
	workload := func(w pods.Waiter) string { return w.Namespace + "/" + cmp.Or(w.Owner.Name, w.Name) }
	return slices.ContainsFunc(all, func(w pods.Waiter) bool {
		// Each run of a CronJob has a Job of its own.
		sameCronJob := w.Owner.Kind == "Job" && all[0].Owner.Kind == "Job" && w.Namespace == all[0].Namespace
		return workload(w) != workload(all[0]) && !sameCronJob
	})
}

// longestWaiting returns the pod that began to wait first. There must be one.
func longestWaiting(all []pods.Waiter) pods.Waiter {
	return slices.MinFunc(all, func(a, b pods.Waiter) int { return a.Since.Compare(b.Since) })
}
