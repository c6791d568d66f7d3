package workloads

import "strings"

// predicates complete the start of what holds an object, so that it can follow the object's name. The first match counts.
var predicates = []struct{ start, completed string }{
	{"Terminating", "is Terminating"},
	{"paused", "is paused"},
	{"not finished yet", "has not finished yet"},
	{"not ", "is not "},
	{"an unsupported schedule", "has an unsupported schedule"},
	{"the metrics API ", "cannot scale because the metrics API "},
	{"scale target is inaccessible", "cannot access its scale target"},
	{"fewer healthy pods", "has fewer healthy pods"},
	{"unhealthy pods use up the budget", "is used up by unhealthy pods"},
	{"no eviction allowed though all pods", "allows no eviction, although all its pods"},
	{"below minimum availability", "is below minimum availability"},
	{"pods that are", "has pods that are"},
	{"nodes without its pod, whose creation may be refused", "has no pod on some nodes, perhaps because pod creation is refused"},
	{"misscheduled pods", "has misscheduled pods"},
	{"all of its ", "has all of its "},
	{"its Job ", "starts no new Job, because its Job "},
	{"no ", "has no "},
}

// predicateOf turns what holds an object into what is said of the object.
func predicateOf(by string) string {
	for _, p := range predicates {
		if rest, ok := strings.CutPrefix(by, p.start); ok {
			return p.completed + rest
		}
	}
	return "is blocked because " + by
}
