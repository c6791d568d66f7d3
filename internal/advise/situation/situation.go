// Package situation fits remedies to what a run saw. It fills in their values, decides their conditions, and withholds
// those whose precondition the evidence contradicts.
//
// A step is withheld by its effect:
//
//   - restore, if a member has a leader, an API server reaches etcd, or a majority responds without reporting that it
//     has no leader. A sole member that started empty does not count.
//   - remove-member, if it is the only known member, or etcd has no quorum or would lose it.
//   - rebuild-member, likewise, or if the other side started empty, etcd cannot start on the node, or the step has no
//     guards and --initial-cluster lists only the member.
//   - maintain-store, if it runs a recipe and etcd has no quorum.
//   - bootstrap-etcd, if other members exist.
//   - All of those and change-membership, if the members form several clusters, except to rejoin the majority.
//   - restart-member, if etcd would lose quorum.
//   - regenerate-manifest, if a replica has an added flag that stored data or credentials depend on.
//   - All of those, maintain-store and edit-manifest, during an unfinished recovery.
//   - Whatever may start an etcd that has lost its data and lists only itself.
//   - stop-listener, if a running control-plane component holds the port.
//
// A step that loses data (restore, remove-member, rebuild-member) also needs evidence that nothing gentler works. members.go
// gives each member its state, and [recovery.ReviewLoss] decides. Without that evidence, the step that gets it takes its place.
//
// A recipe is suggested only if its planner and guards accept what the diagnosis collected. Its command gets --ssh,
// --etcd-via exec, --allow-single-member or --allow-down where needed. Encryption settings, keys, issuers and CAs are added to
// replicas that lack them, never dropped.
package situation

import (
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/advise/repair"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/graph"
	"github.com/ktriage/ktriage/internal/edit"
)

// A Run is what a run knows from the viewpoint that commands are written for.
type Run struct {
	Snapshot *collectors.Snapshot
	// NodeViews are the snapshots of the nodes, in a run with several viewpoints.
	NodeViews []*collectors.Snapshot
	// Collected has the snapshots of all passes, by node. Over SSH, a node asks the API server in a pass of its own.
	Collected  map[string][]*collectors.Snapshot
	Findings   []checks.Finding // all of them, before suppression
	Kind       cluster.Identity
	Connection command.Connection
	// Merged says that the run has several viewpoints, so it did not run on any one node.
	Merged bool
	// NoHosts says that --ssh was given, and found no node to try.
	NoHosts bool
	// Logins is command.Place.Logins.
	Logins map[string]string
	// Access is the node from which ktriage reaches etcd and the certificates, if it cannot from where it ran.
	Access   string
	LogsRead bool
	// ReadsFail says that kubectl cannot look up a pod, even if an API server responds.
	ReadsFail bool
	// NoKubelet lists the nodes whose kubelet the API server cannot reach, so that kubectl cannot get their pods' logs.
	NoKubelet []string
	// LoneMember is the result of [FindLoneMember].
	LoneMember *LoneMember
}

// A Situation is a finding in its run.
type Situation struct {
	Run
	Finding checks.Finding
	At      command.Place
	// IsConfirmed says that the finding is the confirmed and present cause of a problem, so a dangerous step may be offered.
	IsConfirmed bool
}

// Of returns the situation of a finding.
func (r Run) Of(f checks.Finding) Situation { return Situation{Run: r, Finding: f, At: r.place(f)} }

// Edits returns the edits of the nodes' files that repair the finding, if any are known.
func (x Situation) Edits() []checks.Remedy {
	if renewal := x.RenewOwnLogin(); renewal != nil {
		return renewal
	}
	views := append(slices.Clone(x.NodeViews), x.Snapshot)
	node := x.At.Value("node")
	ofKubelet := slices.Concat(
		repair.ForwardingLoop(x.Finding, views),
		repair.MissingResolvConf(x.Finding, node, views),
		repair.SwapOn(x.Finding, node),
	)
	if len(ofKubelet) > 0 {
		return ofKubelet
	}
	if len(x.Finding.Values(condition.Owner)) > 0 { // a workload has no manifest on a node
		return nil
	}
	if program, _ := graph.StaleOf(x.Finding); program != "" { // an edit would restart it
		return nil
	}
	of := repair.Subject{Component: x.At.Value("component"), Node: node, Pod: x.At.Known[podName]}
	return append(repair.LoopbackServer(x.Finding, of, views), repair.Manifest(x.Snapshot, x.Finding, of)...)
}

// Step returns the step for one remedy, with the flags that ktriage needs here. It withholds nothing.
func (x Situation) Step(r checks.Remedy) (advice.Step, bool) {
	r, x.At = x.withFoundSnapshot(r)
	s, ok := advice.Build(x.At, r)
	if !ok || r == checks.ReadLogs && x.LogsRead {
		return s, false
	}
	if len(s.Line.Calls) == 0 {
		return s, true
	}
	needsAccess := func(c command.Call) bool { return c.NeedsEtcd() || c.Is("certs") }
	if !s.Place.OnNode() && command.Usable(x.Access) && slices.ContainsFunc(s.Line.Calls, needsAccess) {
		r.On = x.Access
	}
	savesThroughExec := func(c command.Call) bool { return c.Recipe() == edit.SaveSnapshot && x.routeToEtcd(c).Exec }
	if !s.Place.OnNode() && r.On == "" && slices.ContainsFunc(s.Line.Calls, savesThroughExec) { // etcd's image may not let it out
		r.Where = effect.ControlPlaneNode
		s.Place.Kind = r.Where
	}
	at, onNode := x.At, s.Place.OnNode() || r.On != ""
	if !onNode && slices.ContainsFunc(s.Line.Calls, func(c command.Call) bool { return x.routeToEtcd(c).SSH }) {
		at.Connection = at.Connection.Without("etcd-via").Without("host-root") // the run's exec has failed, and the node has its own root
	}
	at.Flags = func(c command.Call) []string {
		_, f := x.forecast(s.Line)
		if onNode {
			return f.Flags
		}
		return slices.Concat(f.Flags, x.routeToEtcd(c).Flags())
	}
	return advice.Build(at, r)
}
