package collectors

import (
	"maps"
	"slices"
	"strings"
	"sync"
)

// watchDropped returns the answers for a fact to read, and a function that returns
// a gap if it then looked up a metric that Prometheus dropped. Many counters are
// first served with the first error, so a fact would take such a metric for zero.
// A dropped metric that it did not need, such as a deprecated alias, is no gap.
func watchDropped(answers []Answered) ([]Answered, func() *Gap) {
	if !slices.ContainsFunc(answers, func(a Answered) bool { return len(a.Dropped) > 0 }) {
		return answers, func() *Gap { return nil }
	}
	var (
		mu     sync.Mutex // a fact's value may keep the set
		needed = map[string]bool{}
		native = map[string]bool{} // those of them that are native histograms
		from   string
	)
	answers = slices.Clone(answers)
	for i, a := range answers {
		if a.Metrics == nil {
			continue
		}
		answers[i].Metrics = a.Metrics.OnMiss(func(name string) {
			mu.Lock()
			defer mu.Unlock()
			for _, suffix := range [...]string{"", "_bucket", "_sum", "_count"} {
				if n := strings.TrimSuffix(name, suffix); slices.Contains(a.Dropped, n) {
					needed[n], from = true, a.From
					if slices.Contains(a.NativeOnly, n) {
						native[n] = true
					}
				}
			}
		})
	}
	return answers, func() *Gap {
		if len(needed) == 0 {
			return nil
		}
		if len(native) > 0 {
			names := strings.Join(slices.Sorted(maps.Keys(native)), " and ")
			return Gapf(NotAsked, "%s has only native histograms of %s, which ktriage does not read", from, names).
				With("set always_scrape_classic_histograms: true for the job, or run without --prometheus")
		}
		names := strings.Join(slices.Sorted(maps.Keys(needed)), " or ")
		return Gapf(NotAsked, "%s has no %s, which relabeling may have dropped", from, names).
			With("keep the metric in the job's metric_relabel_configs, or run without --prometheus")
	}
}
