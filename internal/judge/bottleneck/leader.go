package bottleneck

import (
	"slices"

	"github.com/ktriage/ktriage/internal/model/budget"
)

// nextLeader returns the follower with the best disk and peer RTT.
// It returns "" unless all followers were sampled, or if that follower would be slow too.
func (w *weighing) nextLeader() string {
	followers := slices.DeleteFunc(slices.Clone(w.Etcd.Members), func(m budget.Member) bool { return m.IsLeader })
	if len(followers) < 2 || slices.ContainsFunc(followers, func(m budget.Member) bool { return m.Fsync.Window.Count == 0 }) {
		return ""
	}
	var names []string
	for _, m := range followers {
		names = append(names, m.Name)
	}
	best := w.Etcd.NextLeader(names, "")
	if w.Etcd.LeadsSlowly(best) {
		return ""
	}
	return best
}
