package apiserver

import (
	_ "embed"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/budget"
)

//go:embed store_slow.md
var storeSlowDoc string

// StoreSlow looks for resources whose etcd is slow while that of the other resources is fast.
var StoreSlow = &checks.Check{
	ID:        "apiserver-store-slow",
	Component: collectors.APIServer,
	Title:     "no resource's etcd is far slower than the others",
	Doc:       storeSlowDoc,
	Observes:  condition.StoreSlow,
	Needs:     []collectors.Any{apiserver.RequestStages, apiserver.Latency, apiserver.CommandLines, cluster.WhatKind},
	Remedies: []checks.Remedy{
		{Title: "show which etcd stores each resource", Command: "{args kube-apiserver --etcd-servers}", Risk: checks.ReadOnly},
		{Title: "repair the disk, CPU or network path of the etcd that stores these resources", Risk: checks.Disruptive},
	},
	Run: storeSlow,
}

func storeSlow(p *checks.Pass) {
	kind, _ := checks.One(p, cluster.WhatKind)
	lines, _ := checks.All(p, apiserver.CommandLines)
	for t, requests := range timedServers(p) {
		flags := budget.FlagsOf(lines, t)
		latencies, _ := checks.Of(p, apiserver.Latency, t)
		store, isSlow := budget.FindSlowStore(latencies, requests, flags)
		switch {
		case flags != nil && len(flags.Overrides()) == 0:
			p.Nothing(t, "the API server has no --etcd-servers-overrides")
		case isSlow:
			reportSlowStore(p, t, store, kind)
		case latencies.Writes.All.Window.Count == 0:
			p.Nothing(t, "no write request in the window")
		default:
			p.OK(t, "no resource's writes waited far longer for %s than the others", kind.Store())
		}
	}
}

func reportSlowStore(p *checks.Pass, t collectors.Target, s budget.SlowStore, kind cluster.Identity) {
	resources, mean := checks.List(s.Resources, 3), s.Writes.Mean()
	times := checks.Count(s.Writes.Count, "write") + " took " + checks.Seconds(mean) + " on average, and other writes took " + checks.Seconds(s.Others.Mean())
	var v *checks.Verdict
	if len(s.Hosts) > 0 {
		v = p.Warn(t, "the separate etcd for %s at %s is slow: %s", resources, checks.List(s.Hosts, 3), times).
			Note(checks.NoteReason, "--etcd-servers-overrides sends these requests there")
	} else {
		v = p.Info(t, "%s is slow only for %s: %s", kind.Store(), resources, times).Flag(condition.Inferred).
			Note(checks.NoteCaveat, "these objects may be stored separately, or they may be very large")
	}
	v.With(condition.Verb, budget.Write.Verb()).Measure(condition.Latency, mean).
		SawAmount(apiserver.Latency, "mean write", checks.SecondsOf(mean), checks.SecondsOf(writeSLO/4), stageSource)
	if kind.Managed() {
		v.OnlyRemedy(askSupport(kind, "the storage of "+resources))
	}
}
