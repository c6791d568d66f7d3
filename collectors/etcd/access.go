package etcd

import (
	"encoding/json"
	"net/url"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
)

// Cluster is the target of facts about etcd as a whole.
var Cluster = collectors.Target{Component: collectors.Etcd}

// Remedy is what gives a run the client certificate that etcd's gRPC API wants.
const Remedy = "give a client certificate for etcd: --etcd-endpoints, --etcd-cacert, --etcd-cert and --etcd-key"

// An Origin says how a run came by its etcd endpoints. It is empty in offline
// evidence and in old captures, which hold no requests that depend on it.
type Origin string

// The origins.
const (
	Named       Origin = "named"   // by flag or environment
	FromCluster Origin = "cluster" // routable addresses in the selected cluster's own pods
	InPods      Origin = "exec"    // etcdctl runs in the selected cluster's own pods
	FromNode    Origin = "node"    // the loopback address, because this machine has etcd certificates
)

// An Access is what this run was given to reach etcd with.
type Access struct {
	Endpoints       []string `json:"endpoints"`       // as given by flag or environment; empty if they were not
	EndpointsFrom   string   `json:"endpointsFrom"`   // where they were found
	Credentials     bool     `json:"credentials"`     // whether there is a client certificate
	CredentialsFrom string   `json:"credentialsFrom"` // where it was found
	Tried           []string `json:"tried"`           // where it was looked for

	Origin Origin `json:"origin,omitempty"`
	// OwnNode says that the kubeconfig selects this machine's cluster, or that there is no kubeconfig.
	OwnNode bool `json:"ownNode,omitempty"`
	// Etcdctl holds the TLS flags with which etcdctl connects as this run does: paths, no secrets.
	Etcdctl []string `json:"etcdctl,omitempty"`
	// Layout is the distribution in whose directory the client certificate was found, if any.
	Layout cluster.Distribution `json:"layout,omitempty"`
	// Store is the resource whose separate etcd was selected; empty for the main etcd.
	Store string `json:"store,omitempty"`
	// User is the etcd user that logs in with a password, if any.
	User string `json:"user,omitempty"`

	Client *collectors.Cert  `json:"client"` // the client certificate; nil without one, or in a recording of before
	CA     []collectors.Cert `json:"ca"`     // what it is told to trust
}

// LacksCertificate reports whether a request to etcd failed only because the run was given no access, and found no client
// certificate. That is usual on a workstation.
func (a Access) LacksCertificate(why *collectors.Gap) bool {
	hasNoAccess := a.Origin == FromCluster && !a.Credentials && a.User == ""
	return hasNoAccess && why != nil && why.Reason == collectors.Forbidden && why.Scheme() == "etcd"
}

// HowReached tells which endpoints and credentials the run has for etcd. The
// command lines of etcd's pods, and of the API servers where etcd runs outside
// the cluster, are hints where to look.
var HowReached = &collectors.Fact[Access]{
	ID:      "etcd.access",
	Doc:     "which endpoints and client certificate this run has for etcd",
	Needs:   []collectors.Any{givenAccess, cluster.WhatKind, cluster.Instances},
	Targets: collectors.Single(Cluster),
	Ask: func(s *collectors.Snapshot, _ collectors.Target) []collectors.Request {
		if h := serverHints(s); h != nil {
			return []collectors.Request{{Verb: collectors.Get, URL: "config:/etcd?" + h.Encode()}}
		}
		return nil
	},
	Partial: true,
	Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[Access] {
		return collectors.Folder[Access]{Done: func(rs []collectors.Answered) (Access, error) {
			if len(rs) > 0 && rs[0].Gap == nil {
				return readJSON[Access](rs)
			}
			a, gap := givenAccess.One(s)
			if gap != nil {
				return a, gap
			}
			return a, nil
		}}
	},
}

// serverHints returns the API servers' own way to etcd, loopback addresses included, if the run needs it: for a
// separate etcd, or for one that only their nodes can reach. Captures fix the URL of the first request, so these
// hints go into a second.
func serverHints(s *collectors.Snapshot) url.Values {
	a, _ := givenAccess.One(s)
	pods, _ := cluster.InRole(s, cluster.RoleEtcd)
	apis, _ := cluster.InRole(s, cluster.RoleAPIServer)
	var servers []string
	switch {
	case a.Store != "":
		servers = overrides(apis)[a.Store]
	case a.Origin == FromCluster && a.Credentials && len(a.Endpoints)+len(pods) == 0 && len(apis) > 0:
		servers = strings.Fields(apis[0].Flag("etcd-servers", ""))
	}
	if len(servers) == 0 {
		return nil
	}
	h := url.Values{"servers": servers}
	for _, p := range apis {
		if cert := p.Flag("etcd-certfile", ""); cert != "" && !slices.Contains(h["cert"], cert) {
			h.Add("cacert", p.Flag("etcd-cafile", ""))
			h.Add("cert", cert)
			h.Add("key", p.Flag("etcd-keyfile", ""))
		}
	}
	return h
}

var givenAccess = &collectors.Fact[Access]{
	ID:      "etcd.given-access",
	Doc:     "the etcd endpoints and client certificate from flags, variables, pods and this machine's files",
	Needs:   []collectors.Any{cluster.WhatKind, cluster.Instances},
	Targets: collectors.Single(Cluster),
	Ask: func(s *collectors.Snapshot, _ collectors.Target) []collectors.Request {
		u := "config:/etcd"
		if h := hints(s); len(h) > 0 {
			u += "?" + h.Encode()
		}
		return []collectors.Request{{Verb: collectors.Get, URL: u}}
	},
	Read: func(rs []collectors.Answered) (a Access, err error) {
		err = json.Unmarshal(rs[0].Body, &a)
		return a, err
	},
}

// hints lists where a client certificate may lie, and the endpoints of an etcd
// that has no pods.
func hints(s *collectors.Snapshot) url.Values {
	h := url.Values{}
	add := func(key, value string) {
		if value != "" && !slices.Contains(h[key], value) {
			h.Add(key, value)
		}
	}
	pods, _ := cluster.InRole(s, cluster.RoleEtcd)
	for _, p := range pods {
		add("cacert", p.Flag("trusted-ca-file", ""))
		add("cert", p.Flag("cert-file", ""))
		add("key", p.Flag("key-file", ""))
	}
	if len(pods) > 0 {
		return h
	}
	for _, u := range apiServersEtcd(s) {
		add("endpoints", u)
	}
	apis, _ := cluster.InRole(s, cluster.RoleAPIServer)
	for _, p := range apis {
		add("cacert", p.Flag("etcd-cafile", ""))
		add("cert", p.Flag("etcd-certfile", ""))
		add("key", p.Flag("etcd-keyfile", ""))
	}
	return h
}

// apiServersEtcd lists the etcd URLs on the API servers' command lines. A
// loopback address means another etcd on each node, and says nothing here.
func apiServersEtcd(s *collectors.Snapshot) []string {
	var out []string
	apis, _ := cluster.InRole(s, cluster.RoleAPIServer)
	for _, p := range apis {
		for u := range strings.SplitSeq(p.Flag("etcd-servers", ""), ",") {
			if usable(u) && !slices.Contains(out, u) {
				out = append(out, u)
			}
		}
	}
	slices.Sort(out)
	return out
}

// PodTLSFlags returns the TLS flags for etcdctl inside an etcd pod, where the
// member's own certificate serves as the client's; nil if the pod does not show them.
func PodTLSFlags(pod cluster.Instance) (flags []string) {
	for _, f := range [][2]string{{"--cacert=", "trusted-ca-file"}, {"--cert=", "cert-file"}, {"--key=", "key-file"}} {
		file := pod.Flag(f[1], "")
		if file == "" || strings.Contains(file, "$") {
			return nil
		}
		flags = append(flags, f[0]+file)
	}
	return flags
}
