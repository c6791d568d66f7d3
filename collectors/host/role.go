package host

import "github.com/ktriage/ktriage/collectors"

// EtcdRoleURL is answered by an EtcdRole.
const EtcdRoleURL = "host:/etcd-role"

// An EtcdRole is what the member list says of the node's etcd.
type EtcdRole struct {
	Learner bool `json:"learner"`
}

// RejoinedRole is the role of a member that a replacement has started. It has no target on other nodes.
var RejoinedRole = &collectors.Fact[EtcdRole]{
	ID:    "host.etcd-role",
	Doc:   "whether the node's replaced etcd member is still a learner",
	Needs: []collectors.Any{Nodes},
	Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
		if n, _ := Nodes.One(s); n.Recovery != nil && n.Recovery.Rejoined {
			return []collectors.Target{Self}, nil
		}
		return nil, nil
	},
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: EtcdRoleURL}}
	},
	Partial: true,
	Read:    answer[EtcdRole],
}
