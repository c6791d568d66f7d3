package edit

import (
	"fmt"
	"hash/crc32"
	"strings"
)

// A Throttle confines some requests of one user to a small priority level of API Priority and Fairness.
type Throttle struct {
	User  string
	Verbs []string
	// Resource is a plural with its group, as "pods" or "widgets.example.com".
	Resource string
}

// Args returns the arguments of the command that makes the edit.
func (t *Throttle) Args() []string {
	return []string{"fix", "throttle", t.User, "--verbs=" + strings.Join(t.Verbs, ","), "--resource=" + t.Resource}
}

// Name returns the name of its FlowSchema and its priority level.
func (t *Throttle) Name() string {
	return fmt.Sprintf(throttlePrefix+"%08x", crc32.ChecksumIEEE(fmt.Append(nil, t.User, t.Verbs, t.Resource)))
}

// SystemUser reports whether a user belongs to Kubernetes, its distribution or its provider. Such a user is neither
// throttled nor stopped.
func SystemUser(user string) bool {
	if account, ok := strings.CutPrefix(user, "system:serviceaccount:"); ok {
		return strings.HasPrefix(account, "kube-system:") || strings.HasPrefix(account, "openshift-") || strings.HasPrefix(account, "gke-")
	}
	return strings.HasPrefix(user, "system:") || strings.HasPrefix(user, "eks:") || user == "aksService"
}

const throttlePrefix = "throttle-"

// IsThrottle reports whether a priority level is named like those that a [Throttle] creates.
func IsThrottle(level string) bool { return strings.HasPrefix(level, throttlePrefix) }
