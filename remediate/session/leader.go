package session

import (
	"slices"

	"github.com/ktriage/ktriage/remediate"
)

// TouchesLeader reports whether a plan pauses the etcd leader or transfers leadership.
func TouchesLeader(p *remediate.Plan) bool {
	return slices.ContainsFunc(p.Steps, func(s remediate.Step) bool {
		return s.Action.Kind == remediate.MoveLeader ||
			s.Action.Kind == remediate.Defragment && s.Action.Target.Name == p.State.Leader
	})
}
