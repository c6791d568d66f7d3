package host

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/survivor"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

//go:embed etcd_no_leader.md
var etcdNoLeaderDoc string

// EtcdNoLeader checks that this node's etcd member has a leader.
var EtcdNoLeader = &checks.Check{
	ID:        "host-etcd-no-leader",
	Component: collectors.Host,
	Title:     "this node's etcd member has a leader",
	Doc:       etcdNoLeaderDoc,
	Observes:  condition.EtcdNoLeader,
	Needs:     []collectors.Any{host.Nodes, host.Health, host.Peers},
	Remedies:  noLeaderRemedies,
	Run:       etcdNoLeader,
}

var noLeaderRemedies = []checks.Remedy{
	{
		Title:   "check on each unreachable node whether etcd is down; if etcd has a leader there, the member on this node is isolated",
		Command: "{ktriage doctor --node}",
		Risk:    checks.ReadOnly,
		Where:   effect.Described,
	},
	{
		Title:   "read how to get the quorum back",
		Command: `ktriage explain etcd-quorum-lost`,
		Risk:    checks.ReadOnly,
	},
	{
		Title:   "verify a snapshot and print its restore runbook",
		Command: "{restore-runbook}",
		Risk:    checks.Safe,
	},
}

// lookingAtLostPeer returns noLeaderRemedies with the node of the first member that cannot be reached. A run over SSH can
// then take the place of that look, and may find a member that only has to be started.
func lookingAtLostPeer(peers []host.Peer) []checks.Remedy {
	remedies := slices.Clone(noLeaderRemedies)
	if i := slices.IndexFunc(peers, func(x host.Peer) bool { return x.Failed != "" && command.Usable(x.Name) }); i >= 0 {
		remedies[0].Where, remedies[0].On = effect.OtherNode, peers[i].Name
		remedies[0].Title = "check whether etcd is down, and likewise on any other unreachable node; if etcd has a leader there, this member is isolated"
	}
	return remedies
}

// awaitedMember applies if every member that has data is reachable, so that restoring a backup would lose writes for nothing.
// etcd cannot remove a member without quorum, so the way around the added one is a restore of the present data. started are
// the names of the members that have that data.
func awaitedMember(started []string) []checks.Remedy {
	remedies := []checks.Remedy{{
		Title: "start etcd on the added member with --initial-cluster-state=existing, which brings quorum back; " +
			"no data is lost, so do not go back to an older snapshot",
		Risk: checks.Disruptive,
	}}
	if restore, ok := survivor.Command(started, survivor.Copy); ok {
		remedies = append(remedies, checks.Remedy{
			Title:   "save this member's data, and print the commands that restore it without the added member",
			Command: restore, Risk: checks.Safe, Where: effect.Node,
		})
	}
	return remedies
}

func etcdNoLeader(p *checks.Pass) {
	n, ok := controlPlane(p)
	if !ok {
		return
	}
	t := roleTarget(p, host.Etcd)
	if !n.HasEtcd() {
		p.Nothing(t, "this node runs no etcd")
		return
	}
	es, gap := checks.One(p, host.Health)
	if gap != nil {
		p.Unknown(t, gap)
		return
	}
	for _, e := range es {
		if e.Role != host.Etcd || !strings.HasSuffix(e.URL, "/health") {
			continue
		}
		switch {
		case e.Status == 0:
			p.Unknown(t, collectors.Gapf(collectors.Unreachable, "%s: %s", e.URL, e.Failed)).On(condition.Etcd, "")
		case e.Status != 200 && interpret.EtcdNoLeader.In(e.Body):
			v := p.Critical(t, "the member is running but has no leader").
				Saw(host.Health, "answer", oneLine(e.Body), "", "etcd's /health").With(condition.Role, string(host.Etcd))
			if describePeers(p, v) {
				v.Blames(condition.QuorumLost)
				peers, _ := checks.One(p, host.Peers)
				onlyUnstarted, started := true, []string{n.ProcessName(host.Etcd)}
				for _, x := range peers {
					if x.Failed != "" {
						v.With(condition.Address, x.Addr)
						onlyUnstarted = onlyUnstarted && x.Name == ""
					} else {
						started = append(started, x.Name)
					}
				}
				if onlyUnstarted {
					v.OnlyRemedy(awaitedMember(started)...)
				} else {
					v.OnlyRemedy(survivor.Remedies(lookingAtLostPeer(peers), started, n.Name, survivor.Copy)...)
				}
			}
		case e.Status != 200:
			p.Unknown(t, collectors.Gapf(collectors.ServerError, "%s returned %d: %s",
				e.URL, e.Status, oneLine(e.Body))).On(condition.Etcd, "")
		default:
			p.OK(t, "etcd has a leader").Saw(host.Health, "answer", oneLine(e.Body), "", "")
		}
		return
	}
	p.Nothing(t, "etcd has no plain HTTP URL in --listen-metrics-urls")
}

// describePeers adds which of the other members cannot be reached. It reports whether they are so many that there can be no leader.
func describePeers(p *checks.Pass, v *checks.Verdict) (lost bool) {
	ps, gap := checks.One(p, host.Peers)
	if gap != nil || len(ps) == 0 {
		return false
	}
	var away []string
	for _, x := range ps {
		if x.Failed != "" {
			away = append(away, fmt.Sprintf("%s (%s: %s)", cmp.Or(x.Name, "a member that was added but never started"), x.Addr, x.Failed))
		}
	}
	all := len(ps) + 1
	most := all/2 + 1
	if len(away) == 0 {
		v.Note(checks.NoteDetail, "all peers accept connections")
		return false
	}
	there := all - len(away)
	if there >= most {
		v.Note(checks.NoteDetail, "%d of %d members accept connections", there, all)
	} else {
		v.WithCause("%s, as quorum needs %d of %d members and it can count on only %d", v.Cause, most, all, there)
	}
	v.Note(checks.NoteReason, "the member cannot reach %s", checks.List(away, 4))
	return there < most
}
