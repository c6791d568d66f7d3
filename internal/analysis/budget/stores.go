package budget

import (
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// Heuristics, in seconds where they are times.
const (
	// slowStoreMean is a quarter of Kubernetes' SLO for writes.
	slowStoreMean = 0.25
	// slowCall is what most requests to a slow store exceed. A single stall raises only the mean.
	slowCall = 0.1
	// slowStoreFactor is how many times longer its writes take than all others.
	slowStoreFactor = 5
	// fewestSlowWrites and fewestOtherWrites allow the comparison. An idle API server still renews a few Leases.
	fewestSlowWrites, fewestOtherWrites = 5, 3
)

// A SlowStore is a set of resources whose writes wait for etcd while those of all other resources are fast.
type SlowStore struct {
	Resources []string
	// Hosts are their endpoints in --etcd-servers-overrides. There are none if the flags are not visible.
	Hosts          []string
	Writes, Others metrics.Histogram
}

// FindSlowStore compares the writes to each etcd of --etcd-servers-overrides with the rest. If the flags are not visible,
// it compares each resource. It goes by the latency SLI, which is kept by resource anyway and leaves out webhooks and
// APF queues, and confirms with etcd_request_duration_seconds that the time is spent in etcd.
func FindSlowStore(l apiserver.Latencies, requests apiserver.Stages, flags Flags) (s SlowStore, found bool) {
	overrides := flags.Overrides()
	writes, resources := map[string]metrics.Histogram{}, map[string][]string{}
	for op, x := range l.Writes.By {
		if x.Window.Count == 0 || !op.Stored() {
			continue
		}
		if op.Group == "events.k8s.io" { // both groups store their Events under the same keys
			op.Group = ""
		}
		store := overrides[op.Of()]
		if flags == nil {
			store = op.Of()
		}
		writes[store], resources[store] = writes[store].Add(x.Window), append(resources[store], op.Of())
	}
	for _, store := range slices.Sorted(maps.Keys(writes)) {
		h := writes[store]
		slow, _ := h.Above(slowCall)
		if isSlow := slow >= max(fewestSlowWrites, h.Count*3/4) && h.Mean() >= slowStoreMean; !isSlow || store == "" {
			s.Others = s.Others.Add(h)
			continue
		}
		s.Writes, s.Resources = s.Writes.Add(h), append(s.Resources, resources[store]...)
		if flags != nil {
			s.Hosts = append(s.Hosts, hostsOf(store)...)
		}
	}
	slices.Sort(s.Resources)
	s.Resources = slices.Compact(s.Resources)

	calls := requests.Writes.Store.Window
	slowCalls, _ := calls.Above(slowCall)
	isInEtcd := 2*slowCalls >= s.Writes.Count && 2*(calls.Sum+requests.Reads.Store.Window.Sum) >= s.Writes.Sum
	areOthersFast := s.Others.Count >= fewestOtherWrites && slowStoreFactor*s.Others.Mean() <= s.Writes.Mean()
	return s, s.Writes.Count > 0 && isInEtcd && areOthersFast
}

// Overrides returns the servers of each resource in --etcd-servers-overrides, by names such as "leases.coordination.k8s.io".
// The flag's format is group/resource#url;url,... and /flagz puts it in brackets.
func (f Flags) Overrides() map[string]string {
	overrides := map[string]string{}
	list := f["etcd-servers-overrides"]
	if inner, ok := strings.CutPrefix(list, "["); ok {
		list = strings.TrimSuffix(inner, "]")
	}
	for override := range strings.SplitSeq(list, ",") {
		if name, servers, ok := strings.Cut(override, "#"); ok && servers != f["etcd-servers"] {
			group, resource := path.Split(name)
			overrides[apiserver.Operation{Group: strings.TrimSuffix(group, "/"), Resource: resource}.Of()] = servers
		}
	}
	return overrides
}

func hostsOf(servers string) (hosts []string) {
	for server := range strings.SplitSeq(servers, ";") {
		if u, err := url.Parse(server); err == nil && u.Host != "" {
			server = u.Host
		}
		hosts = append(hosts, server)
	}
	return hosts
}

// split divides a write's mean time in etcd between the slow store and the others.
func (s SlowStore) split(seconds float64) []StageTime {
	share := s.Writes.Sum / (s.Writes.Sum + s.Others.Sum)
	return fitted(seconds, Unexplained, StageTime{Stage: OneStore, Seconds: seconds * share, Where: strings.Join(s.Resources, ", ")})
}
