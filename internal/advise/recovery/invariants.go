package recovery

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

// A Change is a change of membership, with what the operator has accepted.
type Change struct {
	Replace  bool // the local member; otherwise another is removed
	Rebuilds bool // the step leads to a start with new data
	Rejoin   bool // the operator named the local member, which may then be missing from the cluster
	Discard  bool // writes that only the local database has may be given up
}

// A Violation is an invariant that a change would break.
type Violation struct {
	Reason  string
	Options []Option // the safest first
}

func (v *Violation) Error() string { return v.Reason }

func violation(options []Option, format string, a ...any) *Violation {
	return &Violation{Reason: fmt.Sprintf(format, a...), Options: options}
}

// Check returns the first invariant that a change would break, or nil. It is called
// when the plan is made and before each of its steps.
func (s Survey) Check(c Change) *Violation {
	if c.Replace && !s.OnNode {
		return nil // the planner and the guards demand the node
	}
	if v := s.checkUnfinished(c); v != nil {
		return v
	}
	if v := s.checkOneCluster(c); v != nil || !c.Replace {
		return v
	}
	_, running := s.ViewOf(s.Node.Peer)
	if len(s.Node.Obstacles) > 0 && (c.Rebuilds || !running) {
		fix := Option{Why: "fix that first; the member may then start with the data that it has", Commands: []Command{{s.Node.Label(), diagnoseCommand}}}
		return violation([]Option{fix}, "%s would not start with new data either: %s", s.Node.Name, strings.Join(s.Node.Obstacles, "; "))
	}
	target := s.Working()[0]
	if running {
		return nil // Raft gives it the cluster's writes, and the others have its own
	}
	if v := s.checkCutOff(target, c); v != nil {
		return v
	}
	if v := s.checkData(target, c); v != nil {
		return v
	}
	return s.checkListed(target, c)
}

// checkUnfinished keeps a replacement out of a restore that has stopped this node.
func (s Survey) checkUnfinished(c Change) *Violation {
	state := s.Node.Unfinished
	if !c.Replace || state.Kind != unfinished.Restore || state.Record.Done == unfinished.LeftOut || !s.Node.Stopped ||
		state.Record.Done == unfinished.Switched && state.Holds(unfinished.EtcdManifest) == staticetcd.StoppedManifest {
		return nil
	}
	return violation([]Option{s.reprint()}, "%s", state.Describe())
}

// checkOneCluster demands a cluster with quorum, and that every running member belongs to it.
func (s Survey) checkOneCluster(c Change) *Violation {
	working := s.Working()
	if len(s.Views) == 0 && s.Unasked != nil {
		return violation([]Option{{Why: cmp.Or(s.Unasked.Remedy, "see ktriage doctor")}}, "the state of etcd is not known: %v", s.Unasked)
	}
	if len(working) == 0 {
		return violation(s.withoutQuorum(), "%s", s.describeNoQuorum())
	}
	target := working[0]
	outside := slices.DeleteFunc(slices.Clone(s.Views), func(v View) bool { return s.includes(target, v) })
	if len(outside) == 0 {
		return nil
	}
	var peers []staticetcd.Peer
	for _, v := range outside {
		peers = append(peers, s.PeerOf(v))
	}
	reason := fmt.Sprintf("split brain: %s runs a separate etcd cluster from %s", s.labels(outside...), s.PeerOf(target).Label())
	if !target.Alone() {
		return violation([]Option{s.stopAndJoin(peers, target, c)}, "%s, which has quorum", reason)
	}
	// A member that is alone has quorum by itself. The cluster that it left is what must be saved.
	left := slices.DeleteFunc(slices.Clone(outside), View.Alone)
	if len(left) == 0 && len(s.Files.Store.Members) < 2 {
		return violation(s.Elsewhere(), "%s, and each knows only itself", reason)
	}
	options := s.withoutQuorum()
	if r := Compare(target, s.Files.Store); c.Replace && !s.isLocal(target) && s.Files.Store.Keys > 0 && r != Empty && r != Foreign {
		join := s.stopAndJoin(peers, target, c)
		join.Why = "only if " + s.PeerOf(target).Label() + " was restored on purpose and its data is to be kept, " + join.Why
		join.Discards = true
		options = append(options, join)
	}
	return violation(options, "split brain: %s runs an etcd cluster of its own, and the other members have no quorum", s.PeerOf(target).Label())
}

// checkCutOff refuses to rebuild a listed member that runs with intact data. One that started behind a firewall answers no client.
func (s Survey) checkCutOff(target View, c Change) *Violation {
	isIntact := s.ownsData() && s.Files.doubt() == "" && continues(target.Members, s.Files.Store.Members)
	runs := s.Node.Running && !s.Node.Stopped && Lists(target.Members, s.Node.Peer)
	if !c.Rebuilds || c.Discard || !runs || !isIntact || s.earlier(target) != nil {
		return nil
	}
	return violation([]Option{Reconnect(s.Node.Peer), s.discard(target)}, "%s is running with intact data, so it may only be cut off from its peers", s.Node.Name)
}

// checkData demands that the cluster has every write of the local database.
func (s Survey) checkData(target View, c Change) *Violation {
	store, name := s.Files.Store, "the cluster of "+s.PeerOf(target).Label()
	earlier := s.earlier(target)
	if c.Discard || earlier != nil && earlier.Settled {
		return nil
	}
	if s.Files.Unread != "" {
		var options []Option
		if s.Node.Running {
			options = append(options, s.stopAndJoin([]staticetcd.Peer{s.Node.Peer}, target, c))
		}
		return violation(append(options, s.discard(target)),
			"this node's database cannot be compared with %s: %s", name, s.Files.Unread)
	}
	if doubt := s.Files.doubt(); doubt != "" && earlier == nil && !s.sharesLogWith(target) {
		return violation([]Option{s.discard(target)}, "cannot tell whether %s has all writes of this node: %s", name, doubt)
	}
	relation, leftOut := Compare(target, store), s.Node.Unfinished.Record.Done == unfinished.LeftOut
	switch {
	case relation == Holds, relation == Unproven && earlier != nil:
		return nil
	case relation == Unproven && leftOut && target.Trace.Result == etcdfile.Partial:
		return nil // the restore explains the new member IDs
	case relation == Foreign && len(store.Members) == 1 && !target.Alone() && target.Revision > store.Revision &&
		(Lists(target.Members, s.Node.Peer) || earlier != nil || leftOut):
		return nil // it is the local member that started empty
	}
	var options []Option
	if !leftOut && (target.Alone() || relation != Unproven && len(store.Members) > 1 && !continues(target.Members, store.Members)) {
		options = s.withoutQuorum()
	}
	if relation != Empty || leftOut {
		options = append(options, s.discard(target))
	}
	return violation(options, "%s", relation.Describe(name, target, store))
}

// sharesLogWith reports whether the intact one of the node's database and WAL shows that the target continues the same
// Raft log. Its quorum then has every write that this member had acknowledged, including those that cannot be read here.
func (s Survey) sharesLogWith(target View) bool {
	if s.Files.Damage == "" { // the database is compared too
		return continues(target.Members, s.Files.Store.Members)
	}
	wal := s.Files.WAL
	isItsMember := wal.Cluster == target.Cluster && listsID(target.Members, wal.Member) && !target.Alone()
	return wal.Flaw == "" && isItsMember && target.Commit >= wal.Commit
}

// Caveat says what a replacement that passes Check could not compare, if anything.
func (s Survey) Caveat() string {
	working, store := s.Working(), s.Files.Store
	if _, running := s.ViewOf(s.Node.Peer); running || len(working) == 0 || store.Keys == 0 {
		return ""
	}
	switch working[0].Trace.Result {
	case etcdfile.Found:
		return ""
	case etcdfile.Partial:
		return "the cluster has compacted the last writes of " + store.Name + "; it has that database's newest objects, " +
			"but routine writes, such as those of Leases, Events and Pods, could not be compared"
	}
	return "the cluster is not shown to have the last writes of " + store.Name + ", which is kept as a backup"
}

// earlier returns the unfinished plan, if it was made for the target as it still is.
func (s Survey) earlier(target View) *Earlier {
	e := s.Files.Earlier
	if e == nil || e.Cluster != target.Cluster || !listsID(e.Members, target.ID) || target.Alone() && len(e.Members) > 2 {
		return nil
	}
	return e
}

// checkListed lets a member that the cluster does not list join it only on request, unless a replacement removed it.
func (s Survey) checkListed(target View, c Change) *Violation {
	label := s.PeerOf(target).Label()
	empty := target.Revision <= 1 || len(s.Files.APIServers) > 0 && target.Compared && target.Match == ""
	if empty && !Lists(target.Members, s.Node.Peer) && !c.Discard && s.earlier(target) == nil {
		return violation(s.withoutQuorum(), "the cluster of %s holds no Kubernetes data and does not list %s", label, s.Node.Name)
	}
	removed := s.Node.Stopped && (s.earlier(target) != nil || s.Files.Store.Keys > 0)
	moved := slices.ContainsFunc(target.Members, func(m etcdfile.Member) bool { return m.Name == s.Node.Name }) // the planner explains that
	if Lists(target.Members, s.Node.Peer) || moved || (c.Rejoin || removed) && !s.runsOutside(target) {
		return nil
	}
	var options []Option
	if target.Alone() && s.Files.Store.Keys == 0 && !c.Rejoin {
		options = s.Elsewhere()
	}
	options = append(options, Option{
		Why:      "if " + label + " has the data that is to be kept, join it",
		Commands: s.join(target, Change{Rejoin: true, Discard: c.Discard}),
	})
	return violation(options, "%s is not a member of the cluster of %s", s.Node.Name, label)
}

func (s Survey) describeNoQuorum() string {
	var silent []string
	for _, p := range s.Named() {
		if _, running := s.ViewOf(p); !running {
			silent = append(silent, p.Label())
		}
	}
	switch {
	case len(s.Views) == 0:
		return "no etcd member answers"
	case len(silent) == 0:
		return "no quorum: no leader is known to " + s.labels(s.Views...)
	}
	return "no quorum: no answer from " + checks.List(silent, 5)
}

func (s Survey) labels(views ...View) string {
	var names []string
	for _, v := range views {
		names = append(names, s.PeerOf(v).Label())
	}
	return checks.List(names, 5)
}
