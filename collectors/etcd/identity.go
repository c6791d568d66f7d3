package etcd

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
)

// A Match is the result of comparing etcd's data with the selected API server's.
type Match string

// The results. The zero value means that there was nothing to compare: the API
// server is down, permission is missing, or this etcd holds only Events.
const (
	SameStore     Match = "same"
	OtherStore    Match = "other"    // its kube-system Namespace is another cluster's
	DivergedStore Match = "diverged" // the same Namespace but other revisions: a restored copy
)

// WrongCluster is the kind of gap of an etcd that is not shown to back the selected API server.
const WrongCluster collectors.Kind = "wrong cluster"

// maxLeaseWitnesses bounds the Leases that are compared. One is too few: in an
// idle cluster, a given revision is a renewal of a given Lease by chance.
const maxLeaseWitnesses = 6

// witnesses is the query of the kv/identify call: the UID and resourceVersion
// of kube-system, and the resourceVersions of its most recently written Leases.
var witnesses = &collectors.Fact[string]{
	ID:    "etcd.witnesses",
	Doc:   "objects of the selected API server by which its etcd can be recognized",
	Needs: []collectors.Any{memberLists, HowReached, cluster.Instances},
	Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
		if a, _ := HowReached.One(s); a.Origin == "" || a.Origin == InPods || len(answeredLists(s)) == 0 {
			return nil, nil
		}
		if _, gap := cluster.Instances.One(s); gap.TargetFailed() {
			return nil, gap // do not wait for a dead API server twice
		}
		return []collectors.Target{Cluster}, nil
	},
	Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
		return []collectors.Request{
			{Verb: collectors.List, URL: "kube:/api/v1/namespaces?fieldSelector=metadata.name%3Dkube-system"},
			{Verb: collectors.List, URL: "kube:/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"},
		}
	},
	Partial: true,
	Fold:    foldWitnesses,
}

func foldWitnesses(*collectors.Snapshot, collectors.Target) collectors.Folder[string] {
	query, leases := url.Values{}, map[int64]string{}
	return collectors.Folder[string]{
		Add: func(_ int, o objects.Object) {
			rev, err := strconv.ParseInt(o.GetResourceVersion(), 10, 64)
			switch _, isNamespace := o.(*corev1.Namespace); {
			case isNamespace && o.GetName() == "kube-system":
				query.Set("uid", strings.Clone(string(o.GetUID())))
				query.Set("rev", strconv.FormatInt(rev, 10))
			case !isNamespace && err == nil:
				leases[rev] = strings.Clone(o.GetName())
			}
		},
		Done: func(rs []collectors.Answered) (string, error) {
			if query.Get("uid") == "" {
				return "", cmp.Or(rs[0].Gap, collectors.Gapf(collectors.Absent, "the API server lists no kube-system Namespace"))
			}
			revs := slices.Sorted(maps.Keys(leases))
			for _, rev := range revs[max(0, len(revs)-maxLeaseWitnesses):] {
				query.Add("lease", fmt.Sprintf("%d.%s", rev, leases[rev]))
			}
			return query.Encode(), nil
		},
	}
}

// storeMatch asks etcd whether it holds the witnesses.
var storeMatch = &collectors.Fact[Match]{
	ID:    "etcd.store-match",
	Doc:   "whether etcd holds the objects that the selected API server returns",
	Needs: []collectors.Any{memberLists, witnesses, cluster.Instances},
	Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
		if _, gap := witnesses.Of(s, Cluster); gap != nil {
			return nil, nil
		}
		return []collectors.Target{Cluster}, nil
	},
	Ask: func(s *collectors.Snapshot, _ collectors.Target) []collectors.Request {
		var urls []string
		for _, l := range answeredLists(s) {
			urls = append(urls, l.Target.Addr+identifyPath(s))
		}
		return []collectors.Request{{Verb: collectors.Call, URL: urls[0], Or: urls[1:]}}
	},
	Read: readJSON[Match],
}

func identifyPath(s *collectors.Snapshot) string {
	query, _ := witnesses.Of(s, Cluster)
	return "/kv/identify?" + query + "&prefix=" + url.QueryEscape(StoragePrefix(s))
}

// memberMatches asks every member if the first has diverged. That one may be a
// corrupt member of the right cluster, which must not hide it from diagnosis.
var memberMatches = &collectors.Fact[Match]{
	ID:    "etcd.member-matches",
	Doc:   "whether each member holds the selected API server's objects, if one has diverged",
	Needs: []collectors.Any{memberLists, witnesses, storeMatch, cluster.Instances},
	Targets: func(s *collectors.Snapshot) ([]collectors.Target, error) {
		if match, _ := storeMatch.Of(s, Cluster); match != DivergedStore {
			return nil, nil
		}
		var out []collectors.Target
		for _, m := range answeredLists(s)[0].Value.Members {
			t := collectors.Target{Component: collectors.Etcd, Name: cmp.Or(endpointOf(s, uint64(m.ID)), m.clientAddress())}
			if t.Name != "" && !slices.Contains(out, t) {
				out = append(out, t)
			}
		}
		return out, nil
	},
	Ask: func(s *collectors.Snapshot, t collectors.Target) []collectors.Request {
		return []collectors.Request{{Verb: collectors.Call, URL: "etcd://" + t.Name + identifyPath(s)}}
	},
	Read: readJSON[Match],
}

// clusterMatch is the result for the cluster as a whole.
func clusterMatch(s *collectors.Snapshot, origin Origin) Match {
	members, _ := memberMatches.Answers(s)
	if origin == InPods || slices.ContainsFunc(members, func(a collectors.Answer[Match]) bool { return a.Value == SameStore }) {
		return SameStore
	}
	match, _ := storeMatch.Of(s, Cluster)
	return match
}

// wrongCluster says why the endpoints must not be used, or returns nil.
func wrongCluster(a Access, match Match) *collectors.Gap {
	name := "etcd"
	if len(a.Endpoints) > 0 {
		name += " at " + hostPort(a.Endpoints[0])
	}
	var why string
	switch {
	case match == OtherStore:
		why = "belongs to another cluster: its kube-system Namespace is not the selected API server's"
	case match == DivergedStore && a.Origin != FromCluster: // divergence of the cluster's own members is a fault to diagnose
		why = "does not back the selected API server: it holds a diverged copy of the data"
	case match != SameStore && a.Origin == FromNode && !a.OwnNode:
		why = "was found on this machine, and nothing shows that it backs the selected API server"
	default:
		return nil
	}
	return collectors.Gapf(collectors.NotAsked, "%s %s", name, why).Of(WrongCluster).
		With("make --context and --etcd-endpoints name the same cluster; to use etcd alone, pass --kubeconfig /dev/null")
}
