package remediate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

// MemberReplace rebuilds the local kubeadm member from the others.
var MemberReplace = Recipe{
	ID:    edit.ReplaceMember,
	Title: "rebuild this node's dead or corrupt etcd member",
	Doc: `Run it as root on the kubeadm node of the member, while the others have quorum. It saves
a snapshot, stops and removes the member, moves its data aside, adds it as a learner
and promotes it once it has caught up. It deletes nothing and needs no API server.
It refuses to join a cluster that lacks writes of the local database, unless
--discard-local-writes is given. After an interruption, run it again.`,
	Window: peerWindow,
	facts: func(o Options, at time.Time) []collectors.Any {
		return append(membershipFacts(o, at), staticetcd.LocalNode, memberDelays)
	},
	plan: planReplacement,
}

func planReplacement(p *planner) error {
	if store := etcd.SelectedStore(p.snap); store != "" {
		return refusef("", "the separate etcd for %s is selected, but %s belongs to the main one", store, staticetcd.Manifest)
	}
	node, gap := staticetcd.LocalNode.One(p.snap)
	if gap != nil {
		return refusef("run it with --dry-run on the member's node", "the node's etcd static pod is not known: %w", gap)
	}
	members, _ := etcd.Members.One(p.snap)
	subject := Subject{Name: node.Name, PeerURLs: node.URLs, Manifest: node.Digest, Stamp: p.Created.Format(staticetcd.StampLayout)}
	old, listed := subject.in(members)
	if listed {
		subject.ID = hex64(old.ID)
	}
	peers, err := p.peersAfter(node, subject, members)
	if err != nil {
		return err
	}
	responds := listed && !node.Stopped && p.status(old.Name).MemberID == old.ID
	why := "it is down"
	if responds && !old.Learner {
		data, _ := dataConsistency.One(p.snap)
		if why, gap = data.corruption(old); gap != nil && len(p.State.Down) == 0 && len(p.cutOff()) == 0 {
			return refusef("try again", "%s responds, and its data could not be compared: %w", old.Name, gap)
		} else if why == "" {
			return p.leaveAlone(old, data)
		}
	}
	if err := p.takeSubject(subject); err != nil {
		return err
	}
	if old.Learner && !node.Stopped && node.Running {
		p.promote(subject.ID)
		return nil
	}
	if err := p.snapshotFirst(); err != nil {
		return err
	}
	if responds && p.State.Leader == old.Name {
		to, err := p.successor(old.Name, "")
		if err != nil {
			return err
		}
		p.move(to, "stopping the leader would cause an election")
	}
	p.add(Step{
		Action: p.onSubject(StopMember),
		Why:    why + "; the kubelet must not restart it meanwhile",
		Effect: "an API server that uses only this member is down until the last step, and is restarted",
		Manual: "mv " + staticetcd.Manifest + " " + staticetcd.StoppedManifest,
		Undo:   "mv " + staticetcd.StoppedManifest + " " + staticetcd.Manifest,
	})
	p.removeSubject("a member that loses its Raft log must not keep its ID", "none: the next steps add it under a new ID")
	p.rejoin(node, staticetcd.InitialCluster(peers))
	p.promote("LEARNER_ID")
	if store := p.survey().Files.Store; p.Options.DiscardLocalWrites && store.Keys > 0 {
		p.note("writes that only %s has are given up", store.Name)
	} else if responds && !old.Learner {
		p.note("the majority's data is taken to be right: whatever only %s has remains only in its old data directory", old.Name)
	} else if caveat := p.survey().Caveat(); caveat != "" {
		p.note("%s", caveat)
	}
	if node.Unfinished.Kind == unfinished.Restore {
		p.note("afterwards finish the restore on this node; ktriage doctor --node shows how to continue")
	}
	if users := p.apiServersOf(old); len(users) > 0 {
		p.note("--etcd-servers of %s name this member; its URL does not change", checks.List(users, 5))
	}
	if responds || slices.Contains(p.State.Alarms, etcd.Corrupt) {
		p.note("afterwards restart each kube-apiserver that used this member: its watch cache may hold corrupt data")
	}
	return nil
}

// peersAfter returns the members after the replacement, if this node is the right one for it.
func (p *planner) peersAfter(node staticetcd.Node, s Subject, members etcd.Membership) ([]staticetcd.Peer, error) {
	for _, name := range p.Options.Members {
		if name != s.Name && name != s.ID && !s.Is([]string{name}) {
			return nil, refusef("run it on that member's node", "this node's member is %s, not %q", s.Name, name)
		}
	}
	peers := []staticetcd.Peer{node.Peer}
	for _, m := range members.Members {
		peer := staticetcd.Peer{Name: m.Name, URLs: m.PeerURLs}
		remove := "if that member is obsolete: ktriage fix " + string(edit.RemoveMember) + " --members " + hex64(m.ID)
		switch {
		case m.Started && s.Is(m.PeerURLs) != (m.Name == s.Name):
			return nil, refusef(remove, "the cluster has %s, but this node's manifest has %s",
				staticetcd.InitialCluster([]staticetcd.Peer{peer}), staticetcd.InitialCluster(peers[:1]))
		case s.Is(m.PeerURLs):
			continue
		case m.Learner || !m.Started:
			return nil, refusef(p.repairHint(m, recovery.Option{Why: remove}), "%s is being added to the cluster", m.Name)
		}
		if err := peer.Validate(); err != nil {
			return nil, &Refusal{Err: err}
		}
		peers = append(peers, peer)
	}
	return peers, nil
}

// leaveAlone handles a member that responds and is not shown to be corrupt.
func (p *planner) leaveAlone(m etcd.Member, data consistency) error {
	members, _ := etcd.Members.One(p.snap)
	switch agree, _ := data.agrees(); {
	case members.Voters() == 1:
		peers := recovery.Option{Why: "if this node should have other peers, run it on one of them, and see ktriage explain etcd-split-brain"}
		return refusef(recovery.Hint(append(p.survey().Elsewhere(), peers)...), "%s is the only voting member: there is no other to copy from", m.Name)
	case len(p.cutOff()) > 0:
		isolated := p.cutOff()[0]
		return refusef(recovery.Hint(recovery.Reconnect(staticetcd.Peer{Name: isolated.Name, URLs: isolated.PeerURLs})),
			"%s is running but cut off from its peers, which new data would not fix", isolated.Name)
	case len(p.State.Down) > 0:
		down, _ := p.firstDown()
		return refusef(p.repairHint(down), "this node's member %s responds; it is %s that does not", m.Name, checks.List(p.State.Down, 4))
	case slices.Contains(p.State.Alarms, etcd.Corrupt) || !agree:
		return refusef("ktriage doctor --deep shows which member differs; run it on that node",
			"the cluster has a CORRUPT alarm or unequal data, but %s does not differ from a majority", m.Name)
	}
	p.note("%s is a voting member and its KV hash equals the others'", m.Name)
	return nil
}

// cutOff lists the voters that respond but serve no linearizable reads.
func (p *planner) cutOff() (members []etcd.Member) {
	for _, v := range respondingVoters(p.snap) {
		if reads, gap := etcd.TimedReads.Of(p.snap, v.Target()); gap != nil || reads.LinearizableGap != nil {
			members = append(members, v.Member)
		}
	}
	return members
}

// rejoin adds the steps that bring the removed member back as an empty learner.
func (p *planner) rejoin(node staticetcd.Node, initialCluster string) {
	var moves, kept []string
	for _, dir := range node.StateDirs() {
		aside := staticetcd.Aside(dir, p.Subject.Stamp)
		moves, kept = append(moves, "mv "+command.Quote(dir)+" "+command.Quote(aside)), append(kept, aside)
	}
	p.add(Step{
		Action: p.onSubject(MoveData),
		Why:    "a new member must start without data",
		Manual: strings.Join(moves, " && "),
		Undo:   "the old data, if any, stays in " + strings.Join(kept, " and ") + " until you delete it",
	})
	p.add(Step{
		Action: p.onSubject(AddLearner),
		Why:    "a learner does not count towards quorum, so a failed start does no harm",
		Manual: p.survivorCtl().command("member", "add", node.Name, "--learner", "--peer-urls="+strings.Join(node.URLs, ",")),
		Undo:   p.survivorCtl().command("member", "remove", "LEARNER_ID"),
	})
	start := p.onSubject(StartMember)
	start.Args = map[string]string{ArgInitialCluster: initialCluster}
	p.add(Step{
		Action: start,
		Why:    "with its old flags, an empty member would fail or start a cluster of its own",
		Effect: "the leader sends it a database of " + checks.Bytes(p.status(p.Survivors()[0].Name).DBSize) +
			"; the node's API server and kubelet are restarted if they hang without this member",
		Manual: fmt.Sprintf("vi %[1]s && mv %[1]s %s   # set --initial-cluster=%s and --initial-cluster-state=existing",
			staticetcd.StoppedManifest, staticetcd.Manifest, initialCluster),
		Undo: "the original manifest stays in " + staticetcd.ManifestBackup(p.Subject.Stamp),
	})
}

func (p *planner) promote(id string) {
	p.add(Step{
		Action: p.onSubject(PromoteLearner),
		Why:    "only a voting member adds fault tolerance and serves an API server",
		Manual: p.survivorCtl().command("member", "promote", id),
		Undo:   "none: etcd cannot demote a member",
	})
}
