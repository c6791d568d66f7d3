package etcdview

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/internal/kube/etcdkey"
)

// NewStoreTop makes the document of what the API servers tell. Each counts all
// objects, so that the one that has most is taken; writes add up.
func NewStoreTop(s *collectors.Snapshot, source string, why *collectors.Gap) *Top {
	d := &Top{SchemaVersion: SchemaVersion, Source: source, At: s.At.UTC(), From: "apiserver", Groups: []TopGroup{}, Gaps: []Gap{}}
	if why != nil {
		d.Gaps = append(d.Gaps, Gap{"etcd", "the keys", why.Reason, why.Detail, why.Remedy})
	}
	answers, gap := apiserver.ResourceFootprints.Answers(s)
	if gap != nil {
		d.Gaps = append(d.Gaps, Gap{"apiserver", "objects by resource", gap.Reason, gap.Detail, gap.Remedy})
		return d
	}
	by := map[string]*TopGroup{}
	watched, sizes := 0.0, false
	for _, a := range answers {
		if a.Gap != nil {
			d.Gaps = append(d.Gaps, Gap{cmp.Or(a.Target.Name, "apiserver"), "objects by resource", a.Gap.Reason, a.Gap.Detail, a.Gap.Remedy})
			continue
		}
		f := a.Value
		d.Member = cmp.Or(d.Member, a.Target.Name)
		sizes = sizes || f.Sizes
		if f.Watched > 0 {
			watched = max(watched, f.Watched.Seconds())
		} else {
			d.Gaps = append(d.Gaps, Gap{cmp.Or(a.Target.Name, "apiserver"), "growth and writes", collectors.Absent, cmp.Or(f.Why, "there was only one sample"), ""})
		}
		for r, x := range f.By {
			g := by[r]
			if g == nil {
				g = &TopGroup{Group: etcdkey.Group{Resource: r}, Keys: -1}
				by[r] = g
			}
			g.Keys = max(g.Keys, x.Objects)
			if x.Bytes >= 0 && (g.Bytes == nil || x.Bytes > *g.Bytes) {
				g.Bytes, g.Estimated = ptr(x.Bytes), true
			}
			if f.Watched > 0 {
				n := int64(x.Writes())
				if g.Writes != nil {
					n += *g.Writes
				}
				g.Writes = ptr(n)
				if g.Growth == nil || abs(x.Grown) > abs(*g.Growth) {
					g.Growth = ptr(x.Grown)
				}
			}
		}
	}
	total, writes := int64(0), int64(0)
	var uncounted []string
	for _, r := range slices.Sorted(maps.Keys(by)) {
		g := by[r]
		if g.Keys < 0 {
			uncounted = append(uncounted, r)
			g.Keys, g.AtLeast = 0, true
		}
		if g.Writes != nil && watched > 0 {
			g.PerSecond = ptr(float64(*g.Writes) / watched)
			writes += *g.Writes
		}
		if g.Bytes != nil {
			total += *g.Bytes
		} else {
			d.Unsized++
		}
		d.Keys += g.Keys
		d.Groups = append(d.Groups, *g)
	}
	if len(uncounted) > 0 {
		d.Gaps = append(d.Gaps, Gap{"apiserver", "some object counts", collectors.Absent, "not counted by the API server: " + checks.List(uncounted, 8), ""})
	}
	if watched > 0 {
		d.Window = &TopWindow{Seconds: watched, Writes: writes}
	}
	switch {
	case sizes:
		d.Bytes, d.Estimated = ptr(total), true
	case len(by) > 0:
		d.Gaps = append(d.Gaps, Gap{"apiserver", "sizes", collectors.Absent, "this version does not estimate the size of resources; 1.34 and later do", ""})
	}
	if all, gap := apiserver.StorageSize.Answers(s); gap == nil {
		for _, a := range all {
			if _, n := a.Value.Largest(); a.Gap == nil && n > 0 && (d.DBInUse == nil || n > *d.DBInUse) {
				d.DBInUse = ptr(n)
			}
		}
	}
	return d
}

func abs(n int64) int64 { return max(n, -n) }
