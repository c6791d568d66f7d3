package apiserver

import (
	_ "embed"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
)

//go:embed compaction_interval.md
var compactionIntervalDoc string

// CompactionInterval looks at how often each instance is told to cut off
// etcd's history.
var CompactionInterval = &checks.Check{
	ID:        "apiserver-compaction-interval",
	Component: collectors.APIServer,
	Title:     "API servers compact etcd's history every five minutes",
	Doc:       compactionIntervalDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{apiserver.CommandLines, cluster.WhatKind},
	Remedies: []checks.Remedy{
		{
			Title:   "show each API server's compaction interval",
			Command: "{args kube-apiserver --etcd-compaction-interval}",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "remove --etcd-compaction-interval from the API server",
			Command: "{flags kube-apiserver --etcd-compaction-interval}",
			Risk:    checks.Disruptive,
			Where:   effect.EachControlPlaneNode,
		},
	},
	Run: compactionInterval,
}

// Source: kube-apiserver, --etcd-compaction-interval: "If 0, the compaction
// request from apiserver is disabled".
const (
	compactionDefault = 5 * time.Minute
	compactionSource  = "kube-apiserver --etcd-compaction-interval=5m by default, 0 for never"
	// compactionMost keeps the history of an hour or two: what
	// etcd-compaction-stalled calls stalled long before.
	compactionMost = time.Hour
)

func compactionInterval(p *checks.Pass) {
	if k, gap := checks.One(p, cluster.WhatKind); gap == nil && k.SQL {
		p.Nothing(collectors.Target{Component: collectors.APIServer}, "the datastore is not etcd, and compacts itself")
		return
	}
	for t, f := range checks.Each(p, apiserver.CommandLines) {
		given := f.Get("etcd-compaction-interval", compactionDefault.String())
		every, err := time.ParseDuration(given)
		var v *checks.Verdict
		switch {
		case err != nil || every < 0:
			p.Unknown(t, collectors.Gapf(collectors.Malformed, "--etcd-compaction-interval=%q is not a duration", given))
			continue
		case every == 0:
			v = p.Info(t, "etcd compaction is disabled").
				WithEffect("the database will grow unless another API server or etcd compacts it")
		case every < compactionDefault:
			v = p.Info(t, "etcd compaction interval is only %s", checks.Span(every)).
				WithEffect("older watches and paginated lists must restart")
		case every >= compactionMost:
			v = p.Info(t, "etcd compaction interval is %s", checks.Span(every)).
				WithEffect("etcd retains up to %s of history", checks.Span(2*every))
		default:
			v = p.OK(t, "etcd compaction interval is %s", checks.Span(every))
		}
		v.With(condition.FlagName, "etcd-compaction-interval").
			SawAmount(apiserver.CommandLines, "--etcd-compaction-interval, by "+f.By,
				checks.SpanOf(every).As("%s", given), checks.SpanOf(compactionDefault).As("%s", compactionDefault), compactionSource)
	}
}
