package remediate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/edit"
)

// The kinds of a membership change. Each is idempotent, and its guards accept the
// state after it as well as the state before, so a killed run simply repeats it.
const (
	StopMember     Kind = "etcd.stop-member"
	RemoveMember   Kind = "etcd.remove-member"
	DisarmCorrupt  Kind = "etcd.disarm-corrupt"
	MoveData       Kind = "etcd.move-data"
	AddLearner     Kind = "etcd.add-learner"
	StartMember    Kind = "etcd.start-member"
	PromoteLearner Kind = "etcd.promote-learner"
)

// The arguments of StartMember.
const (
	ArgInitialCluster = "initialCluster"
	ArgStartupTime    = "startupTime" // how long the kubelet must let the learner run; set when the step begins
)

// A Subject is the member that a plan removes or replaces. The others are the survivors.
type Subject struct {
	Name     string   `json:"name"`
	PeerURLs []string `json:"peerURLs"`
	ID       string   `json:"id,omitempty"`       // at planning; empty if it had been removed already
	Manifest string   `json:"manifest,omitempty"` // SHA-256 of its static pod manifest, for a replacement
	Stamp    string   `json:"stamp,omitempty"`    // names the backups of a replacement
}

// Is reports whether peer URLs are the subject's. Unlike its ID and name, they last through a replacement.
func (s *Subject) Is(peerURLs []string) bool {
	return staticetcd.Peer{URLs: s.PeerURLs}.HasURL(peerURLs)
}

func (s *Subject) in(m etcd.Membership) (etcd.Member, bool) {
	for _, x := range m.Members {
		if s.Is(x.PeerURLs) {
			return x, true
		}
	}
	return etcd.Member{}, false
}

// Survivors lists the members other than the plan's subject that answered at planning.
func (p *Plan) Survivors() []MemberState {
	return slices.DeleteFunc(slices.Clone(p.State.Members), func(m MemberState) bool {
		return p.isSubject(m) || m.Version == ""
	})
}

func (p *Plan) isSubject(m MemberState) bool { return p.Subject != nil && m.ID == p.Subject.ID }

// ChangesMembership reports whether the recipe's plans have a Subject.
func (r *Recipe) ChangesMembership() bool {
	return r.ID == edit.RemoveMember || r.ID == edit.ReplaceMember
}

// peerWindow is how long the leader is watched for traffic from the subject: 30 heartbeats by default.
const peerWindow = 3 * time.Second

func membershipFacts(Options, time.Time) []collectors.Any {
	return append(stateFacts(), etcd.TimedReads, etcd.UpkeepKeys, etcd.PeerMetrics, cluster.Instances, dataConsistency, recovery.Surveyed, diskSpace)
}

// repairHint is the way on when another member must be dealt with first.
func (p *planner) repairHint(m etcd.Member, more ...recovery.Option) string {
	return recovery.Hint(append(p.survey().Repair(staticetcd.Peer{Name: m.Name, URLs: m.PeerURLs}), more...)...)
}

// firstDown returns a voter that does not answer, other than the subject.
func (p *planner) firstDown() (etcd.Member, bool) {
	members, _ := etcd.Members.One(p.snap)
	for _, m := range members.Members {
		if slices.Contains(p.State.Down, m.Name) && (p.Subject == nil || !p.Subject.Is(m.PeerURLs)) {
			return m, true
		}
	}
	return etcd.Member{}, false
}

// takeSubject starts a plan about one member, if the others can do without it.
func (p *planner) takeSubject(s Subject) error {
	p.Subject, p.Options.Settle = &s, min(p.Options.Settle, edit.KubeletDelay)
	members, _ := etcd.Members.One(p.snap)
	voters := slices.DeleteFunc(p.Survivors(), func(m MemberState) bool { return p.status(m.Name).Learner })
	if len(voters) < members.Quorum() {
		hint := "add another voting member first"
		if down, ok := p.firstDown(); ok {
			hint = p.repairHint(down)
		}
		return refusef(hint, "no quorum without %s: %d of %d voting members are needed, and %d would answer",
			s.Name, members.Quorum(), members.Voters(), len(voters))
	}
	if p.Recipe == edit.ReplaceMember || slices.Contains(p.State.Alarms, etcd.Corrupt) {
		p.Options.AllowDown = false // etcd may reject the learner, and absent data cannot be compared
	}
	for _, m := range p.State.Members {
		if !p.isSubject(m) && slices.Contains(p.State.Down, m.Name) && !p.Options.AllowDown {
			return refusef("bring it back, or remove it first: ktriage fix "+string(edit.RemoveMember)+" --allow-down --members "+m.ID,
				"%s does not answer either", m.Name)
		}
	}
	if slices.Contains(p.State.Alarms, etcd.NoSpace) {
		if access, _ := etcd.HowReached.One(p.snap); access.Origin == etcd.InPods && slices.Contains(p.State.Alarms, etcd.Corrupt) {
			return refusef("run it on a control-plane node", "through --etcd-via exec, CORRUPT cannot be disarmed without NOSPACE")
		}
		p.note("NOSPACE stays raised; afterwards run ktriage fix %s", edit.EndNoSpace)
	}
	return nil
}

func (p *planner) survivorCtl() etcdctl { return p.etcdctl(p.Survivors()[0].Name) }

func (p *planner) onSubject(k Kind) Action { return Action{Kind: k, Target: target(p.Subject.Name)} }

func (p *planner) snapshotFirst() error {
	if p.Options.NoSnapshot {
		return nil
	}
	return p.snapshot("a backup, in case another member fails meanwhile")
}

// removeSubject adds the steps that take the subject, and a CORRUPT alarm, out of the cluster.
func (p *planner) removeSubject(why, undo string) {
	if p.Subject.ID != "" {
		p.add(Step{
			Action: p.onSubject(RemoveMember), Why: why, Undo: undo,
			Effect: "none: the other members have quorum without it",
			Manual: p.survivorCtl().command("member", "remove", p.Subject.ID),
		})
	}
	if slices.Contains(p.State.Alarms, etcd.Corrupt) {
		p.add(Step{
			Action: p.onSubject(DisarmCorrupt),
			Why:    "the alarm outlives the member, and the others have equal KV hashes",
			Effect: "writes are accepted again",
			Manual: p.survivorCtl().command("alarm", "disarm"),
			Undo:   "not needed: etcd's corruption check raises it again if members differ",
		})
	}
}

// apiServersOf lists the API servers whose --etcd-servers name a member.
func (p *planner) apiServersOf(m etcd.Member) (names []string) {
	pods, _ := cluster.Instances.One(p.snap)
	for _, pod := range pods {
		for server := range strings.SplitSeq(pod.Flag("etcd-servers", ""), ",") {
			if m.Client != "" && strings.HasSuffix(strings.TrimSuffix(server, "/"), "//"+m.Client) {
				names = append(names, cmp.Or(pod.Pod, pod.Node))
			}
		}
	}
	return names
}

var membershipSteps = map[Kind]string{
	StopMember:     "stop the etcd static pod of %s",
	RemoveMember:   "remove member %s from the cluster",
	DisarmCorrupt:  "disarm CORRUPT, now that %s is removed",
	MoveData:       "move the data of %s aside",
	AddLearner:     "add %s as a learner",
	StartMember:    "start etcd on %s and wait until it has caught up",
	PromoteLearner: "promote %s to a voting member",
}

func describeMembership(a Action) string {
	if format, ok := membershipSteps[a.Kind]; ok {
		return fmt.Sprintf(format, a.Target.Name)
	}
	return string(a.Kind)
}
