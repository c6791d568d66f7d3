package etcd

import (
	"net/url"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
)

// A Tenant is a Kubernetes cluster that keeps its objects in an etcd. Several may share one, each under its own prefix.
type Tenant struct {
	UID string `json:"uid"` // of its kube-system Namespace; empty if that is encrypted
	CA  []byte `json:"ca"`  // the DER certificates of its ConfigMap kube-root-ca.crt; empty if that is encrypted

	// Members counts the members that hold it. A member that has started empty may hold a new cluster of its own.
	Members int `json:"-"`
}

// Tenants lists the clusters whose objects etcd holds, those on the most members first. It needs neither an API server
// nor quorum. It is not asked through exec, where the pods identify the cluster.
var Tenants = &collectors.Fact[[]Tenant]{
	ID:      "etcd.tenants",
	Doc:     "the UID and CA of each Kubernetes cluster that is stored in etcd",
	Needs:   []collectors.Any{Members, HowReached, cluster.Instances},
	Targets: collectors.Single(Cluster),
	Ask: func(s *collectors.Snapshot, _ collectors.Target) (requests []collectors.Request) {
		if access, _ := HowReached.One(s); access.Origin == "" || access.Origin == InPods {
			return nil
		}
		members, _ := MemberTargets(s) // all are asked, since one may have lost its data
		for _, t := range members {
			call := clientAddr(s, t) + "/kv/tenants?prefix=" + url.QueryEscape(StoragePrefix(s))
			requests = append(requests, collectors.Request{Verb: collectors.Call, URL: call})
		}
		return requests
	},
	Partial: true,
	Read:    readTenants,
}

func readTenants(rs []collectors.Answered) (all []Tenant, _ error) {
	if len(rs) > 0 && !slices.ContainsFunc(rs, func(r collectors.Answered) bool { return r.Gap == nil }) {
		return nil, rs[0].Gap
	}
	for _, r := range rs {
		if r.Gap != nil {
			continue
		}
		tenants, err := readJSON[[]Tenant]([]collectors.Answered{r})
		if err != nil {
			return nil, err
		}
		for _, t := range tenants {
			i := slices.IndexFunc(all, func(other Tenant) bool { return other.UID == t.UID })
			if i < 0 {
				i = len(all)
				all = append(all, t)
			}
			all[i].Members++
		}
	}
	slices.SortStableFunc(all, func(a, b Tenant) int { return b.Members - a.Members })
	return all, nil
}

// A Selection is what the kubeconfig says about its cluster, without an API server.
type Selection struct {
	IsNone bool   `json:"none"` // there is no kubeconfig
	CA     []byte `json:"ca"`   // the DER certificates that it trusts
}

// Selected describes the cluster that the kubeconfig selects.
var Selected = &collectors.Fact[Selection]{
	ID:      "etcd.selected-cluster",
	Doc:     "whether the kubeconfig selects a cluster, and the CA that it trusts",
	Targets: collectors.Single(Cluster),
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Get, URL: "config:/selected-cluster"}}
	},
	Read: readJSON[Selection],
}
