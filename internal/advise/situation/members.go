package situation

import (
	"cmp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	etcdchecks "github.com/ktriage/ktriage/checks/etcd"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/connection"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/routes"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/trait"
	"github.com/ktriage/ktriage/internal/model/unfinished"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// A sighting is all that a run saw of one etcd member, from any viewpoint.
type sighting struct {
	name, node, address string // each may be empty
	isLearner           bool

	answers     bool // ktriage or a peer reached it
	isMissed    bool // a peer could not reach it
	hasProcess  bool
	hostAnswers bool // its machine accepted or refused a connection
	lacksSSH    bool // its machine did not react to SSH
	fault       string
	// lossMeasured is set if the run itself found its data to be lost, and lossReported if a message or an exit says so.
	lossMeasured, lossReported bool
	neverStarted, nodeDeleted  bool
}

func (s *sighting) isCalled(names ...string) bool {
	return slices.ContainsFunc(names, func(n string) bool { return n != "" && (n == s.name || n == s.node || n == s.address) })
}

func (s *sighting) state() recovery.MemberState {
	m := recovery.MemberState{Name: cmp.Or(s.name, s.address), Node: s.node, Fault: s.fault}
	switch {
	case s.lossMeasured, s.lossReported && !s.answers: // a member that answers has survived its message
		m.State = recovery.DataLost
	case s.answers, s.hasProcess:
		m.State = recovery.Running
	case s.neverStarted:
		m.State = recovery.DataLost
	case s.fault != "": // it still has its data, even if its Node was deleted
		m.State = recovery.Blocked
	case s.nodeDeleted:
		m.State = recovery.DataLost
	case s.lacksSSH && s.isMissed && !s.hostAnswers:
		m.State = recovery.Vanished
	}
	return m
}

// A roster holds the members that any source names.
type roster []*sighting

// find returns the member with any of some names or addresses, or nil.
func (r roster) find(names ...string) *sighting {
	if i := slices.IndexFunc(r, func(s *sighting) bool { return s.isCalled(names...) }); i >= 0 {
		return r[i]
	}
	return nil
}

// add returns a member, which it adds unless another source has named it.
func (r *roster) add(name, node, address string, otherAddresses ...string) *sighting {
	s := r.find(append([]string{name, node, address}, otherAddresses...)...)
	if s == nil {
		s = new(sighting)
		*r = append(*r, s)
	}
	s.name, s.node, s.address = cmp.Or(s.name, name), cmp.Or(s.node, node), cmp.Or(s.address, address)
	return s
}

// views returns every snapshot of the run.
func (r Run) views() []*collectors.Snapshot {
	return slices.Concat([]*collectors.Snapshot{r.Snapshot}, r.NodeViews)
}

// roster returns the members of the finding's etcd. It is empty if only messages name any.
func (x Situation) roster() (members roster) {
	if etcd.MarkedStore(x.Finding.Marks) != "" { // the facts are about the main etcd
		return nil
	}
	for _, view := range x.views() {
		x.addListed(&members, view)
	}
	for _, view := range x.views() {
		x.addPeers(&members, view)
	}
	for _, view := range x.views() {
		members.addLocal(view)
	}
	for _, view := range x.views() {
		members.noteRoutes(view)
	}
	members.noteWiped(x.views())
	for _, f := range x.Findings {
		_, node := diagnose.Locate(f)
		s := members.find(memberName(f), node)
		if s == nil || etcd.MarkedStore(f.Marks) != "" {
			continue
		}
		s.note(f)
		// If SSH has reached no node, a firewall or a wrong route is as likely.
		s.lacksSSH = s.lacksSSH || f.Has(host.NotVisited) && isSilence(f.Gap) && slices.ContainsFunc(x.NodeViews, showsNode)
	}
	return members
}

func showsNode(view *collectors.Snapshot) bool {
	_, away := host.Nodes.One(view)
	return away == nil
}

// ofJumpHost is what package sshnode puts before an error of the login to a jump host.
const ofJumpHost = "jump host: "

// isSilence reports whether SSH failed because the machine itself did not react. The gap may be nil.
func isSilence(gap *collectors.Gap) bool {
	if gap == nil {
		return false
	}
	switch gap.Kind {
	case collectors.GatewayError: // the jump host may only be unable to resolve the name, or not allowed to forward
		return interpret.HasClass(gap.Detail, "host-silent")
	case collectors.NoRoute, collectors.NoReaction: // a banner is awaited only after something has accepted the connection
		return !interpret.HasClass(gap.Detail, "sshd-hangs") && !strings.Contains(gap.Detail, ofJumpHost)
	}
	return false
}

// memberName returns the member that a finding's target names, or "".
func memberName(f checks.Finding) string {
	if f.Target.Component != collectors.Etcd {
		return ""
	}
	return f.Target.Name
}

// addListed adds the members of etcd's own list or, without that, of its pods.
func (x Situation) addListed(members *roster, view *collectors.Snapshot) {
	list, _ := etcd.Members.One(view)
	votes, gap := etcd.Votes.One(view)
	if gap != nil { // an excerpt shows only some of them
		return
	}
	for _, m := range list.Members {
		address := routes.Host(m.Peer)
		if !m.Started { // it may be a second record of a running member's machine
			*members = append(*members, &sighting{name: m.Name, address: address, isLearner: m.Learner, neverStarted: true})
			continue
		}
		s := members.find(m.Name) // several members can share an address
		if s == nil {
			s = &sighting{name: m.Name, node: m.Node, address: address}
			*members = append(*members, s)
		}
		s.isLearner = m.Learner
		s.answers = s.answers || slices.Contains(votes.Answer, m.Name) || slices.Contains(votes.Silent, m.Name)
		s.isMissed = s.isMissed || slices.Contains(votes.Down, m.Name)
		s.hostAnswers = s.hostAnswers || (m.Waiting != "" && !m.ReadinessStale) // its kubelet keeps starting it
	}
	*members = members.withoutRepeatedRecords()
}

// withoutRepeatedRecords keeps one of the records that several views have of an unstarted member.
func (r roster) withoutRepeatedRecords() (kept roster) {
	for _, s := range r {
		if !slices.ContainsFunc(kept, func(other *sighting) bool { return s.neverStarted && other.name == s.name }) {
			kept = append(kept, s)
		}
	}
	return kept
}

// addPeers adds the members that a node's etcd tries to reach.
func (x Situation) addPeers(members *roster, view *collectors.Snapshot) {
	peers, _ := host.Peers.One(view)
	for _, peer := range peers {
		s := members.add(peer.Name, "", routes.Host(peer.Addr))
		s.answers = s.answers || peer.Failed == ""
		s.isMissed = s.isMissed || peer.Failed != ""
		s.hostAnswers = s.hostAnswers || interpret.HasClass(peer.Failed, "port-closed")
		s.neverStarted = s.neverStarted || s.name == ""
	}
}

// addLocal adds what a node shows of its own member.
func (r *roster) addLocal(view *collectors.Snapshot) {
	n, away := host.Nodes.One(view)
	if away != nil {
		return
	}
	s := r.find(append([]string{n.Name, n.Flag(host.Etcd, "name", "")}, n.Addresses...)...)
	switch {
	case s != nil:
		s.node = n.Name
	case n.HasEtcd() || n.Service != nil && n.Service.Role.Whole():
		s = r.add("", n.Name, "")
	default:
		return
	}
	s.hostAnswers = true
	s.hasProcess = s.hasProcess || len(n.Of(host.Etcd)) > 0
	health, _ := host.Health.One(view)
	s.answers = s.answers || slices.ContainsFunc(health, func(e host.Endpoint) bool { return e.Role == host.Etcd && e.Status != 0 })
	disks, _ := host.Storage.One(view)
	s.lossMeasured = s.lossMeasured || (disks.Etcd != nil && disks.Etcd.Damage != "")
}

// noteWiped records the members whose nodes have no etcd any more, and nothing in the directory in which another member has its data.
func (r roster) noteWiped(views []*collectors.Snapshot) {
	var dataDirs []string
	for _, view := range views {
		if disks, _ := host.Storage.One(view); disks.Etcd != nil {
			dataDirs = append(dataDirs, disks.Etcd.Path)
		}
	}
	for _, view := range views {
		n, away := host.Nodes.One(view)
		_, hasManifest := n.Manifest(host.Etcd)
		isInRecovery := n.Recovery != nil && n.Recovery.Kind != unfinished.None // it moves both aside
		if away != nil || n.HasEtcd() || hasManifest || isInRecovery {
			continue
		}
		disks, _ := host.Storage.One(view)
		empty := disks.Reset
		if disks.Emptied != nil {
			empty = disks.Emptied.Path
		}
		if s := r.find(n.Name); s != nil && empty != "" && slices.Contains(dataDirs, empty) {
			s.lossMeasured = true
		}
	}
}

// noteRoutes records the machines that answered on any port.
func (r roster) noteRoutes(view *collectors.Snapshot) {
	for _, a := range routes.Of(view).Attempts {
		if s := r.find(a.To, routes.Host(a.Addr)); s != nil && !a.Shared {
			s.hostAnswers = s.hostAnswers || a.Works() || a.Failure == collectors.ConnRefused
		}
	}
}

// note records what a finding about the member or its node shows.
func (s *sighting) note(f checks.Finding) {
	if f.Has(host.NotVisited) && f.Gap != nil {
		s.hostAnswers = s.hostAnswers || f.Gap.Kind == collectors.ConnRefused
	}
	o := f.Observation
	if o.State != condition.Present || o.Ended() {
		return
	}
	s.nodeDeleted = s.nodeDeleted || checks.HasAttachment[etcdchecks.NodeDeleted](f)
	switch {
	case showsLoss(f, o.Kind):
		s.lossMeasured = s.lossMeasured || !o.Logged
		s.lossReported = true
	case showsLoss(f, o.Blames):
		s.lossReported = true
	case stopsMember(f, o.Kind), stopsMember(f, o.Blames):
		s.fault = cmp.Or(s.fault, string(f.Check))
	}
}

// lostData are the conditions in which a member cannot serve its cluster with the data that it has.
var lostData = []condition.Kind{condition.DataCorrupt, condition.DataLost, condition.MembershipMismatch, condition.MemberUnstarted}

// showsLoss reports whether a condition of a finding shows that the finding's own member has lost its data.
func showsLoss(f checks.Finding, k condition.Kind) bool {
	says := f.Observation.Says
	isVague := says != 0 && says < condition.Suggests
	// Either side of a split may have the data to keep.
	mayBeOfAnother := f.Has(impact.Witness) || f.Has(condition.Split)
	return slices.Contains(lostData, k) && isAboutEtcd(f) && !isVague && !mayBeOfAnother && !isOnlyUnmounted(f, k)
}

// ShowsDeadMember reports whether a finding is about an etcd member that exits, because its data is damaged or its cluster
// does not accept it.
func ShowsDeadMember(f checks.Finding) bool {
	o := f.Observation
	programs, _ := diagnose.Locate(f)
	exits := f.Has(condition.Fatal) || (!o.Logged && f.Has(condition.Failure))
	isLoss := func(k condition.Kind) bool {
		return (k == condition.DataCorrupt || k == condition.MembershipMismatch) && showsLoss(f, k)
	}
	return slices.Equal(programs, []condition.Program{condition.Etcd}) && exits && !o.Ended() && (isLoss(o.Kind) || isLoss(o.Blames))
}

// isOnlyUnmounted reports whether a member lacks its data because of a flag, and so has it again once that is corrected.
func isOnlyUnmounted(f checks.Finding, k condition.Kind) bool {
	return k == condition.DataLost && len(f.Values(condition.FlagName)) > 0
}

// stopsMember reports whether a condition of a finding explains why the member on the finding's node is silent.
func stopsMember(f checks.Finding, k condition.Kind) bool {
	if f.Observation.Logged && !f.Has(condition.Fatal) {
		return false
	}
	blocksPeers := (k == condition.PortBlocked || k == condition.PathMTU) && slices.Contains(f.Values(condition.Server), string(connection.EtcdPeer))
	isOwnFault := trait.ClassOf(k) == trait.Specific && trait.Has(k, trait.Local) && isAboutEtcd(f) && !slices.Contains(lostData, k)
	stopsNode := trait.Has(k, trait.BlocksNode) && f.Status == checks.Critical
	return blocksPeers || isOwnFault || stopsNode || isOnlyUnmounted(f, k)
}

func isAboutEtcd(f checks.Finding) bool {
	programs, _ := diagnose.Locate(f)
	return len(programs) == 0 || slices.ContainsFunc(programs, func(p condition.Program) bool { return p == condition.Etcd || p.Embeds() })
}

// fewestRedundantVoters is the size of the smallest cluster that survives the loss of a member.
const fewestRedundantVoters = 3

// voters returns the state of each voting member. Those that are only counted are unknown.
func (x Situation) voters(members roster, e recovery.RunEvidence) (voters []recovery.MemberState) {
	learners := 0
	for _, s := range members {
		if s.isLearner {
			learners++
		} else {
			voters = append(voters, s.state())
		}
	}
	if len(voters) == 0 {
		return nil
	}
	count := max(len(voters), e.Members-learners)
	if e.Voters == 0 || e.Emptied { // no member list, or that of a member which has forgotten its peers
		for _, view := range x.views() {
			record, _ := healthy.Given.One(view)
			count = max(count, recordedMembers(record))
		}
	}
	if e.Voters == 0 && !e.QuorumLost && count%2 == 0 { // --initial-cluster lacks the members that joined later
		count++
	}
	if x.mayHaveUnlistedPeers(members, e) {
		count = max(count, fewestRedundantVoters)
	}
	return append(voters, make([]recovery.MemberState, count-len(voters))...)
}

// subject returns the member that a step on some nodes removes or rebuilds.
func (x Situation) subject(members roster, nodes []string) recovery.MemberState {
	_, node := diagnose.Locate(x.Finding)
	s := members.find(memberName(x.Finding))
	if s == nil {
		s = members.find(node)
	}
	if len(nodes) == 1 && nodes[0] != node {
		s = cmp.Or(members.find(nodes[0]), s)
	}
	if s == nil { // only the finding names it, as an alarm or a log does
		s = &sighting{name: memberName(x.Finding), node: node}
	}
	if s.isCalled(memberName(x.Finding), node) || !slices.Contains(members, s) {
		s.note(x.Finding)
	}
	return s.state()
}
