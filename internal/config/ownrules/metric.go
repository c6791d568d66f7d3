package ownrules

import (
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/leases"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/collectors/scheduler"
	"github.com/ktriage/ktriage/internal/config"
)

var whoType = reflect.TypeFor[who]()

// A Reading is the number that a metric rule makes of a family.
type Reading struct {
	Value        float64
	Observations float64 // that a quantile rests on; 0 of what is none
}

// metric makes the fact of a metric rule, and says how many observations its
// value is sure from.
func (k *compiler) metric() (collectors.Any, float64) {
	m := k.rule.Metric
	read, few := k.reader(m)
	if read == nil {
		return nil, 0
	}
	if !metricName(m.Name) {
		k.fail("metric", "metric: %q is not a metric family name", m.Name)
		return nil, 0
	}
	labels := slices.Sorted(maps.Keys(m.Labels))
	id, doc := k.rule.ID, metricWords(m)+", by each instance's metrics"
	want := metrics.Select{Name: m.Name, By: labels}
	var f *collectors.Fact[Reading]
	switch collectors.Component(m.Component) {
	case collectors.Etcd:
		f = etcd.WindowFact("etcd."+id, doc, read, want)
	case collectors.APIServer:
		f = apiserver.WindowFact("apiserver."+id, doc, read, want)
	case collectors.Scheduler:
		f = leases.WindowFact(scheduler.Elected, id, doc, read, want)
	case collectors.Controllers:
		f = leases.WindowFact(controllers.Elected, id, doc, read, want)
	default:
		k.fail("metric", "metric: %q is not one of the components apiserver, controllers, etcd, scheduler", m.Component)
		return nil, 0
	}
	f.Read = countingNothing(f.Read, m.Name)
	return f, few
}

// uncounted is of the gap of a family that the rule says is served only once it
// happens.
const uncounted collectors.Kind = "not counted yet"

// countingNothing makes 0 of that gap, where the endpoint was asked for the
// family: a recording that was cut to others does not tell.
func countingNothing(read func([]collectors.Answered) (Reading, error), name string) func([]collectors.Answered) (Reading, error) {
	return func(rs []collectors.Answered) (Reading, error) {
		v, err := read(rs)
		if g := collectors.AsGap(err, collectors.Malformed); g == nil || g.Kind != uncounted {
			return v, err
		}
		for _, r := range rs {
			if r.Families != nil && !slices.Contains(r.Families, name) {
				return v, err
			}
		}
		return Reading{}, nil
	}
}

func metricName(s string) bool {
	return s != "" && len(s) <= 200 && strings.Trim(strings.ToLower(s), "abcdefghijklmnopqrstuvwxyz0123456789_:") == "" && !strings.ContainsAny(s[:1], "0123456789")
}

// reader tells how the family's series become a number.
func (k *compiler) reader(m *config.Metric) (read func(metrics.Window) (Reading, error), few float64) {
	var match []metrics.Match
	for _, l := range slices.Sorted(maps.Keys(m.Labels)) {
		match = append(match, metrics.Eq(l, m.Labels[l]))
	}
	// What the endpoint does not have is not known, unless the rule says that
	// it is counted only once it happens.
	none := func(w metrics.Window, name string) (Reading, error) {
		gap := collectors.AbsentMetric(name)
		if w.Has(name) {
			for _, l := range slices.Sorted(maps.Keys(m.Labels)) {
				if len(w.Last.Values(name, l, metrics.Not(l, ""))) == 0 { // mistyped, or a recording was cut of it
					return Reading{}, collectors.Gapf(collectors.Absent, "the endpoint serves %s, but no series has label %s", name, l).
						With("check the spelling: kubectl get --raw /metrics")
				}
			}
			gap = collectors.Gapf(collectors.Absent, "the endpoint serves %s, but no series matches the rule's labels", name)
		}
		if m.Absent == "zero" {
			return Reading{}, gap.Of(uncounted)
		}
		return Reading{}, gap.With("if the series appears only after an event, set absent: zero; otherwise check the " +
			"spelling: kubectl get --raw /metrics")
	}
	switch m.As {
	case "sum", "max":
		return func(w metrics.Window) (Reading, error) {
			of := w.Last.Sum
			if m.As == "max" {
				of = w.Last.Max
			}
			x, ok := of(m.Name, match...)
			if !ok {
				return none(w, m.Name)
			}
			return Reading{Value: x}, nil
		}, 0
	case "rate":
		return func(w metrics.Window) (Reading, error) {
			if !w.OK() {
				return Reading{}, collectors.Gapf(collectors.NotAsked, "there is no rate: %s", w.Broken)
			}
			x, ok := w.Rate(m.Name, match...)
			switch {
			case !ok:
				return none(w, m.Name)
			case x < 0:
				return Reading{}, collectors.Gapf(collectors.NotAsked, "there is no rate: %s went backwards", m.Name)
			}
			return Reading{Value: x}, nil
		}, 0
	}
	q, ok := quantileOf(m.As)
	if !ok {
		k.fail("metric", "metric: as: %q is not sum, max, rate, or a quantile such as p99", m.As)
		return nil, 0
	}
	return func(w metrics.Window) (Reading, error) {
		l, ok := w.Latency(m.Name, match...)
		switch {
		case !ok && m.Absent == "zero":
			return Reading{}, collectors.Gapf(collectors.OutOfScope, "nothing was observed in %s", m.Name)
		case !ok:
			return none(w, m.Name)
		}
		h, over := l.Window, "in the window"
		if !w.OK() {
			h, over = l.Lifetime, "since it started"
		}
		x, ok := h.Quantile(q)
		if !ok {
			return Reading{}, collectors.Gapf(collectors.OutOfScope, "nothing was observed %s in %s", over, m.Name)
		}
		return Reading{x.Value, h.Count}, nil
	}, 1 / (1 - q) // fewer, and the quantile is the worst of them
}

// quantileOf reads p50, p99, p99.9.
func quantileOf(s string) (float64, bool) {
	n, ok := strings.CutPrefix(s, "p")
	if !ok || strings.Trim(n, "0123456789.") != "" {
		return 0, false
	}
	x, err := strconv.ParseFloat(n, 64)
	return x / 100, err == nil && x > 0 && x < 100
}

// metricWords are what a metric rule's value is: "rate of
// etcd_server_slow_apply_total{a="b"}".
func metricWords(m *config.Metric) string {
	var labels []string
	for _, l := range slices.Sorted(maps.Keys(m.Labels)) {
		labels = append(labels, l+"="+strconv.Quote(m.Labels[l]))
	}
	name := m.Name
	if len(labels) > 0 {
		name += "{" + strings.Join(labels, ",") + "}"
	}
	return m.As + " of " + name
}
