package situation

import (
	"cmp"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/kube/distro"
)

// Distribution returns the kind of cluster that commands are written for.
// If the API server does not identify it, the user's --distribution, the node's files or the input's text may.
func Distribution(s *collectors.Snapshot, named cluster.Distribution) cluster.Identity {
	kind, gap := cluster.WhatKind.One(s)
	n, away := host.Nodes.One(s)
	access, _ := cluster.HowReached.One(s)
	given := cmp.Or(named, access.Distribution)
	switch x := n.Service; {
	case x != nil && (given == "" || given == x.Distribution):
		kind = cluster.Identity{Distribution: x.Distribution, Evidence: "the files of this node", Embedded: x.Role.Whole(), SQL: len(x.Etcd) == 0}
		if x.HomeFrom != "" {
			kind.Evidence += ", whose data-dir is set in " + x.HomeFrom
		}
		return kind
	case given != "" && kind.Distribution != given && kind.Distribution != cluster.OpenShift:
		return cluster.Identity{Distribution: given, Evidence: "--distribution", Away: given == distro.Hosted}
	case given != "", distro.Named(string(kind.Distribution)) != distro.Kubeadm:
		return kind
	case n.Distribution != "":
		return cluster.Identity{Distribution: n.Distribution, Evidence: "the files of this node"}
	case access.Mentions != "":
		return cluster.Identity{Distribution: access.Mentions, Evidence: access.MentionedBy}
	}
	kind.Assumed = (kind.Assumed || gap != nil) && away != nil
	return kind
}
