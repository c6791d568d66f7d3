package pods

import (
	_ "embed"
	"maps"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/functions"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
	"github.com/ktriage/ktriage/internal/model/chrono"
)

//go:embed sandbox_lost.md
var sandboxLostDoc string

// SandboxLost finds the nodes that bring back only their hostNetwork pods, as after a reboot without a network plugin.
var SandboxLost = &checks.Check{
	ID:        "pod-sandbox-lost",
	Component: collectors.Pods,
	Title:     "running pods get a new sandbox when they lose theirs",
	Doc:       sandboxLostDoc,
	Observes:  condition.SandboxFailing,
	Needs:     []collectors.Any{functions.Sandboxes, cluster.Clock},
	Remedies: []checks.Remedy{
		{Title: "show the kubelet's errors about sandboxes", Command: "kubectl get events -A --field-selector reason=FailedCreatePodSandBox", Risk: checks.ReadOnly},
		{Title: "list the CNI configuration and plugins", Command: "ls -l /etc/cni/net.d /opt/cni/bin", Risk: checks.ReadOnly, Where: effect.Node},
		{Title: "get the network plugin's pod running on the affected node, or install the plugin again", Risk: checks.Disruptive},
	},
	Run: sandboxLost,
}

const (
	// networkStart is how long a network plugin may take to serve, once its node starts pods (heuristic).
	networkStart = 45 * time.Second
	// sandboxStart is how long a sandbox may take on a node where no network plugin has to start first (heuristic).
	sandboxStart = 20 * time.Second
	// mostSandboxNodes bounds the findings.
	mostSandboxNodes = 5
)

func sandboxLost(p *checks.Pass) {
	all := collectors.Target{Component: collectors.Pods}
	byNode, gap := checks.One(p, functions.Sandboxes)
	if gap != nil && gap.Reason == collectors.Forbidden {
		p.Unknown(all, gap)
		return
	}
	if gap != nil || len(byNode) == 0 { // as in the captures of earlier releases
		p.Nothing(all, "no pod was read that reports the state of its sandbox")
		return
	}
	skew, _ := checks.One(p, cluster.Clock) // without it, this machine's clock has to do
	now, reported := p.Now().Add(skew), 0
	for _, node := range slices.Sorted(maps.Keys(byNode)) {
		n := byNode[node]
		if len(n.Workloads) < 2 || !onlyHostNetwork(n) || reported == mostSandboxNodes {
			continue
		}
		reported++
		v := p.Warn(collectors.Target{Component: collectors.Nodes, Name: node, Node: node},
			"the pod network does not come up: %s still show phase Running but have had no sandbox for %s, while hostNetwork pods start", checks.Count(n.Lost, "pod"), checks.Span(now.Sub(n.Last.At))).
			Note(checks.NoteDetail, "PodReadyToStartContainers is False for pods such as %s", n.Last.Pod).
			On(condition.Kubelet, node).Blames(condition.CNIFailing).Flag(condition.Inferred)
		timeline.Since(v, n.Last.At)
		grace := timeline.Grace{Age: now.Sub(chrono.Later(n.OnHost, n.Last.At)), Wait: networkStart}
		if !n.HasAgent {
			grace.Wait = sandboxStart
			v.Note(checks.NoteReason, "no pod of a network plugin was found on the node")
		}
		if isEverywhere(byNode) {
			v.Flag(condition.ClusterWide).WithEffect("no pod on the pod network has a sandbox on any of the %d nodes that were read", len(byNode))
		}
		grace.Apply(v)
	}
	if reported == 0 { // which says nothing about the sandboxes of new pods
		p.OK(all, "no node has several workloads that stay without their sandbox").Observes(condition.Hazard)
	}
}

// onlyHostNetwork reports whether a node has started only hostNetwork pods since the others lost their sandboxes. That
// shows that the kubelet and the runtime work.
func onlyHostNetwork(n *functions.NodeSandboxes) bool {
	return n.Lost > 0 && n.OnHost.After(n.Last.At.Add(-networkStart)) && !n.Networked.After(n.Last.At)
}

// isEverywhere reports whether there are several nodes, and no pod on the pod network has a sandbox on any of them.
func isEverywhere(byNode map[string]*functions.NodeSandboxes) bool {
	affected := 0
	for _, n := range byNode {
		if !n.Networked.IsZero() {
			return false
		}
		if onlyHostNetwork(n) {
			affected++
		}
	}
	return affected > 1
}
