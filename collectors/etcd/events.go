package etcd

import (
	"path"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
)

// StoragePrefix returns the API servers' --etcd-prefix, or its default if their pods do not show one.
// A fact that uses it needs cluster.Instances.
func StoragePrefix(s *collectors.Snapshot) string {
	prefix := "/registry"
	pods, _ := cluster.Instances.One(s)
	for _, p := range pods {
		prefix = p.Flag("etcd-prefix", prefix)
	}
	return prefix
}

// EventKeys returns the key prefix of the Events of a namespace, or of all Events if that is empty.
func EventKeys(storagePrefix, namespace string) string {
	keys := path.Join("/", storagePrefix, "events") + "/"
	if namespace != "" {
		keys += namespace + "/" // path.Join would resolve ".."
	}
	return keys
}

// StoredEvents counts the Events of a namespace in each member's database, or all Events if the namespace is empty.
func StoredEvents(namespace string) *collectors.Fact[int64] {
	return &collectors.Fact[int64]{
		ID:      "etcd.events/" + namespace,
		Doc:     "how many Events each member stores",
		Needs:   []collectors.Any{Members, cluster.Instances},
		Targets: MemberTargets,
		Ask: func(s *collectors.Snapshot, t collectors.Target) []collectors.Request {
			return AskCount(s, t, EventKeys(StoragePrefix(s), namespace))
		},
		Read: ReadCount,
	}
}
