package judge

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/etcd"
)

// Isolated is attached to the finding of an etcd member that is cut off from a cluster which has a leader.
type Isolated struct{}

// isolate corrects a member's own view: if it finds no majority while the cluster has a leader, it is the one that is
// cut off. The check that reports that view sees only its node.
func (Judge) isolate(r Result) Result {
	proof := LeaderSeen(r.Snapshot)
	for _, v := range r.Views {
		proof = cmp.Or(proof, LeaderSeen(v.Snapshot))
	}
	if proof == "" {
		return r
	}
	r.Findings = slices.Clone(r.Findings)
	for i, f := range r.Findings {
		if o := f.Observation; o.Kind == condition.EtcdNoLeader && o.Blames == condition.QuorumLost && !o.Logged {
			f.Revise().WithDescription(checks.Description{Subject: f.Subject}).
				WithCause("this etcd member is isolated and has no leader, although %s", proof).
				Note(checks.NoteReason, "the member cannot reach %s", checks.List(f.Values(condition.Address), 4))
			f.Observation.Blames = ""
			f.Revise().Attach(Isolated{})
			r.Findings[i] = f
		}
	}
	return r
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
