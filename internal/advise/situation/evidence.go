package situation

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// runEvidence collects what bears on the remedies of a root finding. A suppressed finding still counts: it is no less
// true. component is the program that the remedies address.
func runEvidence(s *collectors.Snapshot, all []checks.Finding, root checks.Finding, component string) recovery.RunEvidence {
	store := etcd.MarkedStore(root.Marks)
	e := recovery.RunEvidence{QuorumLost: leaderless(all, store)}
	var present []checks.Finding
	_, oneCluster := ruledOut(all, store, condition.MembershipMismatch)
	for _, f := range all {
		// Stopping a stray member silences a split too, so even a slight or ended one counts until it is ruled out.
		split := f.Has(condition.Split) && etcd.MarkedStore(f.Marks) == store
		e.Split = e.Split || split && (f.Observation.State == condition.Present || f.Observation.Logged && !oneCluster)
		if o := f.Observation; o.State == condition.Present && etcd.MarkedStore(f.Marks) == store {
			present = append(present, f)
			e.Unfinished = e.Unfinished || o.Kind == condition.RecoveryUnfinished
			e.QuorumLost = e.QuorumLost || o.ShowsLostQuorum()
		}
	}
	if e.Quorum = quorumSeen(s, all, store); e.Quorum != "" {
		e.QuorumLost = false
	}
	local, away := host.Nodes.One(s)
	_, node := diagnose.Locate(root)
	onThisNode := away == nil && (node == "" || node == local.Name)
	if onThisNode {
		node = local.Name
		e.ListsItself = listsOneMember(local.Flag(host.Etcd, "initial-cluster", ""))
	}
	for _, f := range present {
		if _, on := diagnose.Locate(f); f.Observation.Kind == condition.DataLost && !f.Observation.Logged {
			e.Emptied, e.EmptiedElsewhere = true, e.EmptiedElsewhere || on != node
		}
	}
	for _, f := range all {
		if store == "" && f.Has(condition.StartsEmpty) {
			e.StartsEmpty, e.NoManifest, e.DataDirAssumed = f.Target.Node, len(f.Values(condition.Manifest)) == 0, f.Status == checks.Unknown
		}
	}
	if store == "" { // the facts are about the main etcd
		addMembers(&e, s, root, node)
	}
	e.Obstacle = obstacle(present, node)
	e.Setting = addedSetting(s, cluster.Role(component))
	e.Listener = controlPlaneListener(s, all, root, onThisNode)
	return e
}

// addMembers counts the members and identifies the one that a finding on a node is about.
func addMembers(e *recovery.RunEvidence, s *collectors.Snapshot, root checks.Finding, node string) {
	m, _ := etcd.Members.One(s)
	q, _ := etcd.Votes.One(s)
	peers, _ := host.Peers.One(s)
	e.Members, e.Down = max(len(m.Members), q.Voters), q.Down
	if len(peers) > 0 {
		e.Members = max(e.Members, len(peers)+1)
	}
	if who, _ := etcd.WhoIsWho.One(s); who.Complete {
		e.Voters = q.Voters
	}
	for _, x := range m.Members {
		named := root.Target.Component == collectors.Etcd && x.Name == root.Target.Name
		if !x.Learner && (named || e.Member == "" && node != "" && x.Node == node) {
			e.Member = x.Name
		}
	}
	pods, _ := cluster.Instances.One(s)
	elsewhere := map[string]bool{}
	for _, i := range pods {
		if i.Store != "" {
			continue
		}
		if i.Role == cluster.RoleEtcd && i.Node == node {
			e.ListsItself = e.ListsItself || listsOneMember(i.Flag("initial-cluster", ""))
		} else if i.Role == cluster.RoleEtcd && node != "" && !i.MadeUp {
			elsewhere[i.Node] = true
		}
	}
	if len(elsewhere) > 0 { // the node's own pod may be gone with its manifest
		e.Members = max(e.Members, len(elsewhere)+1)
	}
}

// listsOneMember reports whether a value of --initial-cluster names exactly one member, which may have several URLs.
func listsOneMember(initialCluster string) bool {
	return len(staticetcd.ParseInitialCluster(initialCluster)) == 1
}

// obstacle returns the finding that shows that a new member could not start on a node, or "".
func obstacle(present []checks.Finding, node string) string {
	for _, f := range present {
		programs, on := diagnose.Locate(f)
		o := f.Observation
		if node == "" || on != node || f.Status != checks.Critical || o.Logged && !f.Has(condition.Fatal) {
			continue
		}
		for _, k := range []condition.Kind{o.Kind, o.Blames} {
			if trait.Has(k, trait.BlocksNode) || trait.Has(k, trait.BlocksEtcd) && slices.Contains(programs, condition.Etcd) {
				return fmt.Sprintf("%s on %s", f.Check, f.Target)
			}
		}
	}
	return ""
}

// addedSetting names a flag that regenerating a component's manifest may drop, or returns "".
func addedSetting(s *collectors.Snapshot, component cluster.Role) string {
	pods, _ := cluster.Instances.One(s)
	for _, i := range pods {
		for _, x := range cluster.StatefulFlags() {
			if (component == "" || i.Role == component) && x.AddedTo(i) {
				return fmt.Sprintf("%s on %s has --%s, which %s depend on", i.Role, i.Name(), x.Name, x.Dependents)
			}
		}
	}
	return ""
}

// controlPlaneListener shows that the port of a finding is held by the control plane, or returns "".
func controlPlaneListener(s *collectors.Snapshot, all []checks.Finding, root checks.Finding, onThisNode bool) string {
	port := cmp.Or(root.Values(condition.Port)...)
	if n, _ := host.Nodes.One(s); onThisNode {
		holders := slices.DeleteFunc(slices.Clone(n.Listeners), func(l host.Listener) bool { return fmt.Sprint(l.Port) != port || l.Name == "" })
		for _, l := range holders {
			if l.IsControlPlane() {
				return fmt.Sprintf("the port's holder, %s (PID %d), is part of a running control plane", l.Name, l.PID)
			}
		}
		if len(holders) > 0 {
			return ""
		}
	}
	// The program that could not listen responds now, so an instance of it has the port.
	programs, node := diagnose.Locate(root)
	for _, f := range all {
		if o := f.Observation; o.Kind == condition.ProcessDown && o.State == condition.Absent && len(programs) == 1 && node != "" {
			if p, on := diagnose.Locate(f); on == node && slices.Equal(p, programs) {
				return fmt.Sprintf("%s is running on %s", programs[0], node)
			}
		}
	}
	return ""
}
