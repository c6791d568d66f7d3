package rollout

import (
	"net/url"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/pods"
)

// A Wait is an incomplete workload with the pod that it waits for.
type Wait struct {
	Workload
	// Pod has no name if all its pods are ready, or if they were not read.
	Pod Pod
	// At is the API server's time.
	At time.Time
}

// Waits are the incomplete workloads of one kind.
type Waits []Wait

// Find returns the workload with an ID.
func (all Waits) Find(id string) (Wait, bool) {
	i := slices.IndexFunc(all, func(w Wait) bool { return w.ID() == id })
	if i < 0 {
		return Wait{}, false
	}
	return all[i], true
}

// The waits of each kind. They share their lists with the facts of package controllers.
var (
	Deployments  = waitsOf("Deployment")
	StatefulSets = waitsOf("StatefulSet")
	DaemonSets   = waitsOf("DaemonSet")
)

const (
	// mostWorkloads bounds memory.
	mostWorkloads = 5000
	// mostLookups is for how many workloads of a kind the pods are listed, where the list of all pods is too large.
	mostLookups = 5
	// lookupAfter spares those lists for a workload that is making progress.
	lookupAfter = 30 * time.Second
)

var everywhere = collectors.Target{Component: collectors.Controllers, Addr: "kube:"}

func waitsOf(kind string) *collectors.Fact[Waits] {
	resource := strings.ToLower(kind) + "s"
	workloads := incomplete(kind, resource)
	selected := selectedPods(kind, resource, workloads)
	return &collectors.Fact[Waits]{
		ID:      "rollouts." + resource,
		Doc:     "the incomplete " + kind + "s, each with the pod that it waits for",
		Needs:   []collectors.Any{workloads, allPods, selected, cluster.Clock},
		Targets: collectors.Single(everywhere),
		Derive: func(s *collectors.Snapshot, _ collectors.Target) (out Waits, _ error) {
			all, gap := workloads.One(s)
			if gap != nil {
				return nil, gap
			}
			now, gap := cluster.Now(s)
			if gap != nil {
				return nil, gap
			}
			fromAll, _ := allPods.One(s) // a role that may not list pods still shows the workloads
			fromSelected, _ := selected.One(s)
			for _, w := range all {
				pod, ok := fromAll[w.String()]
				if !ok {
					pod = fromSelected[w.String()]
				}
				out = append(out, Wait{w, pod, now})
			}
			return out, nil
		},
	}
}

func incomplete(kind, resource string) *collectors.Fact[[]Workload] {
	return &collectors.Fact[[]Workload]{
		ID:      "rollouts.incomplete-" + resource,
		Doc:     "the " + kind + "s that lack ready pods or have outdated ones",
		Needs:   []collectors.Any{cluster.Clock}, // so that it is ready with the other facts about this list
		Targets: collectors.Single(everywhere),
		Ask: func(*collectors.Snapshot, collectors.Target) []collectors.Request {
			return []collectors.Request{collectors.ListOf("/apis/apps/v1/" + resource)}
		},
		Fold: func(*collectors.Snapshot, collectors.Target) collectors.Folder[[]Workload] {
			var out []Workload
			return collectors.Folder[[]Workload]{
				Add: func(_ int, o objects.Object) {
					if w, ok := workloadOf(o); ok && len(out) < mostWorkloads {
						out = append(out, w)
					}
				},
				Done: func([]collectors.Answered) ([]Workload, error) { return out, nil },
			}
		},
	}
}

// awaited maps a workload, as "StatefulSet shop/db", to the pod that it waits for.
type awaited map[string]Pod

var allPods = &collectors.Fact[awaited]{
	ID:      "rollouts.unready-pods",
	Doc:     "the unready pod that each workload waits for, unless the cluster is too large to list all pods",
	Needs:   []collectors.Any{cluster.NodeSummary, cluster.Clock},
	Targets: collectors.Single(everywhere),
	Ask: func(s *collectors.Snapshot, _ collectors.Target) []collectors.Request {
		if cluster.TooMany(s) != nil {
			return nil
		}
		r := collectors.ListOf("/api/v1/pods")
		r.Sample = collectors.First
		return []collectors.Request{r}
	},
	Fold: foldPods,
}

func selectedPods(kind, resource string, workloads *collectors.Fact[[]Workload]) *collectors.Fact[awaited] {
	return &collectors.Fact[awaited]{
		ID:      "rollouts.unready-pods-of-" + resource,
		Doc:     "in a large cluster, the unready pod that each of a few " + kind + "s waits for",
		Needs:   []collectors.Any{workloads, cluster.NodeSummary, cluster.Clock},
		Targets: collectors.Single(everywhere),
		Partial: true,
		Ask: func(s *collectors.Snapshot, _ collectors.Target) (rs []collectors.Request) {
			if cluster.TooMany(s) == nil {
				return nil
			}
			all, _ := workloads.One(s) // its gap is reported by its check
			now, _ := cluster.Now(s)
			for _, unfinished := range []bool{true, false} {
				for _, w := range all {
					isDue := w.Unfinished == unfinished && now.Sub(w.Written) >= lookupAfter
					if isDue && w.Selector != "" && len(rs) < mostLookups {
						rs = append(rs, collectors.ListOf("/api/v1/namespaces/"+url.PathEscape(w.Namespace)+"/pods?labelSelector="+url.QueryEscape(w.Selector)))
					}
				}
			}
			return rs
		},
		Fold: foldPods,
	}
}

func foldPods(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[awaited] {
	now, _ := cluster.Now(s) // without it, Waits is a gap
	out := awaited{}
	return collectors.Folder[awaited]{
		Add: func(_ int, o objects.Object) {
			pod, isUnready := podOf(o.(*corev1.Pod), now)
			if !isUnready {
				return
			}
			owner := pods.OwnerOf(o.(*corev1.Pod))
			key := Workload{Kind: owner.Kind, Namespace: o.GetNamespace(), Name: owner.Name}.String()
			if first, ok := out[key]; (ok && precedes(owner.Kind, pod, first)) || (!ok && len(out) < mostWorkloads) {
				out[key] = pod
			}
		},
		Done: func([]collectors.Answered) (awaited, error) { return out, nil },
	}
}
