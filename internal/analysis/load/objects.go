package load

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/model/sample"
)

const (
	maxMeasured = 3       // objects per resource
	pageBytes   = 8 << 20 // that the API server loads for one page of a census
)

// watch tries each version of the resource's group: not all serve every resource.
func (v *investigation) watch(ctx context.Context, r *Resource) {
	paths, gap := v.versions(ctx, r)
	for _, r.path = range paths {
		var c sample.Changes
		if gap = v.read(ctx, sample.Watch, r.url(""), &c); gap == nil {
			r.Changes = &c
		}
		if gap == nil || gap.Reason != collectors.Absent {
			break
		}
	}
	switch {
	case gap != nil:
	case r.Name == "secrets":
		gap = collectors.Gapf(collectors.OutOfScope, "only names are read, because a Secret's metadata can hold its data")
	case r.Changes.Truncated:
		gap = collectors.Gapf(collectors.OutOfScope, "the watch reached its size limit after %.1fs", r.Changes.Seconds)
	}
	v.note("the write rate per object for "+r.Name, r.Name, gap)
}

func (v *investigation) versions(ctx context.Context, r *Resource) (paths []string, gap *collectors.Gap) {
	_, group := r.Split()
	if group == "" {
		return []string{"/api/v1"}, nil
	}
	var discovery struct{ Versions []struct{ Version string } }
	if gap := v.read(ctx, collectors.Get, "kube:/apis/"+group, &discovery); gap != nil {
		return nil, gap
	}
	for _, x := range discovery.Versions {
		paths = append(paths, "/apis/"+group+"/"+url.PathEscape(x.Version))
	}
	if len(paths) == 0 {
		return nil, collectors.Gapf(collectors.Absent, "API group %s serves no version", group)
	}
	return paths, nil
}

func (r *Resource) url(namespace string) string {
	plural, _ := r.Split()
	if namespace != "" {
		plural = "namespaces/" + url.PathEscape(namespace) + "/" + plural
	}
	return "kube:" + r.path + "/" + plural
}

// diff compares the revisions of the objects whose spec or metadata was changed repeatedly.
func (v *investigation) diff(ctx context.Context, r *Resource) {
	if r.Changes == nil || r.Changes.From == "" || r.Name == "secrets" || r.Name == Leases || r.Name == "events" {
		return
	}
	edited := slices.DeleteFunc(slices.Clone(r.Changes.Objects), func(o sample.Object) bool {
		_, writes := v.ObjectWriter(r, o)
		return o.Edits < 2 && len(o.Takeovers) == 0 || writes == 0 || o.Creates+o.Deletes > 0
	})
	slices.SortStableFunc(edited, func(a, b sample.Object) int { return cmp.Or(len(b.Takeovers)-len(a.Takeovers), b.Edits-a.Edits) })
	r.Flips = map[sample.Ref][]sample.Flip{}
	inParallel(edited[:min(len(edited), maxMeasured)], func(o sample.Object) {
		q := url.Values{"fieldSelector": {"metadata.name=" + o.Name}, "resourceVersion": {r.Changes.From}}
		var flips []sample.Flip
		if v.read(ctx, sample.Diff, r.url(o.Namespace)+"?"+q.Encode(), &flips) == nil { // or else managedFields must do
			v.mu.Lock()
			defer v.mu.Unlock()
			r.Flips[o.Ref] = flips
		}
	})
}

// measure learns the size of the most written objects, which neither metadata nor a patch shows.
func (v *investigation) measure(ctx context.Context, r *Resource) {
	if r.Changes == nil || r.Name == "secrets" {
		return
	}
	r.sizes = map[sample.Ref]float64{}
	for _, o := range r.Changes.Objects[:min(len(r.Changes.Objects), maxMeasured)] {
		if _, writes := v.ObjectWriter(r, o); o.Deletes > 0 || writes < 2 {
			continue
		}
		var size float64 // stays an estimate on failure
		if v.read(ctx, sample.Size, r.url(o.Namespace)+"/"+url.PathEscape(o.Name), &size) == nil {
			r.sizes[o.Ref] = size
		}
	}
}

// census lists the metadata of a resource whose objects pile up.
func (v *investigation) census(ctx context.Context, r *Resource) {
	namespace := ""
	if !r.Suspicion.Stock && !slices.Contains(v.Include, r.Name) {
		f, ok := r.Growing()
		if !ok {
			return
		}
		namespace = f.Namespace
	}
	if r.path == "" {
		return
	}
	size := max(1, r.Before.meanSize(), r.Before.writeSize())
	limit := int(max(10, min(collectors.PageLimit, pageBytes/size)))
	gap := v.read(ctx, sample.Census, fmt.Sprintf("%s?limit=%d", r.url(namespace), limit), &r.Stock)
	v.note("owners of "+r.Name, r.Name, gap)
}

// Growing returns the family that a client outside the control plane adds to the
// fastest, with hardly a deletion. Events do not count, since they expire, nor do
// Pods and Jobs until there are too many: batches create them by the hundred.
func (r *Resource) Growing() (sample.Family, bool) {
	batch := (r.Name == "pods" || r.Name == "jobs.batch") && !r.Suspicion.Stock
	if r.Changes == nil || r.Name == "events" || batch {
		return sample.Family{}, false
	}
	for _, f := range r.Changes.Families {
		if f.Count >= 3 && f.Deleted*4 <= f.Count && !SystemManager(f.Manager) {
			return f, true
		}
	}
	return sample.Family{}, false
}

// Futile returns the rate of writes that change nothing, and so cause no watch
// event: no-op updates and conflicts. It is 0 unless they are the majority.
func (r *Resource) Futile() float64 {
	if r.Changes == nil {
		return 0
	}
	sent := r.Sustained(func(t Traffic) float64 { return t.Creates + t.Updates + t.Deletes + t.Conflicts })
	if changed := r.Rate(r.Changes.Events); sent > 2*changed {
		return sent - changed
	}
	return 0
}
