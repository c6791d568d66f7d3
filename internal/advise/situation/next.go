package situation

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/model/trait"
)

// Next returns the look that best separates the candidates of a problem whose cause is not confirmed.
func (x Situation) Next(d diagnose.Problem, options []advice.Step) (advice.Step, bool) {
	if d.Confidence == diagnose.Confirmed {
		return advice.Step{}, false
	}
	if x.IsLeftToProvider(d) {
		return x.supportStep(), true
	}
	// kubectl cannot read the logs of an API server that the evidence shows to be failing.
	x.At.OnNode, x.Access = x.At.OnNode || trait.Has(d.Condition, trait.APIOutage), ""
	var probes []advice.Step
	for _, c := range d.Separators() {
		if r, ok := x.probe(c); ok {
			if s, ok := x.Step(r); ok {
				probes = append(probes, s)
			}
		}
	}
	for _, s := range append(probes, options...) {
		if s.Risk == checks.ReadOnly && s.Line.Text != "" {
			return s, true
		}
	}
	return advice.Step{}, false
}

// IsLeftToProvider reports whether every candidate is in the etcd of a managed cluster, or on the API server's path to it.
// Its users can inspect neither.
func (x Situation) IsLeftToProvider(d diagnose.Problem) bool {
	isInEtcd := func(c diagnose.Candidate) bool { return c.Entity.Program == condition.Etcd }
	isElsewhere := func(c diagnose.Candidate) bool {
		return !isInEtcd(c) && (c.Entity.Program != condition.APIServer || c.Kind != condition.NetworkBlocked)
	}
	return x.At.Kind.Managed() && slices.ContainsFunc(d.Candidates, isInEtcd) && !slices.ContainsFunc(d.Candidates, isElsewhere)
}

func (x Situation) supportStep() advice.Step {
	s, _ := x.Step(checks.AskSupport(x.At.Kind.Keeper(), "; only they can investigate further"))
	return s
}

// probe returns the command that decides a candidate, if the operator can run it.
func (x Situation) probe(c diagnose.Candidate) (checks.Remedy, bool) {
	r, at := checks.Remedy{Risk: checks.ReadOnly}, x.At
	onEveryNode := c.Entity.Program == condition.Kubelet || c.Entity.Program == condition.Runtime
	switch c.Probe {
	case diagnose.ProbeWebhooks:
		r.Title = "list the admission policies and webhooks"
		r.Command = "kubectl get validatingadmissionpolicies,validatingwebhookconfigurations,mutatingwebhookconfigurations"
		return r, true
	case diagnose.ProbeAPIServices:
		r.Title, r.Command = "list the unavailable APIServices", "kubectl get apiservices | grep -v True"
		return r, true
	case diagnose.ProbeEtcd:
		r.Title, r.Command = "check the etcd members", "{ktriage etcd status}"
		if _, gap := etcd.Members.One(x.Snapshot); gap != nil && at.Kind.MayLackEtcd() && at.Target.Component != collectors.Etcd {
			return r, false
		}
	case diagnose.ProbeNode:
		r.Title, r.Command = "check the host", "{ktriage doctor --node}"
		if command.Usable(c.Entity.Node) {
			r.On = c.Entity.Node
		}
		if at.Target.Component == collectors.Host {
			return r, false // this run did
		}
	case diagnose.ProbeLogs:
		r.Title, r.Command = "read the log of "+string(c.Entity.Program), "{logs "+string(c.Entity.Program)+"}"
		// --logs reads only the control plane's pods.
		noPod := at.Kind.Podless() || c.Entity.Program == condition.Etcd && (at.ExternalEtcd || at.Known[etcd.StoreMark] != "")
		if !x.LogsRead && !onEveryNode && !at.OnNode && !noPod && !x.isOfFiles() {
			r = checks.ReadLogs
		}
	}
	return r, onEveryNode || !at.Kind.Managed()
}

// OverSSH returns the one run that takes the place of a look at a node, if this run saw none from within.
func (x Situation) OverSSH(d diagnose.Problem, next advice.Step) (advice.Step, bool) {
	onNode := func(c diagnose.Candidate) bool {
		isInKubeconfig := c.Kind == condition.EndpointWrong && (c.Entity.Program == condition.Controllers || c.Entity.Program == condition.Scheduler)
		isInUnreachedEtcd := c.Probe == diagnose.ProbeEtcd && !x.At.EtcdReached // ktriage etcd status would take the same route
		return isInKubeconfig || c.Probe == diagnose.ProbeNode || isInUnreachedEtcd
	}
	if len(d.Candidates) == 0 || (!next.Place.OnNode() && !slices.ContainsFunc(d.Candidates, onNode)) {
		return advice.Step{}, false
	}
	return x.RunOverSSH(next.Place.Nodes...)
}

// RunOverSSH returns the step that repeats the diagnosis with data from the nodes, if this run lacks that and could get it.
// A run on a node lacks it only for the other nodes among those that are wanted.
func (x Situation) RunOverSSH(wanted ...string) (advice.Step, bool) {
	local, away := host.Nodes.One(x.Snapshot)
	hasSeenAll := away == nil && !slices.ContainsFunc(wanted, func(node string) bool { return node != local.Name })
	noSSH := x.Kind.Managed() || x.Kind.Distribution == cluster.Talos
	if (x.Merged && !x.NoHosts) || hasSeenAll || x.isOfFiles() || noSSH {
		return advice.Step{}, false
	}
	r := checks.Remedy{Title: "run ktriage again with data from the nodes, over SSH", Command: "ktriage doctor --ssh", Risk: checks.ReadOnly}
	if _, unlisted := cluster.NodeSummary.One(x.Snapshot); unlisted != nil {
		r.Title, r.Command = "run ktriage again with data from the control-plane nodes, over SSH", r.Command+"={hosts}"
		x.At.Known["hosts"] = strings.Join(x.knownHosts(), ",")
	}
	return x.Step(r)
}

// isOfFiles reports whether the run has seen neither an API server nor a node, so that no flag can make it see more.
func (x Situation) isOfFiles() bool {
	access, _ := cluster.HowReached.One(x.Snapshot)
	_, away := host.Nodes.One(x.Snapshot)
	return access.Server == "" && away != nil
}

// knownHosts returns the control-plane nodes of the last healthy run, or else the nodes of etcd's members.
func (x Situation) knownHosts() (hosts []string) {
	record, _ := healthy.Given.One(x.Snapshot)
	for _, m := range record.ControlPlane() {
		hosts = append(hosts, m.Name)
	}
	if len(hosts) > 0 {
		return hosts
	}
	hosts = slices.Clone(x.At.EtcdNodes)
	peers, _ := host.Peers.One(x.Snapshot) // a member without a leader may not list them
	for _, peer := range peers {
		if node := x.nodeOf(etcd.Member{Name: peer.Name, Peer: peer.Addr}); command.Usable(node) && !slices.Contains(hosts, node) {
			hosts = append(hosts, node)
		}
	}
	if local, away := host.Nodes.One(x.Snapshot); away == nil && len(peers) > 0 && command.Usable(local.Name) && len(x.At.EtcdNodes) == 0 {
		hosts = slices.Insert(hosts, 0, local.Name)
	}
	return hosts
}
