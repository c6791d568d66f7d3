package situation

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/etcd"
)

// quorumSeen returns evidence from any source that a majority of an etcd's members works, or "". store names a
// separate etcd, or is empty for the main one.
func quorumSeen(s *collectors.Snapshot, all []checks.Finding, store string) string {
	if proof := LeaderSeen(s); proof != "" && store == "" {
		return proof
	}
	if f, ok := ruledOut(all, store, condition.EtcdNoLeader); ok {
		return f.Target.String() + " has a leader"
	}
	if _, ok := ruledOut(all, store, condition.QuorumLost); ok && !leaderless(all, store) {
		return "a majority of the members responds"
	}
	return ""
}

// leaderless reports whether a majority of an etcd's members responds and still cannot elect a leader.
func leaderless(all []checks.Finding, store string) bool {
	_, responds := ruledOut(all, store, condition.QuorumLost)
	return responds && slices.ContainsFunc(all, func(f checks.Finding) bool {
		o := f.Observation
		return o.Kind == condition.EtcdNoLeader && !o.Logged && f.Status == checks.Critical &&
			f.Target.Component == collectors.Etcd && etcd.MarkedStore(f.Marks) == store
	})
}

// ruledOut returns a finding that shows that an etcd does not have a condition.
func ruledOut(all []checks.Finding, store string, k condition.Kind) (checks.Finding, bool) {
	for _, f := range all {
		if o := f.Observation; o.Kind == k && o.State == condition.Absent && etcd.MarkedStore(f.Marks) == store {
			return f, true
		}
	}
	return checks.Finding{}, false
}

// LeaderSeen returns evidence that the main etcd has a leader, from a member or through an API server, or "".
func LeaderSeen(s *collectors.Snapshot) string {
	q, _ := etcd.Votes.One(s)
	switch {
	case q.Leader != "":
		return q.Leader + " has a leader"
	case q.Witness != "":
		return q.Witness
	case q.Reader != "":
		return q.Reader + " served a linearizable read"
	}
	if m, _ := etcd.Members.One(s); m.Loose || m.Listed && m.Match != etcd.SameStore {
		return "" // the API servers may be of another time, or use another etcd
	}
	ready, _ := apiserver.Readyz.Answers(s)
	for _, a := range ready {
		if a.Gap == nil && slices.Contains(a.Value.Passed, "etcd") {
			return "the etcd check of " + a.Target.String() + " passes"
		}
	}
	return ""
}
