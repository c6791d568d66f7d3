package nodes

import (
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/nodes"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

//go:embed version_skew.md
var versionSkewDoc string

// VersionSkew looks for kubelets that are too old for the API server, or newer.
var VersionSkew = &checks.Check{
	ID:        "node-version-skew",
	Component: collectors.Nodes,
	Title:     "kubelets have a version that the API server supports",
	Doc:       versionSkewDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{nodes.Conditions, cluster.Version},
	Remedies: []checks.Remedy{
		{Title: "list the nodes' versions", Command: "kubectl get nodes --sort-by=.status.nodeInfo.kubeletVersion",
			Risk: checks.ReadOnly},
	},
	Run: versionSkew,
}

const skewSource = "Kubernetes version skew policy"

func versionSkew(p *checks.Pass) {
	h, gap := checks.One(p, nodes.Conditions)
	if gap != nil {
		p.Unknown(nodes.All, gap)
		return
	}
	api, gap := checks.One(p, cluster.Version)
	if gap != nil {
		if !suspectNewerWorkers(p, h) {
			p.Unknown(nodes.All, gap)
		}
		return
	}
	most := lifecycle.MostBehind(lifecycle.Kubelet, api.Minor)
	type group struct {
		nodes.Kubelet
		version string
		older   int
	}
	var known []group
	var unread int
	for _, v := range slices.Sorted(maps.Keys(h.Kubelets)) {
		r, err := cluster.ParseRelease(v)
		if err != nil || r.Major != api.Major {
			unread += h.Kubelets[v].Nodes
			continue
		}
		known = append(known, group{h.Kubelets[v], v, api.Minor - r.Minor})
	}
	if len(known) == 0 {
		p.Unknown(nodes.All, collectors.Gapf(collectors.Absent, "no kubelet version on any of %s",
			checks.Count(h.All, "node")))
		return
	}
	oldest := slices.MaxFunc(known, func(a, b group) int { return cmp.Compare(a.older, b.older) })
	newest := slices.MinFunc(known, func(a, b group) int { return cmp.Compare(a.older, b.older) })
	var v *checks.Verdict
	switch {
	case newest.older < 0:
		v = p.Warn(nodes.All, "kubelet %s is newer than the API server's %s, which is not supported; it runs on %s",
			newest.version, api.Git, nodesLike(newest.Nodes, newest.Example))
	case oldest.older > most:
		v = p.Warn(nodes.All, "kubelet %s is %d minor versions older than the API server's %s; it runs on %s",
			oldest.version, oldest.older, api.Git, nodesLike(oldest.Nodes, oldest.Example)).
			Note(checks.NoteReason, "the limit is %d minor versions", most)
	case oldest.older == most:
		v = p.Info(nodes.All, "kubelet %s is %d minor versions older than the API server's %s; it runs on %s",
			oldest.version, oldest.older, api.Git, nodesLike(oldest.Nodes, oldest.Example)).
			WithEffect("these kubelets must be upgraded before the control plane")
	default:
		v = p.OK(nodes.All, "kubelets are at most %s older than the API server's %s",
			checks.Count(oldest.older, "minor version"), api.Git)
	}
	v.Saw(nodes.Conditions, "oldest kubelet", oldest.version, fmt.Sprintf("%d minor versions", most), skewSource)
}

// suspectNewerWorkers warns of a kubelet that is newer than that of every control-plane node, and reports whether there is one.
// Those nodes are upgraded first, so their version is probably that of the API server.
func suspectNewerWorkers(p *checks.Pass, h nodes.Health) bool {
	var newest, ofControlPlane cluster.Release
	for _, version := range slices.Sorted(maps.Keys(h.Kubelets)) {
		r, _ := cluster.ParseRelease(version) // an unreadable one is older than any
		if r.Minor > newest.Minor {
			newest = r
		}
		if r.Minor > ofControlPlane.Minor && h.Kubelets[version].OnControlPlane {
			ofControlPlane = r
		}
	}
	if ofControlPlane.Minor == 0 || newest.Minor == ofControlPlane.Minor {
		return false
	}
	workers := h.Kubelets[newest.Git]
	p.Warn(nodes.All, "kubelet %s on %s is probably newer than the API server, because the control-plane nodes run %s",
		newest.Git, nodesLike(workers.Nodes, workers.Example), ofControlPlane.Git).
		Note(checks.NoteReason, "a kubelet must not be newer than the API server").
		OnlyRemedy(
			checks.Remedy{Title: "read the API server's version", Command: "kubectl version", Risk: checks.ReadOnly},
			checks.Remedy{Title: "upgrade the control plane, one minor version at a time", If: "the API server is older than that kubelet", Risk: checks.Disruptive},
		)
	return true
}

func nodesLike(count int, example string) string {
	if count == 1 {
		return "node " + example
	}
	return checks.Count(count, "node") + ", such as " + example
}
