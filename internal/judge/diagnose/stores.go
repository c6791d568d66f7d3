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
		d.Problems, d.Ended = append(d.Problems, other.Problems...), append(d.Ended, other.Ended...)
	}
	rank(d.Problems)
	return d
}
