package session

import (
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/remediate"
)

// NeedsExec is the error of a plan that could not reach etcd directly, although --etcd-via exec may.
type NeedsExec struct{ Cause error }

func (n *NeedsExec) Error() string {
	return "etcd cannot be reached directly, because this machine has no client certificate for it or no route to it"
}

func (n *NeedsExec) Unwrap() error { return n.Cause }

// needsExec reports whether etcd runs in pods, and none of them has answered a direct request.
func (s *Session) needsExec(r *remediate.Recipe, snap *collectors.Snapshot) bool {
	if s.ViaExec || r.Kube || r == &remediate.MemberReplace {
		return false
	}
	access, _ := etcd.HowReached.One(snap)
	wasChosenByUser := access.Origin == etcd.Named || access.Store != "" || access.User != ""
	members, gap := etcd.Members.One(snap)
	if wasChosenByUser || gap != nil || members.Listed {
		return false
	}
	return slices.ContainsFunc(members.Members, func(m etcd.Member) bool { return m.Pod != "" && m.Waiting == "" })
}
