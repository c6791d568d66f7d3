package advise

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/analysis/ownerchain"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/function"
)

// workstation is the key in Run.Views of the view from outside the nodes.
const workstation = ""

// A Run is what the planner knows about one diagnosis. It is the same for all problems.
type Run struct {
	Snapshot *collectors.Snapshot
	// Views are the snapshots of a run with several viewpoints, by node. Snapshot is one of them.
	Views map[string]*collectors.Snapshot
	// Collected has the snapshots of all passes, by viewpoint.
	Collected map[string][]*collectors.Snapshot
	// ForSteps is Snapshot with what the run has read in place of read-only steps. It may be nil.
	ForSteps *collectors.Snapshot
	// Owners, if set, looks up the owners of the object that a repair edits.
	Owners func(*edit.Object) ownerchain.Chain
	// IsLive is set if the run read a cluster or a node, and not files.
	IsLive bool

	Checks []*checks.Check
	// OwnChecks are the checks that the configuration defines.
	OwnChecks map[checks.ID]bool
	// Findings are all findings as observed, including the suppressed ones.
	Findings  []checks.Finding
	Diagnosis diagnose.Diagnosis
	Functions []function.Status
	// Origins are keyed by the root finding of their problem.
	Origins map[diagnose.Hop][]origin.Origin
	// Drifts are what differs from a good state.
	Drifts drift.List

	// Connection holds the flags that suggested commands inherit.
	Connection command.Connection
	// Distribution is the one that the user named.
	Distribution cluster.Distribution
	// SSHHosts are the hosts that --ssh named.
	SSHHosts []string
	// NoHosts is set if --ssh found no host to try.
	NoHosts bool
	// Logins holds the destination that --ssh used for each node.
	Logins map[string]string
}

// StepsFor returns the steps for the remedies of a finding that is not part of the diagnosis, such as an
// upgrade blocker.
func (r Run) StepsFor(f checks.Finding, remedies []checks.Remedy) []advice.Step {
	return advice.Flatten(fitRemedies(r.seenFrom(f).Of(f), advice.Grounds{}, remedies...))
}

// check returns the check with an ID, or nil if the run does not have it.
func (r Run) check(id checks.ID) *checks.Check {
	for _, c := range slices.Backward(r.Checks) {
		if c.ID == id {
			return c
		}
	}
	return nil
}

// nodeViews returns the snapshots of the nodes that a run with several viewpoints saw from within.
func (r Run) nodeViews() []*collectors.Snapshot {
	var views []*collectors.Snapshot
	for _, node := range slices.Sorted(maps.Keys(r.Views)) {
		if node != workstation {
			views = append(views, r.Views[node])
		}
	}
	return views
}

// situationOf returns a finding of the diagnosis with the facts that its steps are written for.
func (r Run) situationOf(f checks.Finding) situation.Situation {
	seen := r.seenFrom(f)
	seen.ReadsFail = r.readsFail()
	seen.NoKubelet = r.unreachableKubelets()
	seen.LoneMember = situation.FindLoneMember(append(r.nodeViews(), r.Snapshot), r.Findings)
	return seen.Of(f)
}

// seenFrom returns the run from the viewpoint of a finding's commands.
func (r Run) seenFrom(f checks.Finding) situation.Run {
	snapshot, access := r.viewpointOf(f)
	nodeViews := r.nodeViews()
	_, logGap := logs.Seen.One(snapshot)
	return situation.Run{
		Snapshot:   snapshot,
		NodeViews:  nodeViews,
		Collected:  r.Collected,
		Findings:   r.Findings,
		Kind:       situation.Distribution(snapshot, r.Distribution),
		Connection: r.Connection,
		Merged:     r.Views != nil,
		NoHosts:    r.NoHosts,
		Logins:     r.Logins,
		Access:     access,
		LogsRead:   logGap == nil || len(nodeViews) > 0, // each node has read its own
	}
}

// viewpointOf returns the facts that a finding's commands are written for. These are the facts of its node.
// They include those of the workstation if ktriage's own commands work from there.
// Otherwise the commands run on the node that is returned as access.
func (r Run) viewpointOf(f checks.Finding) (snapshot *collectors.Snapshot, access string) {
	if r.Views == nil {
		return r.Snapshot, ""
	}
	_, node := diagnose.Locate(f)
	if r.Views[node] == nil {
		node = ""
	}
	isOfNode := f.Target.Of != "" || f.Target.Component == collectors.Host
	if outside := r.Views[workstation]; outside != nil && !isOfNode {
		_, gap := cluster.Instances.One(outside)
		isOnlySeenOutside := f.Viewpoint == workstation && node == ""
		if gap == nil || isOnlySeenOutside {
			return outside.With(r.Views[node]), ""
		}
	}
	access = cmp.Or(node, f.Viewpoint)
	return cmp.Or(r.Views[access], r.Snapshot), access
}

// readsFail reports whether kubectl cannot be expected to look up a pod.
// An API server that has lost etcd may serve some reads from its cache, but only until its liveness probe restarts it.
func (r Run) readsFail() bool {
	for _, f := range r.Functions {
		if f.Name == function.Read && f.State == function.Fails {
			return true
		}
	}
	lostEtcd := false
	for _, f := range r.Findings {
		if f.Observation.Kind != condition.APINotReady {
			continue
		}
		if f.Status == checks.OK {
			return false
		}
		if f.Status.Bad() && slices.Contains(f.Values(condition.HealthCheck), "etcd") {
			lostEtcd = true
		}
	}
	return lostEtcd
}

// unreachableKubelets lists the nodes on which logs and exec fail.
func (r Run) unreachableKubelets() []string {
	var nodes []string
	for _, f := range r.Functions {
		for _, n := range f.Nodes {
			if f.Name == function.ReachKubelets && n.State.Bad() {
				nodes = append(nodes, n.Node)
			}
		}
	}
	return nodes
}
