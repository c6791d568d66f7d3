package apiserver

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed etcd_errors.md
var etcdErrorsDoc string

// EtcdErrors looks for instances whose calls to etcd fail.
var EtcdErrors = &checks.Check{
	ID:        "apiserver-etcd-errors",
	Component: collectors.APIServer,
	Title:     "API servers' calls to etcd succeed",
	Doc:       etcdErrorsDoc,
	Observes:  condition.StorageFailing,
	Needs:     []collectors.Any{apiserver.StoreErrors, cluster.WhatKind},
	Remedies: []checks.Remedy{
		{
			Title:   "search the API server logs for etcd errors",
			Command: "{logs kube-apiserver} | grep -E 'etcdserver:|rpc error|createTransport'",
			Risk:    checks.ReadOnly,
		},
		{Title: "check etcd's leader, database size and alarms", Command: "{ktriage etcd status}", Risk: checks.ReadOnly},
	},
	Thresholds: []*checks.Threshold{storeErrorsWarnAt},
	Run:        etcdErrors,
}

const (
	// No public source: the check ends at warning.
	storeErrorsWarn   = 0.01
	storeErrorsSource = "project default"
)

var storeErrorsWarnAt = checks.NewThreshold("warn", checks.InRatio, storeErrorsWarn, "of the calls to etcd that fail", storeErrorsSource)

func etcdErrors(p *checks.Pass) {
	kind, _ := checks.One(p, cluster.WhatKind)
	for t, c := range checks.Each(p, apiserver.StoreErrors) {
		k, n := c.Failed().Window, c.Calls.Window
		note := "in " + checks.Span(c.Window)
		if c.Window == 0 {
			k, n, note = c.Failed().Lifetime, c.Calls.Lifetime, "since the process started"
		}
		if n == 0 {
			p.Nothing(t, "no call to %s in the window", kind.Store())
			continue
		}
		status := checks.OK
		if metrics.Exceeds(n, k, p.At(storeErrorsWarnAt)) {
			status = checks.Warning
		}
		op, most := mostErrors(c)
		v := p.Judge(t, status, "%s failed %s", shareOf(k, n, kind.Store()+" call"), note).
			Note(checks.NoteReason, "%s", most).
			SawAmount(apiserver.StoreErrors, "failed", checks.RatioOf(k/n), checks.RatioOf(p.At(storeErrorsWarnAt)), storeErrorsSource).
			Measure(condition.Ratio, k/n).Number("errors", k)
		if c.Window == 0 {
			timeline.Measured(v, checks.OverLifetime)
		}
		if op != "" {
			v.With(condition.Operation, op)
		}
		if status == checks.OK {
			v.Sampled(n, k, p.At(storeErrorsWarnAt))
		}
	}
}

// mostErrors names the operation with the most errors, if there are any.
func mostErrors(c apiserver.StoreCount) (operation, words string) {
	worst, most := "", 0.0
	for _, op := range slices.Sorted(maps.Keys(c.Errors)) {
		n := c.Errors[op].Window
		if c.Window == 0 {
			n = c.Errors[op].Lifetime
		}
		if n > most {
			worst, most = op, n
		}
	}
	if worst == "" {
		return "", ""
	}
	return worst, fmt.Sprintf("the call that fails most often is %s (%s)", worst, checks.Times(most))
}
