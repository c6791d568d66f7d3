package report

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/advise/situation"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/command"
	"github.com/ktriage/ktriage/internal/model/function"
)

// A FoundHost is a host that --ssh found by itself.
type FoundHost struct {
	Host   string          `json:"host"`
	Source host.HostSource `json:"source"` // last-healthy-run, serving-certificate, kubeconfig or etcd-members
}

// viewpoints lists the nodes that a run with several viewpoints saw from within.
func (r Run) viewpoints() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.Views)), func(node string) bool { return node == "" })
}

// views returns the snapshots of those nodes.
func (r Run) views() (out []*collectors.Snapshot) {
	for _, node := range r.viewpoints() {
		out = append(out, r.Views[node])
	}
	return out
}

// seenFrom returns the run with the facts that a finding's commands are written for: those of its node, and those of
// the workstation if ktriage's own commands can work from there. Otherwise they run on the node that it also returns.
func (r Run) seenFrom(f checks.Finding) (_ Run, on string) {
	if r.Views == nil {
		return r, ""
	}
	_, node := diagnose.Locate(f)
	if r.Views[node] == nil {
		node = ""
	}
	if here := r.Views[""]; here != nil && f.Target.Of == "" && f.Target.Component != collectors.Host {
		if _, gap := cluster.Instances.One(here); gap == nil || f.Viewpoint == "" && node == "" {
			r.Snapshot = here.With(r.Views[node])
			return r, ""
		}
	}
	on = cmp.Or(node, f.Viewpoint)
	r.Snapshot = cmp.Or(r.Views[on], r.Snapshot)
	return r, on
}

// situation returns a finding with what its steps are written for. all are the run's findings before suppression.
func (r Run) situation(f checks.Finding, all []checks.Finding) situation.Situation {
	r, on := r.seenFrom(f)
	_, unread := logs.Seen.One(r.Snapshot)
	return situation.Run{
		Snapshot: r.Snapshot, NodeViews: r.views(), Findings: all, Kind: distribution(r), Connection: r.Connection,
		Merged: r.Views != nil, NoHosts: r.NoHosts, Logins: r.Logins, Access: on,
		LogsRead:     unread == nil || len(r.viewpoints()) > 0, // each node has read its own
		ChangedFiles: r.ChangedFiles, ReadsFail: r.readsFail, NoKubelet: r.noKubelet, LoneMember: r.loneMember,
	}.Of(f)
}

// readsFail reports whether kubectl cannot be expected to look up a pod. An API server that has lost etcd may still serve
// some reads from its cache, until its liveness probe restarts it.
func readsFail(functions []function.Status, all []checks.Finding) bool {
	if slices.ContainsFunc(functions, func(f function.Status) bool { return f.Name == function.Read && f.State == function.Fails }) {
		return true
	}
	var lostEtcd, ready bool
	for _, f := range all {
		if f.Observation.Kind == condition.APINotReady {
			lostEtcd = lostEtcd || f.Status.Bad() && slices.Contains(f.Values(condition.HealthCheck), "etcd")
			ready = ready || f.Status == checks.OK
		}
	}
	return lostEtcd && !ready
}

// unreachableKubelets lists the nodes on which logs and exec fail.
func unreachableKubelets(functions []function.Status) (nodes []string) {
	for _, f := range functions {
		for _, n := range f.Nodes {
			if f.Name == function.ReachKubelets && n.State.Bad() {
				nodes = append(nodes, n.Node)
			}
		}
	}
	return nodes
}

// sshFlag returns the flag that repeats a run with several viewpoints.
func (r Run) sshFlag() string {
	if len(r.SSHHosts) == 0 {
		return "--ssh"
	}
	return "--ssh=" + command.Quote(strings.Join(r.SSHHosts, ","))
}
