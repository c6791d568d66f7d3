package remediate

import (
	"cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
)

const downID = "cure-member-down"

// gone demands that the subject is down for its peers, and not just out of reach from here.
func (g *gate) gone() *checks.Check {
	return g.subjectGuard(downID, "the member is down for its peers too", func(p *checks.Pass, s subjectState) {
		switch {
		case !s.original:
			p.OK(s.target, "was removed")
		case s.responds:
			p.Warn(s.target, "responds")
		default:
			g.reportPeerTraffic(p, s, !s.Started)
		}
	}, etcd.PeerMetrics)
}

// faulty demands that the local member is down or corrupt.
func (g *gate) faulty() *checks.Check {
	return g.subjectGuard("cure-member-faulty", "the member is down or corrupt", func(p *checks.Pass, s subjectState) {
		node, gap := checks.One(p, staticetcd.LocalNode)
		data, _ := checks.One(p, dataConsistency)
		switch evidence, dataGap := data.corruption(s.Member); {
		case gap != nil:
			p.Unknown(s.target, gap)
		case s.Listed && !s.original:
			p.Warn(s.target, "has been replaced since the plan was made")
		case s.responds && !node.Running:
			p.Warn(s.target, "responds, but does not run on this node")
		case node.Stopped:
			p.OK(s.target, "has been stopped")
		case !s.Listed && node.Running:
			p.Warn(s.target, "is running outside this cluster: see ktriage explain etcd-split-brain")
		case !s.Listed, s.Learner:
			p.OK(s.target, "has no vote")
		case !s.responds:
			g.reportPeerTraffic(p, s, !node.Running)
		case dataGap != nil:
			p.Unknown(s.target, dataGap)
		case evidence == "":
			p.Warn(s.target, "responds, and is not shown to be corrupt")
		default:
			p.OK(s.target, "%s", evidence)
		}
	}, staticetcd.LocalNode, dataConsistency, etcd.PeerMetrics)
}

// reportPeerTraffic passes a member from which no peer received anything. Only the leader's
// silence is evidence, since followers do not talk to each other.
func (g *gate) reportPeerTraffic(p *checks.Pass, s subjectState, knownDown bool) {
	peers, _ := checks.All(p, etcd.PeerMetrics)
	unseen := collectors.Gapf(collectors.Absent, "the leader's peer traffic was not observed")
	for _, peer := range peers {
		switch st, _ := checks.Of(p, etcd.Status, peer.Target); {
		case peer.Value.Heard[s.ID] > 0:
			p.Warn(s.target, "is unreachable from here but alive: %s receives Raft traffic from it", peer.Target.Name)
			return
		case st.IsLeader():
			knownDown = knownDown || peer.Value.Watched >= peerWindow/2
			unseen = cmp.Or(peer.Gap, unseen)
		}
	}
	if knownDown || g.plan.Options.AssumeDown {
		p.OK(s.target, "does not respond, and no peer reports traffic from it")
		return
	}
	p.Unknown(s.target, unseen.Prefix("only the leader's metrics show whether it is down: ").
		With("if you have confirmed that its etcd is not running, add --assume-down"))
}
