package etcd

import (
	_ "embed"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed member_unreachable.md
var memberUnreachableDoc string

// MemberUnreachable looks for members that are down: that do not answer, while
// something other than our own view says that they do not run or are cut off.
var MemberUnreachable = &checks.Check{
	ID:        "etcd-member-unreachable",
	Component: collectors.Etcd,
	Title:     "every etcd member is reachable",
	Doc:       memberUnreachableDoc,
	Observes:  condition.ProcessDown,
	Needs:     []collectors.Any{etcd.Reached, etcd.Members, etcd.Votes, etcd.WhoIsWho, cluster.NodeSummary},
	Remedies: []checks.Remedy{
		{
			Title:   "check whether etcd is running and read its last log lines",
			Command: "{containers etcd}; {container-log etcd 50}",
			Risk:    checks.ReadOnly,
			Where:   effect.Node,
		},
		{Title: "show the status of every member", Command: "{ktriage etcd status}", Risk: checks.ReadOnly},
		previewRemoval,
		previewOnItsNode,
	},
	Run: memberUnreachable,
}

// NodeDeleted is attached to the finding about a member whose Node no longer exists.
type NodeDeleted struct{}

// membersSource is where the severities come from: a member that is down is a
// warning upstream; when it leaves no member to spare, the next failure, or a
// reboot, stops the control plane, and OpenShift's alert is critical.
const membersSource = "etcd-mixin etcdMembersDown; cluster-etcd-operator"

func memberUnreachable(p *checks.Pass) {
	q, _ := checks.One(p, etcd.Votes)
	list, _ := checks.One(p, etcd.Members)
	addresses := map[string]string{}
	for _, m := range list.Members {
		addresses[m.Name] = m.Client
	}
	for m, c := range checks.Each(p, etcd.Reached) {
		switch {
		case c.By != "" && c.Took > 0:
			p.OK(m, "responds with %s in %s", c.By, checks.Seconds(c.Took.Seconds())).
				Saw(etcd.Reached, "answered with", c.By, "", "").With(condition.Address, addresses[m.Name])
		case c.By != "":
			p.OK(m, "responds with %s", c.By).
				Saw(etcd.Reached, "answered with", c.By, "", "").With(condition.Address, addresses[m.Name])
		case c.Down != "":
			v := memberDown(p, m, q, slices.Contains(q.Down, m.Name), c.Symptom).Note(checks.NoteReason, "%s", c.Failure)
			if c.Hangs {
				v.Flag(condition.Hangs)
			}
			switch c.FailureKind {
			case collectors.TLSTimeout, collectors.ResponseTimeout:
				v.Flag(condition.TimedOut)
			case collectors.NoRoute, collectors.NoReaction:
				v.Flag(condition.NoRoute)
			}
			switch {
			case hasLostItsNode(p, list, m.Name):
				v.Note(checks.NoteReason, "the cluster has no Node for this member any more").Remedy(removeMember).Attach(NodeDeleted{})
			case c.FailureKind == collectors.NoRoute || c.FailureKind == collectors.NoReaction:
				v.Remedy(reviveNode).Remedy(removeMember)
			}
			if !c.Since.IsZero() {
				timeline.Since(v, c.Since).Saw(etcd.Reached, "down", "since "+c.Since.UTC().Format(time.RFC3339), "", "").
					Measure(condition.Lost, p.Now().Sub(c.Since).Seconds())
			}
		default:
			p.Unknown(m, c.Gap)
		}
	}
	who, _ := checks.One(p, etcd.WhoIsWho)
	for _, id := range who.Extra {
		if name := fmt.Sprintf("%x", id); slices.Contains(q.Down, name) {
			memberDown(p, collectors.Target{Component: collectors.Etcd, Name: name}, q, true, "this is an old member ID that is still registered, although no running etcd uses it")
		}
	}
}

// hasLostItsNode reports whether the other members run as pods, and no control-plane Node has this one's name or address.
func hasLostItsNode(p *checks.Pass, list etcd.Membership, name string) bool {
	nodes, gap := checks.One(p, cluster.NodeSummary)
	member := memberNamed(list, name)
	address, _, _ := net.SplitHostPort(member.Peer)
	isAnotherWithoutPod := func(other etcd.Member) bool { return other.Name != name && other.Pod == "" }
	hasNode := member.Pod != "" || slices.Contains(nodes.ControlPlane, name) || nodes.Addresses[address] != ""
	return gap == nil && len(nodes.ControlPlane) > 0 && member.Started && !hasNode && !slices.ContainsFunc(list.Members, isAnotherWithoutPod)
}

func memberDown(p *checks.Pass, m collectors.Target, q etcd.Quorum, votes bool, symptom string) *checks.Verdict {
	var tolerance string
	status := checks.Warning
	switch spare := q.Spare(); {
	case !votes:
		tolerance = "and this member does not vote"
	case spare > 1:
		tolerance = fmt.Sprintf("so etcd tolerates %d more failures", spare)
	case spare == 1:
		tolerance = "so etcd tolerates one more failure"
	case spare == 0:
		status, tolerance = checks.Critical, "so one more failure stops all writes"
	default:
		status, tolerance = checks.Critical, "so quorum is lost"
	}
	return p.Judge(m, status, "is down: %s", symptom).SaidOf(memberRef(m)).WithEffect("%s, %s", q, tolerance).
		Record(etcd.Votes, checks.Measurement{
			Field: "voters that answer", Value: checks.CountOf(len(q.Answer)), Limit: checks.CountOf(q.Need()), Floor: true, Source: membersSource,
		}).
		Measure(condition.Spare, float64(q.Spare()))
}
