package operator

import (
	"net/url"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// A Usage is how close a container is to its limits.
type Usage struct {
	// Periods counts the CFS periods in which it has run since it started, and Throttled those in which it reached its CPU limit.
	Periods, Throttled float64
	MemoryBytes        int64 // its working set
}

// fewPeriods are 10 seconds of the kernel's default period. A container uses that many for its start alone.
const fewPeriods = 100

// ThrottledShare is the share of its periods in which the container was throttled, or 0 if it has had too few.
func (u *Usage) ThrottledShare() float64 {
	if u == nil || u.Periods < fewPeriods {
		return 0
	}
	return u.Throttled / u.Periods
}

// Source: github.com/google/cadvisor, docs/storage/prometheus.md.
const (
	periods    = "container_cpu_cfs_periods_total"
	throttled  = "container_cpu_cfs_throttled_periods_total"
	workingSet = "container_memory_working_set_bytes"
)

type containerID struct{ namespace, pod, container string }

func (p *Pod) containerID() containerID { return containerID{p.Namespace, p.Name, p.Container.Name} }

// usageFact reads the node's cAdvisor metrics through the API server, if the container has a limit. It takes one sample,
// because cAdvisor refreshes them only every 10 to 15 seconds.
func usageFact(lead Lead, pods *collectors.Fact[Examination]) *collectors.Fact[map[containerID]*Usage] {
	return &collectors.Fact[map[containerID]*Usage]{
		ID:    "operator.usage " + lead.ID(),
		Needs: []collectors.Any{pods},
		Targets: ifPod(pods, func(p *Pod) bool {
			c := p.Container
			return p.Node != "" && c.Running && (c.MilliCPU > 0 || c.MemoryBytes > 0) && !lead.IsRenewed
		}),
		Ask: func(s *collectors.Snapshot, _ collectors.Target) []collectors.Request {
			x, _ := pods.One(s)
			by := []string{"container", "id", "namespace", "pod"} // a container's earlier run has another id
			return []collectors.Request{{
				Verb: collectors.Scrape, URL: "kube:/api/v1/nodes/" + url.PathEscape(x.Pod.Node) + "/proxy/metrics/cadvisor",
				Want: []metrics.Select{{Name: periods, By: by}, {Name: throttled, By: by}, {Name: workingSet, By: by}},
			}}
		},
		Read: func(rs []collectors.Answered) (map[containerID]*Usage, error) {
			all := map[containerID]*Usage{}
			of := func(s metrics.Series) *Usage {
				id := containerID{s.Get("namespace"), s.Get("pod"), s.Get("container")}
				if all[id] == nil {
					all[id] = &Usage{}
				}
				return all[id]
			}
			for _, s := range rs[0].Metrics.Series(periods) {
				of(s).Periods += s.Value
			}
			for _, s := range rs[0].Metrics.Series(throttled) {
				of(s).Throttled += s.Value
			}
			for _, s := range rs[0].Metrics.Series(workingSet) {
				u := of(s)
				u.MemoryBytes = max(u.MemoryBytes, int64(s.Value))
			}
			return all, nil
		},
	}
}
