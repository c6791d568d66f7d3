package edit

import (
	"slices"
	"strings"
)

// restrictContainer exists only on the command line. It stands for the changes that let the container Name of a workload meet
// the Pod Security level restricted, which would fill six lines.
const restrictContainer Op = "restrict"

func containersPath(resource string) string {
	if name, _, _ := strings.Cut(strings.ToLower(resource), "."); slices.Contains([]string{"cronjob", "cronjobs", "cj"}, name) {
		return "spec.jobTemplate." + PodTemplate + ".spec.containers"
	}
	return PodTemplate + ".spec.containers"
}

func restrictions(resource, container string) []Change {
	context := containersPath(resource) + "[name=" + container + "].securityContext."
	return []Change{
		{Op: Set, Name: context + "allowPrivilegeEscalation", Value: "false"},
		{Op: Set, Name: context + "capabilities.drop", Value: "[ALL]"},
		{Op: Set, Name: context + "runAsNonRoot", Value: "true"},
		{Op: Set, Name: context + "seccompProfile.type", Value: "RuntimeDefault"},
	}
}

// expandRestrictions replaces each restrictContainer with its changes.
func expandRestrictions(resource string, changes []Change) (expanded []Change) {
	for _, c := range changes {
		if c.Op == restrictContainer {
			expanded = append(expanded, restrictions(resource, c.Name)...)
		} else {
			expanded = append(expanded, c)
		}
	}
	return expanded
}

// abbreviateRestrictions reverses expandRestrictions, for each container that gets all of the changes.
func abbreviateRestrictions(resource string, changes []Change) (short []Change) {
	var covered []Change
	for _, c := range changes {
		container, _, _ := strings.Cut(strings.TrimPrefix(c.Name, containersPath(resource)+"[name="), "]")
		all := restrictions(resource, container)
		isWhole := slices.Contains(all, c) && !slices.ContainsFunc(all, func(r Change) bool { return !slices.Contains(changes, r) })
		switch {
		case slices.Contains(covered, c):
		case isWhole:
			short, covered = append(short, Change{Op: restrictContainer, Name: container}), append(covered, all...)
		default:
			short = append(short, c)
		}
	}
	return short
}
