package diagnose

import (
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/etcd"
)

// Diagnose groups findings into problems. Each etcd of --etcd-servers-overrides is diagnosed by itself: its quorum,
// alarms and latency neither explain nor rule out anything about the main one.
func Diagnose(findings []checks.Finding) Diagnosis {
	stores := map[string][]checks.Finding{}
	main := slices.DeleteFunc(slices.Clone(findings), func(f checks.Finding) bool {
		store := etcd.MarkedStore(f.Marks)
		if store != "" {
			stores[store] = append(stores[store], f)
		}
		return store != ""
	})
	d := diagnose(main)
	for _, store := range slices.Sorted(maps.Keys(stores)) {
		other := diagnose(stores[store])
		d.Unknown, d.Rest = append(d.Unknown, other.Unknown...), append(d.Rest, other.Rest...)
		d.Ended = append(d.Ended, other.Ended...)
		for _, p := range other.Problems {
			i := slices.IndexFunc(d.Problems, p.outranks)
			if i < 0 {
				i = len(d.Problems)
			}
			d.Problems = slices.Insert(d.Problems, i, p)
		}
	}
	return d
}

// outranks orders problems of different diagnoses: by severity, then a confirmed cause first.
func (p Problem) outranks(q Problem) bool {
	if p.Status() != q.Status() {
		return p.Status().Severity() > q.Status().Severity()
	}
	return p.Confidence == Confirmed && q.Confidence != Confirmed
}
