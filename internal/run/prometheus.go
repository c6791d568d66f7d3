package run

import (
	"context"
	"errors"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/live/prometheus"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// The windows over which Prometheus is asked: the rules of the mixins have five
// minutes, and a shorter one than two would hold a single scrape.
const (
	usualPrometheus = 5 * time.Minute
	leastPrometheus = 2 * time.Minute
	mostPrometheus  = 24 * time.Hour
)

// shortWindow is how long components are watched that Prometheus does not.
const shortWindow = 10 * time.Second

// usePrometheus makes the origin read metrics from Prometheus, if one is given and responds.
func (env *Env) usePrometheus(opts Options, o *Origin) error {
	if opts.Prometheus.URL == "" {
		return nil
	}
	c := opts.Prometheus
	c.Version, c.Short, c.Window = env.Version, opts.Window, opts.Window
	if !opts.windowIsPast() {
		c.Window = usualPrometheus
	} else {
		c.Short = shortWindow
	}
	ctx, cancel := context.WithTimeout(context.Background(), shortWindow)
	defer cancel()
	p, err := prometheus.Open(ctx, c, o.Source)
	var gap *collectors.Gap
	switch {
	case errors.As(err, &gap): // it is as sick as the rest, perhaps
		env.Note("%s: metrics are read from the components, over %s", gap.Detail, checks.Span(c.Short))
		if gap.Remedy != "" {
			env.Note("hint: %s", gap.Remedy)
		}
		o.Window = c.Short
		return nil
	case err != nil:
		return usererr.Usagef("--prometheus: %w", err)
	}
	cost := o.Cost
	o.Source, o.past, o.Cost = p, p, func() collectors.Cost { return p.Cost(cost()) }
	o.Window = c.Window
	return nil
}
