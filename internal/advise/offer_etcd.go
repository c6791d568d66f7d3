package advise

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	etcdchecks "github.com/ktriage/ktriage/checks/etcd"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/bottleneck"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/link"
)

// offerBottleneckRelief answers what the judge has found out about a slow etcd member.
func (Run) offerBottleneckRelief(f checks.Finding, o offer) offer {
	if checks.HasAttachment[bottleneck.DefragmentationOver](f) {
		o = only(o.own, etcdchecks.DefragLessOften)
	}
	next, hasNext := checks.Attachment[bottleneck.NextLeader](f)
	switch move := []checks.Remedy{repair.MoveLeader(next.Member)}; {
	case !hasNext:
	case f.Observation.Kind == condition.PacketLoss && len(o.own) > 0:
		o = o.after(move)
		o.own[len(o.own)-1].Then = true // it repairs the link by hand
	default:
		o.own = slices.Concat(o.own, move)
	}
	if checks.HasAttachment[bottleneck.SlowLink](f) {
		repairLink := repair.SlowLink
		repairLink.Then = hasNext
		o = only(o.own, []checks.Remedy{etcdchecks.MeasureRTT, repairLink})
	}
	return o
}

// offerReconnect is for an API server whose etcd is back.
func (Run) offerReconnect(f checks.Finding, o offer) offer {
	if !checks.HasAttachment[link.ServerIsBack](f) {
		return o
	}
	_, node := diagnose.Locate(f)
	return only([]checks.Remedy{{
		Title:  "restart kube-apiserver, so that it connects at once instead of in about two minutes",
		Action: &edit.File{Kind: edit.RestartComponent, Name: string(condition.APIServer)}, On: node, Risk: checks.Disruptive,
	}})
}

// offerRejoin is for a member that is cut off from a cluster which has a leader.
func (Run) offerRejoin(f checks.Finding, o offer) offer {
	if !checks.HasAttachment[judge.Isolated](f) {
		return o
	}
	return only(repair.IsolatedMember)
}
