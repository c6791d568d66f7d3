package healthy

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
)

// An Identity tells apart the clusters behind one address and CA, such as those of an access proxy. Older records have none.
type Identity struct {
	// UID is that of the namespace kube-system. It is absent if no run could read it.
	UID string `json:"uid,omitempty"`
	// Contexts are digests of the names of the kubeconfig contexts that have reached the cluster.
	Contexts []string `json:"contexts,omitempty"`
}

// IsZero reports whether nothing is known.
func (id Identity) IsZero() bool { return id.UID == "" && len(id.Contexts) == 0 }

// Contradicts reports whether both UIDs are known, and differ.
func (id Identity) Contradicts(other Identity) bool {
	return id.UID != "" && other.UID != "" && id.UID != other.UID
}

// Matches compares the UIDs or, if one is unknown, the contexts.
func (id Identity) Matches(other Identity) bool {
	if id.UID != "" && other.UID != "" {
		return id.UID == other.UID
	}
	return slices.ContainsFunc(id.Contexts, func(c string) bool { return slices.Contains(other.Contexts, c) })
}

// With adds what a later run knows about the same cluster.
func (id Identity) With(later Identity) Identity {
	contexts := slices.Concat(id.Contexts, later.Contexts)
	slices.Sort(contexts)
	return Identity{UID: cmp.Or(later.UID, id.UID), Contexts: slices.Compact(contexts)}
}

// ClusterUID is [cluster.UID] for ktriage's read-only role, which may list namespaces but not get one.
var ClusterUID = &collectors.Fact[string]{
	ID:      "healthy.cluster-uid",
	Doc:     "the UID of the kube-system namespace, from a list",
	Targets: collectors.Single(cluster.Self),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.List, URL: "kube:/api/v1/namespaces?fieldSelector=metadata.name%3Dkube-system"}}
	},
	Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[string] {
		var uid string
		return collectors.Folder[string]{
			Add: func(_ int, o objects.Object) {
				if o.GetName() == "kube-system" {
					uid = strings.Clone(string(o.GetUID()))
				}
			},
			Done: func([]collectors.Answered) (string, error) { return uid, nil },
		}
	},
}

// IsOfAnotherCluster judges a record without a UID by a PriorityClass that the API server creates when it first starts,
// and that cannot be deleted. A baseline is the user's choice. The record may be nil.
func (r *Record) IsOfAnotherCluster(now Setup) bool {
	if r == nil || r.Identity.UID != "" || r.Server != "" {
		return false
	}
	was, is := r.Setup.Find("PriorityClass", "system-node-critical", ""), now.Find("PriorityClass", "system-node-critical", "")
	unedited := func(p *Part) bool { return p != nil && p.By == "kube-apiserver" }
	return unedited(was) && unedited(is) && !was.Changed.Equal(is.Changed)
}
