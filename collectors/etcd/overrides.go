package etcd

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
)

// StoreMark is the name of the mark that says which separate etcd a finding is about.
const StoreMark = "etcd-store"

// MarkedStore returns the StoreMark among a finding's marks; "" for all that is not about a separate etcd.
func MarkedStore(marks []string) string {
	for _, m := range marks {
		if store, ok := strings.CutPrefix(m, StoreMark+"="); ok {
			return store
		}
	}
	return ""
}

// PerStore names those of the facts, and of all that they need, that depend on which etcd is selected.
func PerStore(facts []collectors.Any) (names []string) {
	depends := map[string]bool{}
	var visit func(collectors.Any) bool
	visit = func(f collectors.Any) bool {
		d, seen := depends[f.Name()]
		if seen {
			return d
		}
		d = f.Name() == givenAccess.ID
		for _, need := range f.Requires() {
			d = visit(need) || d
		}
		if depends[f.Name()] = d; d {
			names = append(names, f.Name())
		}
		return d
	}
	for _, f := range facts {
		visit(f)
	}
	return names
}

// OverrideAlarms holds the alarms of each separate etcd that the API servers
// use through --etcd-servers-overrides, usually for Events. A target's Name is
// the resource and its Addr the endpoints, as --etcd-endpoints takes them.
var OverrideAlarms = &collectors.Fact[Alarms]{
	ID:      "etcd.override-alarms",
	Doc:     "the alarms of each separate etcd in --etcd-servers-overrides",
	Needs:   []collectors.Any{cluster.Instances, HowReached},
	Targets: OverrideTargets,
	Ask: func(s *collectors.Snapshot, t collectors.Target) []collectors.Request {
		access, _ := HowReached.One(s)
		var urls []string
		for u := range strings.SplitSeq(t.Addr, ",") {
			if usable(u) || access.OwnNode { // elsewhere, a loopback address may be another cluster's
				urls = append(urls, "etcd://"+hostPort(u)+"/maintenance/status")
			}
		}
		if len(urls) == 0 {
			return nil
		}
		return []collectors.Request{{Verb: collectors.Call, URL: urls[0], Or: urls[1:]}}
	},
	Read: func(rs []collectors.Answered) (Alarms, error) {
		if len(rs) == 0 {
			return Alarms{}, collectors.Gapf(collectors.NotAsked, "it has only loopback addresses")
		}
		st, err := readStatus(rs)
		return Alarms{Raised: alarmsOf(st), From: Status}, err
	},
}

// OverrideTargets lists the separate etcds, unless the run is about one of them.
func OverrideTargets(s *collectors.Snapshot) (out []collectors.Target, _ error) {
	pods, _ := cluster.Instances.One(s)
	for name, urls := range overrides(pods) {
		if SelectedStore(s) == "" {
			out = append(out, collectors.Target{Component: collectors.Etcd, Name: name, Addr: strings.Join(urls, ",")})
		}
	}
	slices.SortFunc(out, collectors.CompareTargets)
	return out, nil
}

// overrides returns the endpoints of each separate etcd in the API servers' --etcd-servers-overrides, whose format is
// group/resource#url;url,... An etcd that holds several resources is named after the first.
func overrides(pods []cluster.Instance) map[string][]string {
	stores := map[string][]string{}
	for _, p := range pods {
		seen := strings.Split(p.Flag("etcd-servers", ""), ",")
		for override := range strings.SplitSeq(p.Flag("etcd-servers-overrides", ""), ",") {
			resource, servers, _ := strings.Cut(override, "#")
			name, urls := path.Base(resource), strings.Split(servers, ";")
			if servers != "" && stores[name] == nil && !overlap(urls, seen) {
				stores[name] = urls
			}
			seen = append(seen, urls...)
		}
	}
	return stores
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(u string) bool { return slices.Contains(b, u) })
}

// SelectedStore names the separate etcd that --etcd-store or --etcd-endpoints selects, if any.
func SelectedStore(s *collectors.Snapshot) string {
	access, _ := HowReached.One(s)
	pods, _ := cluster.Instances.One(s)
	stores := overrides(pods)
	for _, name := range slices.Sorted(maps.Keys(stores)) {
		if access.Origin != "" && overlap(stores[name], access.Endpoints) {
			return name
		}
	}
	return access.Store
}

// selectedPods returns the pods of the selected etcd. A separate etcd often shares its nodes and member names with
// the main one, whose pods must not be taken for its own.
func selectedPods(s *collectors.Snapshot) ([]cluster.Instance, *collectors.Gap) {
	pods, gap := cluster.InRole(s, cluster.RoleEtcd)
	store := SelectedStore(s)
	if store == "" {
		pods = slices.DeleteFunc(pods, func(p cluster.Instance) bool { return p.Store != "" })
		if gap == nil && len(pods) == 0 {
			gap = collectors.Gapf(collectors.Absent, "only a separate etcd has control-plane pods")
		}
		return pods, gap
	}
	access, _ := HowReached.One(s)
	pods = slices.DeleteFunc(pods, func(p cluster.Instance) bool {
		return !overlap(strings.Split(p.Flag("listen-client-urls", "")+","+clientURL(p), ","), access.Endpoints)
	})
	if len(pods) == 0 {
		return nil, collectors.Gapf(collectors.Absent, "the separate etcd for %s has no control-plane pods", store)
	}
	return pods, nil
}

// unknownStore says why --etcd-store yields no endpoint.
func unknownStore(s *collectors.Snapshot, store string) *collectors.Gap {
	pods, gap := cluster.InRole(s, cluster.RoleAPIServer)
	stores, why := overrides(pods), "the API servers have no --etcd-servers-overrides"
	switch {
	case gap != nil:
		why = "the API servers' flags cannot be read: " + gap.Detail
	case stores[store] != nil:
		why = "it has only loopback addresses; run ktriage as root on a control-plane node"
	case len(stores) > 0:
		why = "--etcd-servers-overrides has only " + strings.Join(slices.Sorted(maps.Keys(stores)), ", ")
	}
	return collectors.Gapf(collectors.NotAsked, "no endpoint for --etcd-store %s: %s", store, why).
		With("name its members with --etcd-endpoints instead")
}
