package pods

import (
	_ "embed"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/etcd"
)

//go:embed crashloop.md
var crashloopDoc string

// Crashloop checks that no control-plane pod is in CrashLoopBackOff.
var Crashloop = &checks.Check{
	ID:        "static-pod-crashloop",
	Component: collectors.Pods,
	Title:     "no control-plane pod is in CrashLoopBackOff",
	Doc:       crashloopDoc,
	Observes:  condition.PodFailing,
	Needs:     []collectors.Any{cluster.Instances, cluster.WhatKind},
	Remedies: []checks.Remedy{
		checks.ReadLogs,
		{
			Title:   "read the previous container's log",
			Command: `kubectl -n {ns} logs {obj} --previous --tail=200`,
			Risk:    checks.ReadOnly,
		},
		{Title: "read the container's log on its node", Command: `{container-log {component} 200}`, Risk: checks.ReadOnly, If: "kubectl logs fails"},
	},
	Run: crashloop,
}

func crashloop(p *checks.Pass) {
	all := collectors.Target{Component: collectors.Pods}
	if k, gap := checks.One(p, cluster.WhatKind); gap == nil && k.Podless() {
		p.Nothing(all, "this distribution has no control-plane pods")
		return
	}
	is, gap := checks.One(p, cluster.Instances)
	// Of a process that only its own words show there is no pod to go by.
	is = slices.DeleteFunc(slices.Clone(is), func(i cluster.Instance) bool { return i.MadeUp })
	switch {
	case gap != nil:
		p.Unknown(all, gap)
		return
	case len(is) == 0:
		p.Unknown(all, collectors.Gapf(collectors.Absent, "no control-plane pods found"))
		return
	}
	bad, most := false, int32(0)
	for _, i := range is {
		most = max(most, i.Restarts)
		if i.Waiting != "CrashLoopBackOff" {
			continue
		}
		bad = true
		last := ""
		if i.LastExit != "" {
			last = ", and last terminated with " + i.LastExit
		}
		p.Judge(podTarget(i), severity(i, is), "the container is in CrashLoopBackOff after %s%s", checks.Count(i.Restarts, "restart"), last).About(processOf(i)).
			Note(checks.NoteDetail, "%s is Ready on %s", i.Role, checks.Count(readyReplicas(i, is), "other node")).
			Saw(cluster.Instances, "waiting", i.Waiting, "", "kubernetes-mixin KubePodCrashLooping").
			SawAmount(cluster.Instances, "restarts", checks.CountOf(i.Restarts), checks.NoLimit, "").
			Mark("component="+string(i.Role)).Mark("exit="+i.LastExit).With(condition.ExitCode, i.LastExitCode).With(etcd.StoreMark, i.Store)
	}
	if !bad {
		p.OK(all, "%s, none in CrashLoopBackOff; at most %s",
			checks.Count(len(is), "control-plane pod"), checks.Count(most, "restart")).
			SawAmount(cluster.Instances, "restarts", checks.CountOf(most), checks.NoLimit, "")
	}
}

// readyReplicas counts the Ready instances that can take the place of one.
func readyReplicas(i cluster.Instance, all []cluster.Instance) (n int) {
	for _, other := range all {
		if other.Ready && other.Role == i.Role && other.Store == i.Store {
			n++
		}
	}
	return n
}
