package judge

import (
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/namespaces"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
)

// refuteDataLoss drops the loss that a new data directory suggests, if etcd still has the cluster's first objects.
// Captures of older versions have only the directory's time.
func (Judge) refuteDataLoss(r Result) Result {
	for _, view := range r.Viewpoints() {
		n, _ := host.Nodes.One(view)
		disks, _ := host.Storage.One(view)
		members, _ := etcd.Members.One(view)
		// An API server may list namespaces from its cache or from another etcd, so this member must have kube-system too.
		hasNamespace := members.Match == etcd.SameStore && len(members.Members) == 1 && members.Split == nil
		if disks.Etcd == nil || !hasNamespace || !r.wasCreatedBefore(disks.Etcd.Bootstrapped) {
			continue
		}
		r = r.drop("etcd still has the kube-system namespace from the node's setup", func(f checks.Finding) bool {
			_, node := diagnose.Locate(f)
			isLoss := f.Status.Bad() && f.Observation.Kind == c.DataLost && !f.Observation.Logged
			isAboutFlag := len(f.Values(c.FlagName)) > 0 // the next start would lose the data
			return isLoss && node == n.Name && !isAboutFlag && !f.Has(c.StartsEmpty)
		})
	}
	return r
}

// wasCreatedBefore reports whether the cluster's kube-system namespace is older than a time.
func (r Result) wasCreatedBefore(at time.Time) bool {
	return slices.ContainsFunc(r.Viewpoints(), func(view *collectors.Snapshot) bool {
		all, _ := namespaces.Stuck.One(view)
		return !all.SystemCreated.IsZero() && all.SystemCreated.Before(at)
	})
}
