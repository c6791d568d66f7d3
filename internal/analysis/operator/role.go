package operator

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
)

// A Role is work that pods ask for by a name, and whose program no API object points to. Its value is the part of a
// workload's name or image by which such a program is known.
type Role string

// The roles.
const (
	Scheduler    Role = "schedul"       // the name is a pod's schedulerName
	DevicePlugin Role = "device-plugin" // the name is that of an extended resource
)

// requests lists the workloads of all namespaces that can play a role.
func (r Role) requests() []collectors.Request {
	if r == DevicePlugin {
		return []collectors.Request{collectors.ListOf("/apis/apps/v1/daemonsets")}
	}
	return []collectors.Request{collectors.ListOf("/apis/apps/v1/deployments"), collectors.ListOf("/apis/apps/v1/statefulsets")}
}

// stem returns the word of the lead's name that its workload is expected to have. That is "volcano" for the scheduler
// volcano-scheduler, and "nvidia" for the resource nvidia.com/gpu.
func (l Lead) stem() string {
	if l.Role == Scheduler {
		return strings.TrimSuffix(l.Name, "-scheduler")
	}
	domain, _, _ := strings.Cut(l.Name, "/")
	labels := strings.Split(domain, ".")
	return labels[max(0, len(labels)-2)]
}

// plays is positive for a workload that has the lead's role and name. Its own name counts for more than its namespace or image.
// A descheduler only evicts pods.
func (l Lead) plays(w Workload) int {
	hasRole := func(name string) bool {
		return strings.Contains(name, string(l.Role)) && !strings.Contains(name, "descheduler")
	}
	hasStem := func(name string) bool { return strings.Contains(name, l.stem()) }
	switch {
	case hasRole(w.Name) && hasStem(w.Name):
		return 3
	case !hasRole(w.Name) && !slices.ContainsFunc(w.images, hasRole):
		return 0
	case hasStem(w.Name):
		return 2
	case hasStem(w.Namespace), slices.ContainsFunc(w.images, hasStem):
		return 1
	}
	return 0
}
