package load

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/sample"
)

// A Source is where most objects of a resource come from. Any field may be unknown. Its JSON is part of the capture format.
type Source struct {
	// Namespace has the Share of the resource, from 0 to 1.
	Namespace string  `json:"namespace,omitempty"`
	Share     float64 `json:"share,omitempty"`
	// Manager is the field manager that has created most of the sampled objects, the oldest of them at Since.
	Manager string    `json:"manager,omitempty"`
	Since   time.Time `json:"since,omitzero"`
	// IsWriting says that clients still sent writes of the resource during the run, even if etcd rejected them.
	IsWriting bool `json:"writing,omitempty"`
	// Deployment is the only one that has the manager's name.
	Deployment sample.Ref `json:"deployment,omitzero"`
}

const (
	// mainShare is the share of a resource from which a namespace or a field manager stands for it.
	mainShare = 0.6
	// sureShare replaces it for a sample from all namespaces, which covers only the first ones.
	sureShare = 0.9
	// maxCounted is the most namespaces whose objects are counted. Each takes one request.
	maxCounted = 100
	// writingRate is the request bytes per second from which a resource is still being written (heuristic).
	writingRate = 2 << 10
)

// findSource returns where the largest resource comes from, or nil if that resource is a small part of the database.
// The metadata of Secrets is never read.
func (v *investigation) findSource(ctx context.Context, snap *collectors.Snapshot, c Contents) *Source {
	top := c.largest()
	if top.Bytes == 0 || top.Bytes < inUse(snap)/4 || top.Resource == "secrets" {
		return nil
	}
	r := v.locate(ctx, top.Resource)
	var source Source
	bytes := map[string]float64{}
	for _, f := range c.Families {
		bytes[f.Namespace] += float64(f.Bytes)
	}
	if namespace, n := sample.Top(bytes); n >= mainShare*float64(top.Bytes) {
		source.Namespace, source.Share = namespace, min(1, n/float64(top.Bytes))
	} else {
		source.Namespace, source.Share = v.fullestNamespace(ctx, r, top.Count)
	}
	enough := mainShare
	if source.Share == 0 {
		enough = sureShare
	}
	source.Manager, source.Since = mainCreator(v.list(ctx, r, source.Namespace, "", top), enough)
	source.Deployment = v.namesake(ctx, source.Manager)
	survey, _ := fromMetrics(snap)
	source.IsWriting = slices.ContainsFunc(survey.Resources, func(written *Resource) bool {
		name, _, _ := strings.Cut(written.Name, ".events.k8s.io") // the same Events, through their other API
		return name == top.Resource && written.Before.RequestBytes >= writingRate
	})
	return &source
}

// mainCreator returns the field manager that has created a share of some objects, and the time of its oldest one.
func mainCreator(families []sample.Family, share float64) (manager string, since time.Time) {
	counts, all := map[string]int{}, 0
	for _, f := range families {
		counts[f.Manager] += f.Count
		all += f.Count
	}
	manager, n := sample.Top(counts)
	if manager == "" || float64(n) < share*float64(all) {
		return "", since
	}
	for _, f := range families {
		if f.Manager == manager && (since.IsZero() || f.Oldest.Before(since)) {
			since = f.Oldest
		}
	}
	return manager, since
}

// namesake returns the only Deployment that is named like a field manager, or the zero Ref.
func (v *investigation) namesake(ctx context.Context, manager string) sample.Ref {
	if !mayBeWorkload(manager) {
		return sample.Ref{}
	}
	var refs []sample.Ref
	if v.read(ctx, sample.Names, deploymentsNamed(manager), &refs) != nil || len(refs) != 1 {
		return sample.Ref{}
	}
	return refs[0]
}

// fullestNamespace returns the namespace that has most of the total objects of a resource, and its share. It may return none.
func (v *investigation) fullestNamespace(ctx context.Context, r *Resource, total int64) (name string, share float64) {
	var namespaces []sample.Ref
	canCount := r.path != "" && r.Name != "secrets" && total > 0
	if !canCount || v.read(ctx, sample.Names, "kube:/api/v1/namespaces?resourceVersion=0", &namespaces) != nil {
		return "", 0
	}
	var mu sync.Mutex
	counts := map[string]float64{}
	inParallel(namespaces[:min(len(namespaces), maxCounted)], func(namespace sample.Ref) {
		n := v.count(ctx, r, namespace.Name)
		mu.Lock()
		defer mu.Unlock()
		counts[namespace.Name] = float64(n)
	})
	name, n := sample.Top(counts)
	if n < mainShare*float64(total) {
		return "", 0
	}
	return name, min(1, n/float64(total))
}

// count returns the number of a resource's objects in a namespace, or in all. It is 0 if that is unknown.
// The request reads one object, so Secrets are not counted.
func (v *investigation) count(ctx context.Context, r *Resource, namespace string) int64 {
	var page struct {
		Metadata struct{ RemainingItemCount int64 }
		Items    []json.RawMessage
	}
	if r.path == "" || r.Name == "secrets" || v.read(ctx, collectors.Get, r.url(namespace)+"?limit=1", &page) != nil {
		return 0
	}
	return int64(len(page.Items)) + page.Metadata.RemainingItemCount
}
