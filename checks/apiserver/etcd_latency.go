package apiserver

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/threshold"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed etcd_latency.md
var etcdLatencyDoc string

// EtcdLatency looks for instances whose calls to etcd take too long, as they
// themselves see it: etcd, or the way to it, or the instance's own CPU.
var EtcdLatency = &checks.Check{
	ID:        "apiserver-etcd-latency",
	Component: collectors.APIServer,
	Title:     "API servers' etcd requests are fast",
	Doc:       etcdLatencyDoc,
	Observes:  condition.StorageSlow,
	Needs:     []collectors.Any{apiserver.StoreLatency, apiserver.StoreDemand, cluster.WhatKind},
	Remedies: []checks.Remedy{
		{
			Title:   "check whether etcd itself is slow, or only the network path to it",
			Command: "{ktriage etcd status}",
			Risk:    checks.ReadOnly,
		},
		{Title: "check CPU usage and I/O wait", Command: "{load}", Risk: checks.ReadOnly, Where: effect.Node},
	},
	Run: etcdLatency,
}

var (
	// The budget of a whole request is 1 s. No public source tells a limit for
	// the part of etcd in it.
	storeWarn = checks.Limit{Seconds: 1, Share: 0.01, Status: checks.Warning, Source: "project default: the whole budget of a request"}
	// Scheduler and controller manager give each request for their lease half
	// of the renew deadline of 10 s. Source: client-go leaderelection defaults
	// as set by kube-scheduler and kube-controller-manager.
	storeCritical = checks.Limit{Seconds: 5, Share: 0.01, Status: checks.Critical, Source: "leader election: lease requests time out after 5s"}
	// A list takes as long as it is large.
	storeListWarn = checks.Limit{Seconds: 5, Share: 0.01, Status: checks.Warning, Source: "project default"}
)

func etcdLatency(p *checks.Pass) {
	kind, _ := checks.One(p, cluster.WhatKind)
	store := kind.Store()
	for t, s := range checks.Each(p, apiserver.StoreLatency) {
		v := checks.JudgeLatency(s.Point(), storeCritical, storeWarn)
		lists := checks.JudgeLatency(s.Lists(), storeListWarn)
		if lists.Basis == checks.OverLifetime {
			lists = checks.LatencyVerdict{} // mostly those of the instance's start
		}
		switch {
		case v.Status == checks.Unknown && lists.Status == checks.Unknown:
			p.Nothing(t, "no call to %s in the window", store)
			continue
		case lists.Status > v.Status:
			f := p.Judge(t, lists.Status, "%s list latency %s", store, threshold.DescribeLatency(lists, "list")).
				Note(checks.NoteDetail, "single-key request latency %s", threshold.DescribeLatency(v, "request")).
				SawAmount(apiserver.StoreLatency, "lists above "+checks.BucketName(lists.Edge),
					checks.RatioOf(lists.Above/lists.Count), checks.RatioOf(lists.Limit.Share), lists.Limit.Source).
				Measure(condition.Latency, v.P99.Value).Flag(condition.AtLeast).Number("p99 lists", lists.P99.Value)
			if lists.Status != checks.OK {
				f.Mark("lists")
			}
			wanted(p, f, lists)
			continue
		}
		f := p.Judge(t, v.Status, "%s request latency %s", store, threshold.DescribeLatency(v, "request")).
			Note(checks.NoteDetail, "%s", slowOp(s, v)).
			SawAmount(apiserver.StoreLatency, "get, create, update, delete above "+checks.BucketName(v.Edge),
				checks.RatioOf(v.Above/v.Count), checks.RatioOf(v.Limit.Share), v.Limit.Source).
			Measure(condition.Latency, v.P99.Value).Number("count", v.Count)
		if v.Status == checks.OK && s.Point().Window.Mean() >= riseFloor/2 {
			f.Observes(condition.Anomaly) // within the limit, but slow enough to explain a rise in the API's latency
		}
		timeline.Measured(f, v.Basis)
		wanted(p, f, v)
		f.SampledLatency(v, lists)
	}
}

// wanted adds to a finding about a slow store what is wanted of it. That it is
// much is not said to be why.
func wanted(p *checks.Pass, f *checks.Verdict, l checks.LatencyVerdict) {
	if !l.Status.Bad() || l.Basis != checks.OverWindow {
		return
	}
	if d, gap := checks.One(p, apiserver.StoreDemand); gap == nil {
		for _, x := range d.Tell() {
			f.Saw(apiserver.StoreDemand, x[0], x[1], "", "")
		}
	}
}

// slowOp names the operation with most of the slow calls, if there are any.
func slowOp(s apiserver.Store, v checks.LatencyVerdict) string {
	worst, most, of := "", 0.0, 0.0
	for _, op := range slices.Sorted(maps.Keys(s)) {
		h := s[op].Window
		if v.Basis == checks.OverLifetime {
			h = s[op].Lifetime
		}
		if n, _ := h.Above(v.Edge); n > most && apiserver.PointOp(op) {
			worst, most, of = op, n, h.Count
		}
	}
	if worst == "" || v.Above == 0 {
		return ""
	}
	return fmt.Sprintf("the call that is slow most often is %s (%.0f of %.0f calls)", worst, most, of)
}
