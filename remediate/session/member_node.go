package session

import (
	"context"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/remediate/fileedit"
)

// A memberNode is the node on which a member is replaced.
type memberNode struct {
	root string
	note func(format string, args ...any)
}

// MemberStarting removes what keeps the kubelet from starting the new member. The step's own wait finds out whether it has started.
func (n memberNode) MemberStarting(ctx context.Context) {
	n.stopHungAPIServer(ctx)
	node := fileedit.Inspect(n.root)
	node.Note = n.note
	if err := node.AwaitReplacement(ctx, string(host.Etcd)); err != nil && ctx.Err() == nil {
		n.note("%v", err)
	}
}
