package diagnose

import (
	"slices"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// otherViews lists, for a condition, those by which the same fault is seen elsewhere.
var otherViews = map[c.Kind]kinds{
	c.NodeNotReady:  {c.NodeLeaseStale},
	c.LeaseOrphaned: {c.LeaseNotRenewed},
	c.LeaseTaken:    {c.LeaseNotRenewed},
	c.NoSpaceAlarm:  {c.DBNearQuota},
	c.APINotReady:   {c.APINotLive},
	c.EtcdNoLeader:  {c.QuorumLost},
}

// IsOtherView reports whether view is the condition k under another name.
func IsOtherView(k, view c.Kind) bool { return slices.Contains(otherViews[k], view) }

// IsExit reports whether a condition says that a process has stopped, for good or until its restart.
func IsExit(k c.Kind) bool { return k == c.ProcessDown || slices.Contains(restarts, k) }

// restates reports whether an observation is the fault of its root as another source shows it, and not a consequence.
func (o *observation) restates(root *observation) bool {
	if IsOtherView(root.cause(), o.Kind) {
		return true
	}
	if o.Kind == c.WALFsyncSlow && slices.Contains(kinds{c.CPUStarved, c.CPUThrottled, c.MemberStalled, c.APIStalled}, root.Kind) {
		return true // the timer around an fsync measures the same pause
	}
	isSameCause := o.cause() == root.cause() && !trait.Has(o.cause(), trait.Heterogeneous)
	isSameProgram := len(o.programs) == 0 || len(root.programs) == 0 || root.includes(o.programs...)
	return isSameCause && (isSameProgram || o.Kind == root.Kind && !trait.Has(o.Kind, trait.PerProgram))
}
