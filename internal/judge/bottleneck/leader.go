package bottleneck

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/budget"
)

// nextLeader returns the follower with the best disk and peer RTT. Of those that differ only by noise, it is the first by name,
// so that ktriage fix finds the plan of an earlier report again.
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
	withoutLeader := budget.Etcd{Members: followers, Links: w.Etcd.Links} // its slow link would hide their differences
	best := w.Etcd.NextLeader(names, withoutLeader.NextLeader(names, slices.Min(names)))
	if w.Etcd.LeadsSlowly(best) {
		return ""
	}
	return best
}

// offerNextLeader names a successor for a leader whose node is the only one that loses packets.
func (w *weighing) offerNextLeader(losses []int) {
	if len(losses) != 1 {
		return
	}
	f := w.findings[losses[0]]
	isLocated := !f.Has(c.Inferred) && f.Observation.Says != c.Suggests
	leader := w.Etcd.On(nodeOf(f))
	if !isLocated || leader == nil || !leader.IsLeader {
		return
	}
	w.nameNextLeader(w.edit(losses[0]))
}

// nameNextLeader attaches the faster leader to a finding, if there is one.
func (w *weighing) nameNextLeader(v *checks.Verdict) {
	if next := w.nextLeader(); next != "" {
		v.Attach(NextLeader{next})
	}
}
