package bottleneck

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/model/budget"
)

// A leaderMove names its successor, so that pasting it again cannot give the leadership back.
type leaderMove struct{ to string }

func (m *leaderMove) Args() []string { return []string{"fix", "etcd-move-leader", "--to", m.to} }

// moveLeader returns the step that makes the follower with the best disk and peer RTT the leader. There is none unless all were
// sampled, or if that follower would be slow too.
func (w *weighing) moveLeader() []checks.Remedy {
	followers := slices.DeleteFunc(slices.Clone(w.Etcd.Members), func(m budget.Member) bool { return m.IsLeader })
	if len(followers) < 2 || slices.ContainsFunc(followers, func(m budget.Member) bool { return m.Fsync.Window.Count == 0 }) {
		return nil
	}
	var names []string
	for _, m := range followers {
		names = append(names, m.Name)
	}
	best := w.Etcd.NextLeader(names, "")
	if w.Etcd.LeadsSlowly(best) {
		return nil
	}
	return []checks.Remedy{{Title: "move etcd's leadership off this member as a stopgap", Action: &leaderMove{best}, Risk: checks.Disruptive}}
}
