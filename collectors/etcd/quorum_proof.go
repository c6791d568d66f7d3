package etcd

import (
	"bytes"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/leases"
)

// apiServerReads is whether the API server's own etcd check, a linearizable read, passes.
var apiServerReads = &collectors.Fact[bool]{
	ID:      "etcd.apiserver-check",
	Doc:     "whether the etcd check in the API server's /readyz passes",
	Targets: collectors.Single(Cluster),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: "kube:/readyz?verbose"}}
	},
	Read: func(rs []collectors.Answered) (bool, error) {
		return bytes.Contains(rs[0].Body, []byte("[+]etcd ok")) && !bytes.Contains(rs[0].Body, []byte("[-]etcd")), nil
	},
}

// recentWrite is how old a renewal may be at the last sample and still show
// that writes work now. Leaders renew every 2s by default.
const recentWrite = 5 * time.Second

// quorumProof is evidence from the Kubernetes API that etcd has quorum; empty
// if there is none, or if the members themselves give better evidence.
var quorumProof = &collectors.Fact[string]{
	ID:      "etcd.quorum-proof",
	Doc:     "a write or linearizable read through the API server that shows that etcd has quorum",
	Needs:   []collectors.Any{Members, Roles, ServerMetrics, quorumWitness},
	Targets: collectors.Single(Cluster),
	Derive: func(s *collectors.Snapshot, _ collectors.Target) (string, error) {
		m, gap := Members.One(s)
		if gap != nil {
			return "", gap
		}
		for _, x := range m.Members {
			role, gap := Roles.Of(s, x.Target())
			if sv, _ := ServerMetrics.Of(s, x.Target()); gap == nil && !role.HasLeader || sv.Lost.TargetFailed() {
				return "", nil
			}
		}
		proof, _ := quorumWitness.One(s)
		return proof, nil
	},
}

// quorumWitness is quorumProof whatever a single member says. It is empty if
// the quorum may have ended during the window.
var quorumWitness = &collectors.Fact[string]{
	ID:      "etcd.quorum-witness",
	Doc:     "a write or linearizable read through the API server, even if a member has no leader",
	Needs:   []collectors.Any{Members, ServerMetrics, apiServerReads, leases.Leases},
	Targets: collectors.Single(Cluster),
	Derive: func(s *collectors.Snapshot, _ collectors.Target) (string, error) {
		m, gap := Members.One(s)
		if gap != nil {
			return "", gap
		}
		// The API server says nothing about another etcd, or about another point in time.
		if m.Loose || m.Listed && m.Match != SameStore {
			return "", nil
		}
		for _, x := range m.Members {
			if sv, _ := ServerMetrics.Of(s, x.Target()); sv.HadLeader && !sv.HasLeader || sv.Lost.TargetFailed() {
				return "", nil
			}
		}
		if held, _ := leases.Leases.One(s); held.Before != nil {
			for _, l := range held.Leases {
				before, ok := held.Before.Find(l.Namespace, l.Name)
				if ok && l.Renewed.After(before.Renewed) && l.Age(held.At) <= recentWrite {
					return "Lease " + l.ID() + " was renewed during the window", nil
				}
			}
		}
		if ok, _ := apiServerReads.One(s); ok {
			return "the API server's etcd check passes", nil
		}
		return "", nil
	},
}
