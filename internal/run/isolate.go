package run

import (
	"cmp"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/advise/situation"
)

// isolate corrects a member's own view: if it finds no majority while the cluster has a leader, it is the one that is
// cut off. The check that reports that view sees only its node.
func (Spec) isolate(r Result) Result {
	proof := situation.LeaderSeen(r.Snapshot)
	for _, v := range r.Views {
		proof = cmp.Or(proof, situation.LeaderSeen(v.Snapshot))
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
			f.Remedies, f.OwnRemediesOnly = isolatedRemedies, true
			r.Findings[i] = f
		}
	}
	return r
}

var isolatedRemedies = []checks.Remedy{
	{
		Title:   "test the connection to a peer",
		Command: "timeout 5 openssl s_client -connect {address} </dev/null",
		Risk:    checks.ReadOnly,
		Where:   effect.Node,
	},
	{
		Title: "open the peer port in both directions, or repair the route; the member then catches up by itself",
		Risk:  checks.Disruptive,
	},
}
