package collectors

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors/objects"
)

// The objects of --probe have CanaryLabel, and a name that starts with CanaryPrefix and the label's value.
const (
	CanaryLabel  = "ktriage.dev/canary"
	CanaryPrefix = "ktriage-canary-"
)

// isCanary reports whether an object is a probe's, or an Event about one. Facts get none of them:
// a canary that a quota refuses, or that a killed probe left, is no workload in trouble.
func isCanary(o objects.Object) bool {
	if !strings.HasPrefix(o.GetName(), CanaryPrefix) {
		return false
	}
	_, event := o.(*corev1.Event)
	return event || o.GetLabels()[CanaryLabel] != ""
}
