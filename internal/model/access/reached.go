package access

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
)

// componentSchemes are those of the requests that only a component, a node or its log can answer.
// The others read the kubeconfig, resolve names or open connections, which also works with a proxy in the cluster's place.
var componentSchemes = []string{"kube", "apiserver", "pod+http", "pod+https", "etcd", "http", "host", "log"}

// Unreached returns why a run got no data from any component, or nil if it got some or did not ask for any.
// What anonymous clients may read does not count if the login or a proxy has stopped the other requests.
func Unreached(snapshots ...*collectors.Snapshot) *collectors.Gap {
	var hasPublicData bool
	var gaps []*collectors.Gap
	for _, s := range snapshots {
		for _, read := range s.Reads() {
			verb, address, _ := strings.Cut(string(read.Source), " ")
			scheme, path, _ := strings.Cut(address, ":")
			switch {
			case sendsNoCredentials(collectors.Verb(verb)), !slices.Contains(componentSchemes, scheme):
			case read.HasData && scheme == "kube" && isPublic(path):
				hasPublicData = true
			case read.HasData:
				return nil
			case read.Gap != nil && read.Gap.Reason != collectors.OutOfScope && (scheme == "kube" || scheme == "etcd"):
				gaps = append(gaps, read.Gap)
			}
		}
	}
	if len(gaps) == 0 {
		return nil
	}
	why := slices.MinFunc(gaps, func(a, b *collectors.Gap) int { return cmp.Compare(vagueness(a), vagueness(b)) })
	if hasPublicData && !isLockedOut(why) {
		return nil
	}
	return why
}

func isLockedOut(g *collectors.Gap) bool {
	return g.Reason == collectors.Unauthorized || g.Kind == collectors.ForeignResponse
}

// vagueness is lowest for the gap that best explains a whole run.
func vagueness(g *collectors.Gap) int {
	switch {
	case isLockedOut(g):
		return 0
	case g.Reason == collectors.NotAsked, g.Reason == collectors.Canceled:
		return 2
	}
	return 1
}

func sendsNoCredentials(verb collectors.Verb) bool {
	return verb == collectors.Greet || verb == collectors.Ping
}
