package advise

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	etcdchecks "github.com/ktriage/ktriage/checks/etcd"
	hostchecks "github.com/ktriage/ktriage/checks/host"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge"
	"github.com/ktriage/ktriage/internal/judge/bottleneck"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/link"
)

// offerBottleneckRelief answers what the judge has found out about a slow etcd member.
func (Run) offerBottleneckRelief(f checks.Finding) []offer {
	isDefragOver, isLinkSlow := checks.HasAttachment[bottleneck.DefragmentationOver](f), checks.HasAttachment[bottleneck.SlowLink](f)
	next, hasNext := checks.Attachment[bottleneck.NextLeader](f)
	if !isDefragOver && !isLinkSlow && !hasNext {
		return nil
	}
	remedies := slices.Clone(f.Remedies)
	if isDefragOver {
		remedies = append(remedies, etcdchecks.DefragLessOften...)
	}
	switch move := repair.MoveLeader(next.Member); {
	case !hasNext:
	case f.Observation.Kind == condition.PacketLoss && len(remedies) > 0:
		remedies[len(remedies)-1].Then = true // it repairs the link by hand
		remedies = slices.Insert(remedies, 0, move)
	default:
		remedies = append(remedies, move)
	}
	if isLinkSlow {
		repairLink := repair.SlowLink
		repairLink.Then = hasNext
		remedies = append(remedies, etcdchecks.MeasureRTT, repairLink)
	}
	if isDefragOver || isLinkSlow {
		return slowMember.offers(remedies)
	}
	return slowLeader.offers(remedies)
}

// offerReconnect is for an API server whose etcd is back.
func (Run) offerReconnect(f checks.Finding) []offer {
	if !checks.HasAttachment[link.ServerIsBack](f) {
		return nil
	}
	_, node := diagnose.Locate(f)
	return etcdIsBack.offers([]checks.Remedy{{
		Title:  "restart kube-apiserver, so that it connects at once instead of in about two minutes",
		Action: &edit.File{Kind: edit.RestartComponent, Name: string(condition.APIServer)}, On: node, Risk: checks.Disruptive,
	}})
}

// offerRebuild is for a member that cannot start with the data that it has, whichever error it gives.
// The check's own rebuild stays, since it can have a condition.
func (r Run) offerRebuild(f checks.Finding) []offer {
	if !situation.ShowsDeadMember(f) {
		return nil
	}
	rebuilds := func(remedy checks.Remedy) bool {
		template, isTemplate := remedy.Action.(*command.Template)
		return strings.HasPrefix(remedy.Command, "{"+command.ReplaceMember().Word+"}") || isTemplate && template.Word == command.ReplaceMember().Word
	}
	if slices.ContainsFunc(r.offerOfCheck(f), func(o offer) bool { return slices.ContainsFunc(o.remedies, rebuilds) }) {
		return nil
	}
	return deadMember.offers([]checks.Remedy{hostchecks.RebuildFromPeers})
}

// offerRejoin is for a member that is cut off from a cluster which has a leader.
func (Run) offerRejoin(f checks.Finding) []offer {
	if !checks.HasAttachment[judge.Isolated](f) {
		return nil
	}
	return isolatedMember.offers(repair.IsolatedMember)
}
