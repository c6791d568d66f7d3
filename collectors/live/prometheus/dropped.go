package prometheus

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// dropped returns what is missing from the written samples and cannot be shown to
// be missing at the component too. The evidence is tried from cheap to costly.
func (s *Source) dropped(ctx context.Context, r collectors.Request, w *writer) []string {
	var parts, absent []string
	for _, f := range r.Want {
		missing := slices.DeleteFunc([]string{f.Name + "_bucket", f.Name + "_sum", f.Name + "_count"},
			func(name string) bool { return w.have[name] })
		switch {
		case w.have[f.Name], w.isNativeOnly(f.Name):
		case len(missing) == 3:
			absent = append(absent, f.Name)
		default: // a histogram is served whole
			parts = append(parts, missing...)
		}
	}
	if len(absent) == 0 {
		return parts
	}
	if served := s.client.served(ctx, w.target); len(served) > 0 {
		absent = slices.DeleteFunc(absent, func(name string) bool {
			// The metadata names a histogram, and in OpenMetrics a counter, without the suffix.
			return !served[name] && !served[strings.TrimSuffix(name, "_count")] && !served[strings.TrimSuffix(name, "_total")]
		})
	} else if s.complete(ctx, w.target) {
		return parts
	} else if set := s.direct(ctx, r, w.target); set != nil {
		absent = slices.DeleteFunc(absent, func(name string) bool { return !set.Has(name) })
	}
	return append(parts, s.notInJob(ctx, w.target, absent)...)
}

// nativeOnly returns the wanted families that Prometheus stores only as native histograms.
func (w *writer) nativeOnly(want []metrics.Select) (names []string) {
	for _, f := range want {
		if w.isNativeOnly(f.Name) {
			names = append(names, f.Name)
		}
	}
	return names
}

func (w *writer) isNativeOnly(name string) bool {
	hasClassic := w.have[name] || w.have[name+"_count"]
	return !hasClassic && (slices.Contains(w.native, name) || slices.Contains(w.native, histogramOf(name)))
}

// histogramOf returns the name that a native histogram has, if only its count or sum is wanted.
func histogramOf(name string) string {
	return strings.TrimSuffix(strings.TrimSuffix(name, "_count"), "_sum")
}

// complete reports whether as many series are stored as the target served. Unlike
// scrape_samples_post_metric_relabeling, that also notices drops in remote write.
func (s *Source) complete(ctx context.Context, t *target) bool {
	query := fmt.Sprintf(`count({__name__!~"up|scrape_.*|ALERTS.*|.*:.*",%[1]s}) == max(scrape_samples_scraped{%[1]s})`,
		t.matchers())
	found, gap := s.client.query(ctx, query, t.seen)
	return gap == nil && len(found) > 0
}

// direct scrapes the component once. It returns nil unless the target's process answers.
func (s *Source) direct(ctx context.Context, r collectors.Request, t *target) *metrics.Set {
	s.mu.Lock()
	past := s.back > 0
	set := s.scrapes[t.matchers()]
	s.mu.Unlock()
	if past {
		return set
	}
	r.Sample = collectors.Once
	reply, err := s.ask(ctx, r)
	if err != nil {
		return nil
	}
	defer reply.Body.Close()
	if set, err = metrics.Parse(reply.Body, r.Want); err != nil {
		return nil
	}
	if started, _ := set.Sum(metrics.StartTime); started != t.started {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.scrapes[t.matchers()] = set
	return set
}

// notInJob returns the families of which the target's job has no series now.
// Relabeling is set per job, so it keeps the others.
func (s *Source) notInJob(ctx context.Context, t *target, families []string) []string {
	if len(families) == 0 {
		return nil
	}
	query := fmt.Sprintf(`count by (__name__) ({__name__=~"(%s)(_bucket)?",%s})`,
		strings.Join(families, "|"), t.job().matchers())
	kept, _ := s.client.query(ctx, query, s.now) // without an answer, all stay unknown
	return slices.DeleteFunc(families, func(name string) bool {
		return slices.ContainsFunc(kept, func(x sample) bool { return strings.TrimSuffix(x.Metric["__name__"], "_bucket") == name })
	})
}
