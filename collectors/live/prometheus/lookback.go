package prometheus

import (
	"context"
	"fmt"
	"maps"
	"math"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/lookback"
)

const (
	// maxPoints bounds each series of a look-back: 6 hours at the finest step, a day at one minute, a week at seven.
	maxPoints = 1440
	// finestStep is the shortest usual scrape interval.
	finestStep = 15 * time.Second

	// partLabel tells the parts of the one query apart.
	partLabel   = "ktriage_part"
	startedPart = "started"
	scrapedPart = "scraped"
)

// History returns the counters of trouble of the instance that r scrapes, since a period before now. It takes one
// range query, and leaves out the readings between which nothing grew. Their Instance is not set.
func (s *Source) History(ctx context.Context, r collectors.Request, of collectors.Component, period time.Duration) (h lookback.History, gap *collectors.Gap) {
	t, gap := s.targetOf(ctx, endpointOf(append([]string{r.URL}, r.Or...)))
	if gap != nil {
		return h, gap
	}
	if s.dropsSignal(t) {
		if set := s.direct(ctx, r, t); set != nil {
			h.Direct = lookback.ReadScrape(of, set, s.now) // by the clock of the other readings
		}
	}
	step := max(finestStep, (period/maxPoints + time.Second - 1).Truncate(time.Second))
	q := instant(lookBackQuery(t, of), s.now)
	q["end"], q["step"] = q["time"], []string{fmt.Sprintf("%.0f", step.Seconds())}
	q["start"] = instant("", s.now.Add(-step*(period/step+2)))["time"] // the first reading precedes the period
	q.Del("time")
	series, gap := s.client.matrix(ctx, q)
	h.Scraped = changes(readings(t, series))
	return h, gap
}

// dropsSignal reports whether the run's scrapes of a target lacked a family of the look-back.
func (s *Source) dropsSignal(t *target) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(lookback.Signals, func(sig *lookback.Signal) bool {
		return s.lacks[t.matchers()+sig.Family] || s.lacks[t.matchers()+sig.Family+"_bucket"]
	})
}

// lookBackQuery selects raw totals: increase() would extrapolate, and miss the first value of a new series.
func lookBackQuery(t *target, of collectors.Component) string {
	start := fmt.Sprintf("%s{%s}", metrics.StartTime, t.matchers())
	parts := map[string]string{startedPart: "max(" + start + ")", scrapedPart: "max(timestamp(" + start + "))"}
	for _, sig := range lookback.Signals {
		if sig.Component != of {
			continue
		}
		var by []string
		for _, l := range sig.Labels {
			by = append(by, t.inside(l))
		}
		// Without staleness markers, the series of the previous process linger for five minutes.
		sum := func(name, more string) string {
			return fmt.Sprintf("sum by (%s) (%[2]s and timestamp(%[2]s) >= scalar(max(%[3]s)))", strings.Join(by, ","),
				fmt.Sprintf("%s{%s%s%s}", name, t.matchers(), prefixed(sig.Selector), prefixed(more)), start)
		}
		total := sum(sig.Family, "")
		if sig.Renamed != "" {
			total = "(" + total + " or " + sum(sig.Renamed, "") + ")"
		}
		if sig.Above > 0 { // Prometheus 3 stores the edge 1 as 1.0
			edge := regexp.QuoteMeta(strconv.FormatFloat(sig.Above, 'f', -1, 64)) + `(\.0)?`
			total = sum(sig.Family+"_bucket", `le="+Inf"`) + " - " + sum(sig.Family+"_bucket", fmt.Sprintf("le=~%q", edge))
		}
		parts[string(sig.ID)] = total + " > 0"
		if all := sig.OutOf(); all != "" {
			parts[all] = fmt.Sprintf("sum(%s{%s})", all, t.matchers())
		}
	}
	var out []string
	for _, name := range sortedKeys(parts) {
		out = append(out, fmt.Sprintf(`label_replace(%s, %q, %q, "", "")`, parts[name], partLabel, name))
	}
	return strings.Join(out, " or ")
}

// A series is the result of a range query for one set of labels.
type series struct {
	Metric map[string]string `json:"metric"`
	Values [][2]any          `json:"values"`
}

func (c *client) matrix(ctx context.Context, q url.Values) ([]series, *collectors.Gap) {
	var data struct {
		Type   string   `json:"resultType"`
		Result []series `json:"result"`
	}
	if gap := c.get(ctx, "/api/v1/query_range", q, &data); gap != nil {
		return nil, gap
	}
	if data.Type != "matrix" {
		return nil, collectors.Gapf(collectors.Malformed, "%s answered a %q, not a matrix", c.name, data.Type)
	}
	return data.Result, nil
}

// readings returns one reading per scrape that a step saw, oldest first.
func readings(t *target, all []series) (out []lookback.Reading) {
	steps := map[float64]*lookback.Reading{}
	for _, x := range all {
		part := x.Metric[partLabel]
		key, counts := keyOf(t, x)
		for _, v := range x.Values {
			step, _ := v[0].(float64)
			n := sample{Value: v}.number()
			if !counts || !(n > 0) || math.IsInf(n, 0) {
				continue
			}
			if steps[step] == nil {
				steps[step] = &lookback.Reading{Totals: map[lookback.Key]float64{}}
			}
			switch r, at := steps[step], time.UnixMilli(int64(math.Round(n*1000))).UTC(); part {
			case startedPart:
				r.Started = at
			case scrapedPart:
				r.At = at
			default:
				r.Totals[key] += n
			}
		}
	}
	for _, step := range slices.Sorted(maps.Keys(steps)) {
		if r := *steps[step]; !r.Started.IsZero() && !r.At.IsZero() && (len(out) == 0 || r.At.After(out[len(out)-1].At)) {
			out = append(out, r)
		}
	}
	return out
}

// keyOf returns the total that a series is part of, and whether its signal counts it.
func keyOf(t *target, x series) (lookback.Key, bool) {
	sig := lookback.Key(x.Metric[partLabel]).Signal()
	if sig == nil {
		return lookback.Key(x.Metric[partLabel]), true
	}
	labels := maps.Clone(x.Metric)
	labels["__name__"] = "x"
	w := writer{target: t}
	w.write(sample{Metric: labels, Value: [2]any{0, "1"}})
	set, err := metrics.Parse(&w.text, []metrics.Select{{Name: "x", By: sig.Labels}})
	if err != nil || len(set.Series("x")) == 0 {
		return "", false
	}
	own := set.Series("x")[0]
	return sig.Key(own.Get(sig.Label)), sig.Match == nil || sig.Match(own)
}

// changes keeps the first and last reading of each process, and those before and after each growth.
func changes(rs []lookback.Reading) (out []lookback.Reading) {
	differ := func(a, b lookback.Reading) bool {
		for k, n := range b.Totals {
			if k.Signal() != nil && n != a.Totals[k] {
				return true
			}
		}
		return !a.Started.Equal(b.Started)
	}
	for i, r := range rs {
		if i == 0 || i == len(rs)-1 || differ(rs[i-1], r) || differ(r, rs[i+1]) {
			out = append(out, r)
		}
	}
	return out
}
