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
	Scheduler    Role = "scheduler"     // the name is a pod's schedulerName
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

// How well a workload fits a lead's role and name.
const (
	byNamespaceOrImage = iota + 1 // only a guess
	byOwnName
	byOwnNameAndRole
)

// commonStems are in the names of many workloads. A pod with the schedulerName kube-scheduler means the default one.
var commonStems = []string{"", "kube", "default", "scheduler"}

// plays says how well a workload fits the lead, or returns 0.
func (l Lead) plays(w Workload) int {
	hasRole := func(name string) bool { return hasWords(name, string(l.Role)) }
	hasStem := func(name string) bool { return hasWords(name, l.stem()) }
	switch {
	case slices.Contains(commonStems, l.stem()), !hasRole(w.Name) && !slices.ContainsFunc(w.images, hasRole):
		return 0
	case hasStem(w.Name) && hasRole(w.Name):
		return byOwnNameAndRole
	case hasStem(w.Name):
		return byOwnName
	case hasStem(w.Namespace), slices.ContainsFunc(w.images, hasStem):
		return byNamespaceOrImage
	}
	return 0
}

var separators = strings.NewReplacer("/", "-", ".", "-", ":", "-", "@", "-", "_", "-")

// hasWords reports whether a name or an image has a part as whole words.
func hasWords(name, part string) bool {
	return strings.Contains("-"+separators.Replace(name)+"-", "-"+separators.Replace(part)+"-")
}
